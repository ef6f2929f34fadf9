package akkord.protocol.schemas;

/** How Avro and Protobuf payloads look as JSON. */
public enum JsonStyle {

    /**
     * For people and for SQL. Fields have the names of the schema, unions are not wrapped, 64-bit integers and decimals
     * are numbers, bytes are base64, and dates and times are ISO 8601.
     */
    PLAIN,

    /** The JSON encoding that the format's own specification defines, which Confluent's REST Proxy uses. */
    STANDARD
}
