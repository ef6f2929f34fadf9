package akkord.protocol.door.mqtt.state;

import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the table of sessions may grow. When it is full, it refuses new persistent sessions and the growth of large sessions.
 * Small sessions keep working: those that exist may grow by a further quarter of the limit together, and those that end with their
 * connection have half of the limit that offline sessions cannot take. Any thread.
 */
public final class SessionLimit {
    /** A will of this size is part of every session. */
    private static final long SMALL_WILL_BYTES = 1 << 10;

    /** About twenty subscriptions, as the session counts them. */
    private static final long SMALL_SUBSCRIPTIONS_BYTES = 16 << 10;

    private final Usage usage;
    private final LongSupplier heapBytesLeft;

    /** The large wills that were admitted and are not in the table yet. */
    private long reservedBytes;

    /** @param heapBytesLeft for the sessions of this node's connections, whose wills are in the heap */
    public SessionLimit(Usage usage, LongSupplier heapBytesLeft) {
        this.usage = usage;
        this.heapBytesLeft = heapBytesLeft;
    }

    /** The bytes that {@link #reserve} counts for a will. */
    public static long largeWillBytes(ClientPacket.Connect connect) {
        long bytes = connect.will() == null ? 0 : connect.will().message().weight();
        return bytes > SMALL_WILL_BYTES ? bytes : 0;
    }

    /** Null if the connection is admitted. Its {@link #largeWillBytes} then count until {@link #release}. */
    public synchronized @Nullable Reason reserve(ClientPacket.Connect connect, @Nullable Owner current) {

        long willBytes = largeWillBytes(connect);
        if (willBytes > 0 && reservedBytes + willBytes > heapBytesLeft.getAsLong())
            return new Reason(
                    ReasonCode.QUOTA_EXCEEDED, "this node has no memory for further wills above 1 KiB (akkord.memory)");
        if (usage.sessionBytes() + reservedBytes + willBytes < usage.sessionBytesMax()) {
            reservedBytes += willBytes;
            return null;
        }

        boolean isPersistent = connect.sessionExpirySeconds() > 0;
        boolean isKnown = current != null && (!isPersistent || current.isPersistent());
        return willBytes == 0 && (isKnown || (!isPersistent && hasReserve(false))) ? null : full();
    }

    public synchronized void release(long willBytes) {
        reservedBytes -= willBytes;
    }

    /** Why a session may not get a further subscription. */
    public @Nullable Reason refusalToGrow(boolean isPersistent, long subscriptionsBytes) {
        boolean fits = usage.sessionBytes() < usage.sessionBytesMax()
                || (subscriptionsBytes <= SMALL_SUBSCRIPTIONS_BYTES && hasReserve(isPersistent));
        return fits ? null : full();
    }

    private boolean hasReserve(boolean isPersistent) {

        return isPersistent
                ? usage.persistentSessionBytes() < usage.sessionBytesMax() + usage.sessionBytesMax() / 4
                : usage.sessionBytes() - usage.persistentSessionBytes() < usage.sessionBytesMax() / 2;
    }

    private Reason full() {
        return new Reason(
                ReasonCode.QUOTA_EXCEEDED,
                "the sessions have reached their limit of " + usage.sessionBytesMax()
                        + " bytes (akkord.mqtt.sessions-size-max)");
    }
}
