package akkord.protocol.schema;

/** Why the registry refuses a request, with the error code of Confluent's API. The first three digits are the HTTP status. */
public enum SchemaError {
    SUBJECT_NOT_FOUND(40401),
    VERSION_NOT_FOUND(40402),
    SCHEMA_NOT_FOUND(40403),
    SUBJECT_SOFT_DELETED(40404),
    SUBJECT_NOT_SOFT_DELETED(40405),
    VERSION_SOFT_DELETED(40406),
    VERSION_NOT_SOFT_DELETED(40407),
    CONFIG_NOT_SET(40408),
    MODE_NOT_SET(40409),
    INCOMPATIBLE(40901),
    INVALID_SCHEMA(42201),
    INVALID_VERSION(42202),
    INVALID_COMPATIBILITY(42203),
    INVALID_MODE(42204),
    NOT_PERMITTED(42205),
    REFERENCED(42206),
    ID_CONFLICT(42207),
    INVALID_SUBJECT(42208),
    TOO_LARGE(42209),
    /** The node has no schema registry. Confluent has no such code. */
    NOT_ENABLED(50101),
    /** The request may succeed in a moment. Confluent has no such code. */
    UNAVAILABLE(50301);

    private final int code;

    SchemaError(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
