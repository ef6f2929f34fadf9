package akkord.protocol.schemas;

/** A schema cannot be parsed, lacks a reference or exceeds a limit. The message is meant for its author. */
public final class InvalidSchemaException extends RuntimeException {

    public InvalidSchemaException(String message) {
        super(message, null, false, false);
    }
}
