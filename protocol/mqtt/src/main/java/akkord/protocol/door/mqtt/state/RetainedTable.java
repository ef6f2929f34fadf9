package akkord.protocol.door.mqtt.state;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides each topic's retained message: the last one in the log that subscribers read, unless a later connection of the same client
 * has written before it. The topic of retained messages only saves the result, so that a node can start from there. Below feature
 * level 5 that topic decides instead, because older nodes write to it. Any thread.
 */
public final class RetainedTable {

    /** The most topics that are remembered, while loading, although they have no message. */
    private static final int REMOVALS_MAX = 10_000;

    private final RetainedMessages messages;
    private final RetainedLimit limit;

    /** The topics whose saved record is outdated, each with the origin of its last change if that is known. */
    private final Map<String, @Nullable Origin> unsaved = new LinkedHashMap<>();

    /** The latest saved removals, which a late record of an older value must not undo. */
    private final Map<String, Origin> removals = new LinkedHashMap<>();

    private boolean isLoaded;
    private boolean followsLog;

    public RetainedTable(RetainedMessages messages, RetainedLimit limit) {
        this.messages = messages;
        this.limit = limit;
    }

    /** The messages that were saved before this call are kept whatever the limit. */
    public synchronized void loaded() {
        isLoaded = true;
    }

    /** From now on only {@link #readLogged} changes a message. */
    public synchronized void followLog() {
        isLoaded = true;
        followsLog = true;
        removals.clear();
    }

    /** A record of the topic of retained messages. A node that was frozen may have saved an old value late, which is saved anew. */
    public synchronized void readSaved(LogRecord record, long nowMillis) {
        Origin origin = Origin.of(record);
        RetainedMessage saved =
                new RetainedMessage(copy(record), MessageRecords.sentAt(record), origin, Generation.of(record));
        String topic = saved.message().topic();
        RetainedMessage current = messages.get(topic);
        Origin known = current != null ? current.origin() : removals.get(topic);
        if (followsLog || (known != null && origin != null && known.isAfter(origin))) {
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

    /** A record of a routed topic that has the retain flag. After a start, records come again that are saved already. */
    public synchronized void readLogged(TopicIdPartition partition, LogRecord record, long nowMillis) {
        Origin origin = new Origin(partition, record.offset());
        RetainedMessage logged =
                new RetainedMessage(copy(record), MessageRecords.UNDATED, origin, Generation.of(record));
        RetainedMessage current = messages.get(logged.message().topic());
        if (current != null
                && (current.overrides(logged.message(), logged.generation())
                        || (current.origin() != null && current.origin().isAfter(origin)))) return;
        set(logged, nowMillis);
        unsaved.put(logged.message().topic(), origin);
    }

    public synchronized void removeExpired(long nowMillis) {
        for (String topic : messages.removeExpired(nowMillis)) if (followsLog) unsaved.putIfAbsent(topic, null);
    }

    public synchronized void clear() {
        messages.clear();
        unsaved.clear();
        removals.clear();
    }

    public synchronized int unsavedCount() {
        return unsaved.size();
    }

    /** The record that saves the topic that has waited longest; null if none waits. If its write fails, call {@link #notSaved}. */
    public synchronized @Nullable LogRecord takeUnsaved() {
        if (unsaved.isEmpty()) return null;
        String topic = unsaved.keySet().iterator().next();
        Origin origin = unsaved.remove(topic);
        RetainedMessage current = messages.get(topic);
        LogRecord record = new LogRecord(ByteString.copyFromUtf8(topic), null, List.of());
        if (current != null) {
            origin = current.origin();
            record = MessageRecords.record(current.message());
            if (current.generation() != null) record = current.generation().addTo(record);
        }
        return origin == null ? record : origin.addTo(record);
    }

    public synchronized void notSaved(LogRecord record) {
        unsaved.putIfAbsent(record.keyText(), null);
    }

    /** Another node has saved all changes below the position. */
    public synchronized void savedBelow(Map<TopicIdPartition, Long> position) {
        unsaved.values().removeIf(origin -> origin == null || origin.isBelow(position));
    }

    /** False if the topic is left without a message instead. No limit has counted expired messages, so they are never held. */
    private boolean set(RetainedMessage next, long nowMillis) {
        Message message = next.message();
        boolean isKept = !message.hasExpired(nowMillis) && (!isLoaded || limit.arrived(message));
        messages.set(
                isKept
                        ? next
                        : new RetainedMessage(MessageRecords.message(message.topic(), ByteString.EMPTY, List.of()), 0));
        return isKept;
    }

    private static Message copy(LogRecord read) {
        LogRecord own = read.detached();
        return MessageRecords.message(
                MessageRecords.topic(TopicName.MQTT_RETAINED, own.keyOrEmpty()), own.valueOrEmpty(), own.headers());
    }
}
