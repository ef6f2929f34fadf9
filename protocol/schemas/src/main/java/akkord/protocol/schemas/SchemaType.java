package akkord.protocol.schemas;

/** A schema's format, by its name in the registry's REST API. */
public enum SchemaType {
    AVRO,
    PROTOBUF,
    JSON
}
