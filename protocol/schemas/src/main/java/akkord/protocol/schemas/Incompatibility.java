package akkord.protocol.schemas;

/**
 * One reason why a reader's schema cannot read records of a writer's schema.
 *
 * @param field a path such as {@code customer.address.zip}; empty for the schema as a whole
 * @param reason speaks of "the reader" and "the writer"
 */
public record Incompatibility(String field, String reason) {

    /** A comparison reports no more than these. */
    public static final int REPORTED_MAX = 100;

    public static Incompatibility ofFormats(ParsedSchema reader, ParsedSchema writer) {
        return new Incompatibility(
                "", "the reader's format is " + reader.type() + ", the writer's is " + writer.type());
    }

    /** The path of the field {@code name} below {@code path}. */
    public static String below(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    @Override
    public String toString() {
        return field.isEmpty() ? reason : "field " + field + ": " + reason;
    }
}
