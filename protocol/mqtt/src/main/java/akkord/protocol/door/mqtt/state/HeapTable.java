package akkord.protocol.door.mqtt.state;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A table that stays in the heap. Not thread-safe. */
public final class HeapTable<V> implements SortedTable<V> {

    private final NavigableMap<String, V> values = new TreeMap<>();
    private final SortedTable.Codec<V> codec;

    public HeapTable(SortedTable.Codec<V> codec) {
        this.codec = codec;
    }

    @Override
    public @Nullable V get(String key) {
        return values.get(key);
    }

    @Override
    public long weight(String key) {
        V value = values.get(key);
        return value == null ? 0 : codec.weight(value);
    }

    @Override
    public void put(String key, V value) {
        values.put(key, value);
    }

    @Override
    public void remove(String key) {
        values.remove(key);
    }

    @Override
    public @Nullable String ceilingKey(String key) {
        return values.ceilingKey(key);
    }
}
