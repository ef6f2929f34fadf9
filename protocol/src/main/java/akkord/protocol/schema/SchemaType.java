package akkord.protocol.schema;

/** The schema languages, with the names of Confluent's API. The journal stores these names. */
public enum SchemaType {
    AVRO,
    PROTOBUF,
    /** JSON Schema. */
    JSON
}
