package akkord.protocol.schemas;

/**
 * One reason why a reader's schema cannot read records of a writer's schema.
 *
 * @param field a path such as {@code customer.address.zip}; empty for the schema as a whole
 * @param reason speaks of "the reader" and "the writer"
 */
public record Incompatibility(String field, String reason) {

    @Override
    public String toString() {
        return field.isEmpty() ? reason : "field " + field + ": " + reason;
    }
}
