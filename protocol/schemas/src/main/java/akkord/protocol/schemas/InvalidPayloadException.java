package akkord.protocol.schemas;

/** A key or value, in its binary form or as JSON, does not match its schema or exceeds a limit. */
public final class InvalidPayloadException extends RuntimeException {

    private static final int PATH_CHARS_MAX = 300;

    private final String field;
    private final String reason;

    public InvalidPayloadException(String reason) {
        this("", reason);
    }

    public InvalidPayloadException(String field, String reason) {
        super(field.isEmpty() ? reason : "field " + field + ": " + reason, null, false, false);
        this.field = field;
        this.reason = reason;
    }

    /** A path such as {@code items[2].price}; empty for the payload as a whole. */
    public String field() {
        return field;
    }

    public String reason() {
        return reason;
    }

    /** The same fault, seen from the record, message or map that has the field {@code name}. */
    public InvalidPayloadException inField(String name) {
        return below(name);
    }

    /** The same fault, seen from the array that has the element. */
    public InvalidPayloadException inElement(long index) {
        return below("[" + index + "]");
    }

    private InvalidPayloadException below(String step) {
        String path = step + (field.isEmpty() || field.startsWith("[") ? "" : ".") + field;
        return new InvalidPayloadException(
                path.length() > PATH_CHARS_MAX ? path.substring(0, PATH_CHARS_MAX) + "..." : path, reason);
    }
}
