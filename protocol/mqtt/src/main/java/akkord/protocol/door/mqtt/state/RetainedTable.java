package akkord.protocol.door.mqtt.state;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides each topic's retained message: the last one in the log that subscribers read.
 * The topic of retained messages only saves the result, so that a node can start from there. Not thread-safe.
 */
public final class RetainedTable {

    /** The most topics that are remembered, while loading, although they have no message. */
    private static final int REMOVALS_MAX = 10_000;

    private final RetainedMessages messages;
    private final BiPredicate<Message, Long> hasRoom;

    /** The topics whose saved record is outdated, each with the origin of its last change if that is known. */
    private final Map<String, @Nullable Origin> unsaved = new LinkedHashMap<>();

    /** The latest saved removals, which a late record of an older value must not undo. */
    private final Map<String, Origin> removals = new LinkedHashMap<>();

    private boolean followsLog;

    /** @param hasRoom see {@link RetainedLimit#keeps} */
    public RetainedTable(RetainedMessages messages, BiPredicate<Message, Long> hasRoom) {
        this.messages = messages;
        this.hasRoom = hasRoom;
    }

    /** From now on only {@link #readLogged} changes a message. Those that were saved before are kept whatever the limit. */
    public void followLog() {
        followsLog = true;
        removals.clear();
    }

    /** A record of the topic of retained messages. A node that was frozen may have saved an old value late, which is saved anew. */
    public void readSaved(LogRecord record, long nowMillis) {
        Origin origin = Origin.of(record);
        RetainedMessage saved = new RetainedMessage(copy(record), origin);
        String topic = saved.message().topic();
        RetainedMessage current = messages.get(topic);
        Origin known = current != null ? current.origin() : removals.get(topic);
        if (followsLog || (known != null && isOlder(saved, known))) {
            boolean isSame = current == null
                    ? saved.message().payload().isEmpty()
                    : current.message().equals(saved.message()) && Objects.equals(known, origin);
            if (!isSame) unsaved.putIfAbsent(topic, known);
            return;
        }
        if (!set(saved, nowMillis) && unsaved.size() < REMOVALS_MAX) unsaved.put(topic, origin);
        if (origin != null && messages.get(topic) == null) removals.put(topic, origin);
        if (removals.size() > REMOVALS_MAX)
            removals.remove(removals.keySet().iterator().next());
    }

    /** A value without an origin is a migration's copy, and so older than all others. An expiry's removal has none either. */
    private static boolean isOlder(RetainedMessage saved, Origin known) {
        Origin origin = saved.origin();
        return origin == null ? !saved.message().payload().isEmpty() : known.isAfter(origin);
    }

    /** A record of a routed topic that has the retain flag. After a start, records come again that are saved already. */
    public void readLogged(TopicIdPartition partition, LogRecord record, long nowMillis) {
        Origin origin = new Origin(partition, record.offset(), record.leaderEpoch());
        RetainedMessage logged = new RetainedMessage(copy(record), origin);
        RetainedMessage current = messages.get(logged.message().topic());
        if (current != null && current.origin() != null && current.origin().isAfter(origin)) return;
        set(logged, nowMillis);
        unsaved.put(logged.message().topic(), origin);
    }

    public void removeExpired(long nowMillis) {
        for (String topic : messages.removeExpired(nowMillis)) if (followsLog) unsaved.putIfAbsent(topic, null);
    }

    public int unsavedCount() {
        return unsaved.size();
    }

    /** Returns the records that save the topics that have waited longest. If their write fails, call {@link #notSaved}. */
    public List<LogRecord> takeUnsaved(int most, long bytesMax) {
        List<LogRecord> records = new ArrayList<>();
        for (long bytes = 0; !unsaved.isEmpty() && records.size() < most && bytes < bytesMax; ) {
            String topic = unsaved.keySet().iterator().next();
            Origin origin = unsaved.remove(topic);
            RetainedMessage current = messages.get(topic);
            LogRecord removal = new LogRecord(ByteString.copyFromUtf8(topic), null, List.of());
            LogRecord record = current != null ? current.record() : origin == null ? removal : origin.addTo(removal);
            bytes += record.storedBytes();
            records.add(record);
        }
        return records;
    }

    /** Returns the new {@link #unsavedCount}. */
    public int notSaved(List<LogRecord> records) {
        for (LogRecord record : records) unsaved.putIfAbsent(record.keyText(), Origin.of(record));
        return unsaved.size();
    }

    /** False if the topic is left without a message instead. No limit has counted expired messages, so they are never held. */
    private boolean set(RetainedMessage next, long nowMillis) {
        Message message = next.message();
        boolean isKept = !message.hasExpired(nowMillis)
                && (!followsLog || hasRoom.test(message, messages.bytesOfTopic(message.topic())));
        if (isKept) messages.set(next);
        else messages.remove(message.topic());
        return isKept;
    }

    private static Message copy(LogRecord read) {
        LogRecord own = read.detached();
        return MessageRecords.message(
                MessageRecords.topic(TopicName.MQTT_RETAINED, own.keyOrEmpty()), own.valueOrEmpty(), own.headers());
    }
}
