package akkord.protocol.schema;

/** A refusal by the schema registry. It is an answer and not a fault, so it has no stack trace. */
public final class SchemaException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final SchemaError error;
    private final String message;

    public SchemaException(SchemaError error, String message) {
        super(message, null, false, false);
        this.error = error;
        this.message = message;
    }

    public SchemaError error() {
        return error;
    }

    @Override
    public String getMessage() {
        return message;
    }
}
