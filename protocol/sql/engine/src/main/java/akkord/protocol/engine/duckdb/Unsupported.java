package akkord.protocol.engine.duckdb;

/** Thrown by a function for a value whose result would differ from PostgreSQL's. The statement fails with SQLSTATE 0A000. */
public final class Unsupported extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Unsupported(String message) {
        super(message, null, false, false);
    }
}
