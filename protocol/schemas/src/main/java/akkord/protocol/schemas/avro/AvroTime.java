package akkord.protocol.schemas.avro;

import akkord.protocol.schemas.Field.Kind;
import akkord.protocol.schemas.InvalidPayloadException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import org.apache.avro.LogicalType;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** One of Avro's logical types for dates and times, and its conversion to and from ISO 8601. */
record AvroTime(Kind kind, long unitsPerSecond) {

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private static final Map<String, AvroTime> BY_NAME = Map.of(
            "date", new AvroTime(Kind.DATE, 1),
            "time-millis", new AvroTime(Kind.TIME, 1000),
            "time-micros", new AvroTime(Kind.TIME, 1_000_000),
            "timestamp-millis", new AvroTime(Kind.TIMESTAMP, 1000),
            "timestamp-micros", new AvroTime(Kind.TIMESTAMP, 1_000_000),
            "timestamp-nanos", new AvroTime(Kind.TIMESTAMP, NANOS_PER_SECOND),
            "local-timestamp-millis", new AvroTime(Kind.LOCAL_TIMESTAMP, 1000),
            "local-timestamp-micros", new AvroTime(Kind.LOCAL_TIMESTAMP, 1_000_000),
            "local-timestamp-nanos", new AvroTime(Kind.LOCAL_TIMESTAMP, NANOS_PER_SECOND));

    static @Nullable AvroTime of(Schema type) {
        LogicalType logical = type.getLogicalType();
        return logical == null ? null : BY_NAME.get(logical.getName());
    }

    /** Null if the number is no date or time. */
    @Nullable
    String format(long units) {
        try {
            if (kind == Kind.DATE) return LocalDate.ofEpochDay(units).toString();
            if (kind == Kind.TIME)
                return DateTimeFormatter.ISO_LOCAL_TIME.format(
                        LocalTime.ofNanoOfDay(Math.multiplyExact(units, nanosPerUnit())));
            Instant instant = Instant.ofEpochSecond(
                    Math.floorDiv(units, unitsPerSecond), Math.floorMod(units, unitsPerSecond) * nanosPerUnit());
            return kind == Kind.TIMESTAMP
                    ? instant.toString()
                    : DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(LocalDateTime.ofInstant(instant, ZoneOffset.UTC));
        } catch (DateTimeException | ArithmeticException outOfRange) {
            return null;
        }
    }

    long parse(String text) {
        try {
            if (kind == Kind.DATE) return Math.toIntExact(LocalDate.parse(text).toEpochDay());
            if (kind == Kind.TIME) return units(LocalTime.parse(text).toNanoOfDay());
            Instant instant = kind == Kind.TIMESTAMP
                    ? OffsetDateTime.parse(text).toInstant()
                    : LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
            // Borrows a second, so that the earliest times do not overflow on the way.
            int borrowed = instant.getEpochSecond() < 0 ? 1 : 0;
            return Math.addExact(
                    Math.multiplyExact(instant.getEpochSecond() + borrowed, unitsPerSecond),
                    units(instant.getNano()) - borrowed * unitsPerSecond);
        } catch (DateTimeException | ArithmeticException wrong) {
            throw new InvalidPayloadException("expected a number, or a string such as " + format(0));
        }
    }

    private long units(long nanos) {
        if (nanos % nanosPerUnit() != 0)
            throw new InvalidPayloadException("the time is finer than 1/" + unitsPerSecond + " of a second");
        return nanos / nanosPerUnit();
    }

    private long nanosPerUnit() {
        return NANOS_PER_SECOND / unitsPerSecond;
    }
}
