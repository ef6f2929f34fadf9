package akkord.protocol.queue.field;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of an exchange, a queue or a binding: an immutable table of typed values, kept as JSON with sorted members.
 *
 * <p>A value, here and in {@link MessageFields}, is null or a {@code Boolean}, {@code Byte}, {@code Short}, {@code Integer},
 * {@code Long}, {@link Unsigned}, {@code Float}, {@code Double}, {@code BigDecimal}, {@code Character}, {@code Instant} (kept in
 * milliseconds), {@code UUID}, protobuf's {@code ByteString}, {@code String}, {@link Symbol}, or a {@code List} or {@code Map} of
 * values. The keys of a map become strings.
 */
public record FieldTable(String json) {

    /** The deepest nesting of lists and maps. */
    public static final int DEPTH_MAX = 32;

    public static final FieldTable EMPTY = new FieldTable("{}");

    /** @throws IllegalArgumentException for a value of another class, or one that is nested too deeply */
    public static FieldTable of(Map<String, ? extends @Nullable Object> values) {
        return values.isEmpty() ? EMPTY : new FieldTable(FieldJson.write(values));
    }

    /**
     * A table from any JSON object. Whole numbers become longs.
     *
     * @throws IllegalArgumentException if the text is no JSON object
     */
    public static FieldTable parse(String json) {
        return json.isEmpty() ? EMPTY : of(new FieldTable(json).values());
    }

    @JsonIgnore
    public boolean isEmpty() {
        return json.equals(EMPTY.json);
    }

    /** Parses the table at each call. */
    @SuppressWarnings("unchecked")
    public Map<String, @Nullable Object> values() {
        if (FieldJson.read(json) instanceof Map<?, ?> map) return (Map<String, @Nullable Object>) map;
        throw new IllegalArgumentException("the arguments are no JSON object");
    }
}
