package akkord.protocol.engine.duckdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks the {@code jsonb} values that one statement groups by their text. That gives PostgreSQL's groups unless two equal values differ in
 * trailing zeros, as 1 and 1.0 do.
 */
public final class JsonbKeys {
    private static final int VALUES_MAX = 500_000;
    private static final Map<String, JsonbKeys> BY_STATEMENT = new ConcurrentHashMap<>();

    /** The hash of each text, by the hash of its place and value. */
    private final Map<Long, Long> texts = new HashMap<>();

    private JsonbKeys() {}

    /** Returns the id of a new check, which ends with the session. */
    public static String open(DuckSession duck) {
        String id = UUID.randomUUID().toString();
        BY_STATEMENT.put(id, new JsonbKeys());
        duck.onClose(() -> BY_STATEMENT.remove(id));
        return id;
    }

    /** Returns the value unchanged. @param place the check's id, a slash, and a number for the values that are compared with each other */
    static String check(String jsonb, String place) {
        JsonbKeys keys = BY_STATEMENT.get(place.split("/", 2)[0]);
        if (keys != null) keys.add(place, jsonb, Jsonb.TRIMMED.of(jsonb));
        return jsonb;
    }

    private synchronized void add(String place, String text, String trimmed) {
        long value = hash(place + " " + trimmed);
        Long earlier = texts.size() < VALUES_MAX ? texts.computeIfAbsent(value, added -> hash(text)) : texts.get(value);
        if (earlier == null ? text.equals(trimmed) : earlier == hash(text)) return;
        throw new SqlFailure(
                SqlState.FEATURE_NOT_SUPPORTED,
                "cannot group or match the jsonb value " + Ascii.truncate(text, 100, "...")
                        + (earlier == null
                                ? ", which has trailing zeros, among more than " + VALUES_MAX + " others"
                                : " with an equal one that differs in trailing zeros")
                        + "; write jsonb_trim_scale(value), which turns 1.0 into 1");
    }

    private static long hash(String text) {
        return Hashing.farmHashFingerprint64().hashString(text, UTF_8).asLong();
    }
}
