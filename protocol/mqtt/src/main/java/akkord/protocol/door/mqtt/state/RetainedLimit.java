package akkord.protocol.door.mqtt.state;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a message may be retained. A quarter above the limit is kept for clients that have not filled the store: those with few
 * retained messages, and those that replace a value by one of about its size. Any thread.
 */
public final class RetainedLimit {

    private static final long SMALL_PUBLISHER_BYTES = 16 << 10;
    private static final long SMALL_GROWTH_BYTES = 1 << 10;

    /** A message whose write has not ended after this time was dropped with its connection. */
    private static final long RESERVATION_MILLIS = 120_000;

    private record Reservation(long bytes, long sinceMillis) {}

    private final Usage usage;
    private final Map<String, Reservation> byTopic = new HashMap<>();
    /** This node's admitted messages whose writes have not ended. */
    private long underWayBytes;
    /** All reservations that have ended, and the part of them that {@link #usage} is known to include. */
    private long writtenBytes;

    private long countedBytes;

    public RetainedLimit(Usage usage) {
        this.usage = usage;
    }

    /**
     * Admits the message if it fits even as a new topic's, which needs no look at the shards. Its weight then counts until
     * {@link #counted}.
     */
    public synchronized boolean tryReserve(Message message, long nowMillis) {
        long weight = RetainedMessages.weight(message);
        if (weight > 0 && usage.retainedBytes() + uncountedBytes() + weight > usage.retainedBytesMax()) return false;
        count(message.topic(), weight, nowMillis);
        return true;
    }

    /**
     * Null if the message is admitted, as by {@link #tryReserve}. At QoS 0 nobody would learn of a refusal, so a replacement is left to
     * {@link #keeps}.
     *
     * @param topicBytes the weight of the message that it replaces
     * @param publisherBytes the weight of its publisher's retained messages
     */
    public synchronized @Nullable Reason reserve(
            Message message, long topicBytes, long publisherBytes, long nowMillis) {
        long growth = RetainedMessages.weight(message) - topicBytes;
        boolean isSmall =
                publisherBytes + growth <= SMALL_PUBLISHER_BYTES || (topicBytes > 0 && growth <= SMALL_GROWTH_BYTES);
        if (!fits(growth, isSmall, isSmall ? 0 : uncountedBytes()) && !(message.qos() == 0 && topicBytes > 0))
            return new Reason(
                    ReasonCode.QUOTA_EXCEEDED,
                    "the retained messages have reached their limit of " + usage.retainedBytesMax()
                            + " bytes (akkord.mqtt.retained-size-max)");
        count(message.topic(), Math.max(0, growth), nowMillis);
        return null;
    }

    public synchronized void written(String topic) {
        Reservation ended = byTopic.remove(topic);
        if (ended == null) return;
        underWayBytes -= ended.bytes();
        writtenBytes += ended.bytes();
    }

    /** Returns a mark for {@link #counted}. */
    public synchronized long mark() {
        return writtenBytes;
    }

    /** The usage now includes all messages that were written before the mark. */
    public synchronized void counted(long mark) {
        countedBytes = Math.max(countedBytes, mark);
    }

    private long uncountedBytes() {
        return underWayBytes + writtenBytes - countedBytes;
    }

    public synchronized void expireReservations(long nowMillis) {
        byTopic.values().removeIf(each -> nowMillis - each.sinceMillis() >= RESERVATION_MILLIS);
        underWayBytes = byTopic.values().stream().mapToLong(Reservation::bytes).sum();
    }

    /** False for a replacement at QoS 0 that has no room. Its topic then keeps no value, because the old one would be wrong. */
    public boolean keeps(Message message, long topicBytes) {
        long growth = RetainedMessages.weight(message) - topicBytes;
        return message.qos() > 0 || topicBytes == 0 || fits(growth, growth <= SMALL_PUBLISHER_BYTES, 0);
    }

    private boolean fits(long growth, boolean isSmall, long otherBytes) {
        long max = usage.retainedBytesMax();
        return growth <= 0 || usage.retainedBytes() + otherBytes + growth <= max + (isSmall ? max / 4 : 0);
    }

    private void count(String topic, long bytes, long nowMillis) {
        written(topic);
        byTopic.put(topic, new Reservation(bytes, nowMillis));
        underWayBytes += bytes;
    }
}
