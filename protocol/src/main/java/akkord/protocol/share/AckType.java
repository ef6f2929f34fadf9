package akkord.protocol.share;

import org.jspecify.annotations.Nullable;

/** The outcome that a member reports for a record (KIP-932). The order is that of the ids in Kafka's protocol. */
public enum AckType {
    /** The offset has no record. */
    GAP,
    ACCEPT,
    /** Deliver the record again, to any member. */
    RELEASE,
    /** Do not deliver the record again. */
    REJECT,
    /** The member needs more time (KIP-1222). */
    RENEW;

    private static final AckType[] BY_ID = values();

    /** In Kafka's protocol, and in messages between nodes. */
    public byte id() {
        return (byte) ordinal();
    }

    /** Null if no type has this id. */
    public static @Nullable AckType of(byte id) {
        return id >= 0 && id < BY_ID.length ? BY_ID[id] : null;
    }
}
