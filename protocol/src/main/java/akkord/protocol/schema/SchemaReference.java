package akkord.protocol.schema;

/**
 * A schema's dependency on a version of a subject.
 *
 * @param name how the schema's text names it: an Avro type's full name, a Protobuf import's path, or a JSON Schema's {@code $ref}
 * @param id the id of the referenced schema, which never changes
 */
public record SchemaReference(String name, String subject, int version, int id) {}
