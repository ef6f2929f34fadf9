package akkord.protocol.door.mqtt.state;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a message may be retained. An admitted message counts until this node has read it back.
 *
 * <p>A quarter above the limit is kept for clients that have not filled the store: those with few retained messages, and those that
 * replace a value by one of about its size. Any thread.
 */
public final class RetainedLimit {
    private static final long SMALL_PUBLISHER_BYTES = 16 << 10;
    private static final long SMALL_GROWTH_BYTES = 1 << 10;

    /** A message that has not come back after this time was not written. */
    private static final long RESERVATION_MILLIS = 120_000;

    private record Reservation(long weight, long growth, boolean isSmall, long sinceMillis) {}

    private final RetainedMessages messages;
    private final long bytesMax;
    private final IntSupplier nodes;
    private final Map<String, Reservation> byTopic = new HashMap<>();
    private long smallBytes;
    private long largeBytes;

    /** @param nodes how many nodes admit messages; each of them may have as much under way as this one */
    public RetainedLimit(RetainedMessages messages, long bytesMax, IntSupplier nodes) {
        this.messages = messages;
        this.bytesMax = bytesMax;
        this.nodes = nodes;
    }

    /** Null if the message is admitted. At QoS 0 nobody would learn of a refusal, so a replacement is left to {@link #arrived}. */
    public synchronized @Nullable Reason reserve(Message message, long nowMillis) {
        long growth = growth(message);
        if (growth <= 0) return null;
        Reservation earlier = byTopic.get(message.topic());
        boolean isSmall = isSmall(message);
        // Large messages stay within the limit on all nodes together, so they never use up the reserve of the small
        // ones.
        int factor = Math.max(1, nodes.getAsInt());
        long underWay =
                factor * smallBytes + (isSmall ? 1 : factor) * largeBytes - (earlier == null ? 0 : earlier.growth());
        if (!fits(message, underWay))
            return isUnacknowledgedReplacement(message)
                    ? null
                    : new Reason(
                            ReasonCode.QUOTA_EXCEEDED,
                            "the retained messages have reached their limit of " + bytesMax
                                    + " bytes (akkord.mqtt.retained-size-max)");
        if (earlier == null || growth >= earlier.growth()) {
            Reservation next = new Reservation(RetainedMessages.weight(message), growth, isSmall, nowMillis);
            count(byTopic.put(message.topic(), next), -1);
            count(next, 1);
        }
        return null;
    }

    /**
     * Call for each new message before it is stored. False if there is no room for it. Its topic then keeps no value, because the old one
     * would be wrong. That happens only to a replacement at QoS 0, and at twice the limit to records that no node has admitted.
     */
    public synchronized boolean arrived(Message message) {
        Reservation own = byTopic.get(message.topic());
        if (own != null && own.weight() <= RetainedMessages.weight(message)) count(byTopic.remove(message.topic()), -1);
        long growth = growth(message);
        if (growth <= 0) return true;
        return isUnacknowledgedReplacement(message) ? fits(message, 0) : messages.bytes() + growth <= 2 * bytesMax;
    }

    public synchronized void expireReservations(long nowMillis) {
        byTopic.values().removeIf(each -> {
            boolean hasExpired = nowMillis - each.sinceMillis() >= RESERVATION_MILLIS;
            if (hasExpired) count(each, -1);
            return hasExpired;
        });
    }

    private void count(@Nullable Reservation reservation, int sign) {
        if (reservation == null) return;
        if (reservation.isSmall()) smallBytes += sign * reservation.growth();
        else largeBytes += sign * reservation.growth();
    }

    private boolean fits(Message message, long bytesUnderWay) {
        return messages.bytes() + bytesUnderWay + growth(message) <= bytesMax + (isSmall(message) ? bytesMax / 4 : 0);
    }

    private boolean isSmall(Message message) {
        long growth = growth(message);
        return messages.bytesOf(message.publisher()) + growth <= SMALL_PUBLISHER_BYTES
                || (growth <= SMALL_GROWTH_BYTES && messages.get(message.topic()) != null);
    }

    private boolean isUnacknowledgedReplacement(Message message) {
        return message.qos() == 0 && messages.get(message.topic()) != null;
    }

    private long growth(Message message) {
        RetainedMessage replaced = messages.get(message.topic());
        return RetainedMessages.weight(message) - (replaced == null ? 0 : RetainedMessages.weight(replaced.message()));
    }
}
