package akkord.protocol.schemas;

/**
 * A top-level field of a payload.
 *
 * @param precision the digits of a {@link Kind#DECIMAL}, else 0
 * @param scale the digits of a {@link Kind#DECIMAL} after the point, else 0
 */
public record Field(String name, Kind kind, int precision, int scale) {

    public Field(String name, Kind kind) {
        this(name, kind, 0, 0);
    }

    /** The type of a field's value in {@link JsonStyle#PLAIN}, unless it is null or absent. */
    public enum Kind {
        BOOLEAN,
        INT,
        LONG,
        /** A number, or one of the strings NaN, Infinity and -Infinity. */
        FLOAT,
        /** As {@link #FLOAT}. */
        DOUBLE,
        /** A number. Also unsigned 64-bit integers, with 20 digits. */
        DECIMAL,
        /** Also the symbols of enums. */
        STRING,
        /** A string in base64. */
        BYTES,
        UUID,
        /** Such as {@code 2026-03-01}. */
        DATE,
        /** Such as {@code 12:30:00.250}. */
        TIME,
        /** Such as {@code 2026-03-01T12:30:00.250Z}; with JSON Schema the offset may be another. */
        TIMESTAMP,
        /** Such as {@code 2026-03-01T12:30:00.250}. */
        LOCAL_TIMESTAMP,
        /** An object, an array, or a value of one of several types. */
        JSON
    }
}
