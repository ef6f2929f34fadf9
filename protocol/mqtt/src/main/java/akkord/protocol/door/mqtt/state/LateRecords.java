package akkord.protocol.door.mqtt.state;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import com.google.common.hash.Hashing;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notices retained records that follow one of a later connection of the same client. They are rare, so a subscriber asks the holder of a
 * topic's retained message only about records that may be such. Any thread.
 */
public final class LateRecords {

    /** The clients that have published least recently are forgotten. */
    private static final int PUBLISHERS_MAX = 16_384;

    /** By a hash of client id and partition. A collision only causes a needless question. */
    private final Map<Integer, Generation> newest = new LinkedHashMap<>(16, 0.75f, true);
    /** No record from these offsets on is late. */
    private final Map<TopicIdPartition, Long> punctualFrom = new ConcurrentHashMap<>();

    /** Call for the records of the routed topics in their order, before subscribers get them. */
    public synchronized void read(TopicIdPartition partition, List<LogRecord> records) {
        if (!records.isEmpty())
            punctualFrom.putIfAbsent(partition, records.get(0).offset());
        for (LogRecord record : records) {
            Generation generation = MessageRecords.isRetained(record) ? Generation.of(record) : null;
            if (generation == null) continue;
            int key = Hashing.murmur3_32_fixed(partition.hashCode())
                    .hashBytes(MessageRecords.publisher(record).asReadOnlyByteBuffer())
                    .asInt();
            Generation known = newest.get(key);
            if (known != null && known.isAfter(generation)) punctualFrom.put(partition, record.offset() + 1);
            else newest.put(key, generation);
            if (newest.size() > PUBLISHERS_MAX)
                newest.remove(newest.keySet().iterator().next());
        }
    }

    public boolean mayBeLate(Origin origin) {
        return origin.offset() < punctualFrom.getOrDefault(origin.partition(), Long.MAX_VALUE);
    }
}
