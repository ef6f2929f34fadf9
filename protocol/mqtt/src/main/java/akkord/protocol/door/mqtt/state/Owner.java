package akkord.protocol.door.mqtt.state;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttPresence.Phase;
import akkord.protocol.grpc.v1.MqttWill;
import akkord.protocol.services.common.RecordProtos;
import org.jspecify.annotations.Nullable;

/**
 * The stored records of one connection that has claimed a client id.
 *
 * @param token unique, and part of the records' keys, so that a late write cannot replace another connection's records
 * @param presence {@link #NO_PRESENCE} if it was deleted or has not been read yet
 */
public record Owner(
        long token, MqttPresence presence, @Nullable Checkpoint checkpoint) {

    static final MqttPresence NO_PRESENCE =
            MqttPresence.newBuilder().setGeneration(-1).build();

    /** A client's node would have to fail this often in a row, with a write of the first one still under way. */
    private static final int WRITERS_MAX = 8;

    /** Adds a node that may have a write under way. */
    public static void addWriter(MqttPresence.Builder presence, MqttNode node) {
        if (!presence.getWritersList().contains(node)) presence.addWriters(node);
        if (presence.getWritersCount() > WRITERS_MAX) presence.removeWriters(0);
    }

    public long generation() {
        return presence.getGeneration();
    }

    public boolean hasPresence() {
        return generation() >= 0;
    }

    /** Whether the connection has taken over the session. */
    public boolean isEstablished() {
        return presence.getPhase() != Phase.PHASE_CLAIMED;
    }

    public boolean isOnline() {
        return presence.getPhase() == Phase.PHASE_ONLINE;
    }

    /** Whether the session outlives its connection. */
    public boolean isPersistent() {
        return presence.getSessionExpirySeconds() != 0;
    }

    public boolean hasExpired(long nowMillis) {
        long seconds = Integer.toUnsignedLong(presence.getSessionExpirySeconds());
        return seconds != ClientPacket.FOREVER_SECONDS && isOfflineFor(seconds, nowMillis);
    }

    public boolean isWillDue(long nowMillis) {
        return presence.hasWill()
                && (hasExpired(nowMillis)
                        || isOfflineFor(
                                Integer.toUnsignedLong(presence.getWill().getDelaySeconds()), nowMillis));
    }

    /** For an offline owner: when its will or its expiry is due; {@link Long#MAX_VALUE} for never. */
    long dueMillis() {
        long seconds = Integer.toUnsignedLong(presence.getSessionExpirySeconds());
        if (presence.hasWill())
            seconds =
                    Math.min(seconds, Integer.toUnsignedLong(presence.getWill().getDelaySeconds()));
        if (seconds == ClientPacket.FOREVER_SECONDS) return Long.MAX_VALUE;
        return seconds == 0 || presence.hasWillSender() ? 0 : presence.getSinceMs() + 1000 * seconds;
    }

    public Message will(long nowMillis) {
        MqttWill will = presence.getWill();
        LogRecord record = RecordProtos.record(will.getMessage());
        Message message = MessageRecords.message(record.keyText(), record.valueOrEmpty(), record.headers());
        long expirySeconds = Integer.toUnsignedLong(will.getExpirySeconds());
        return expirySeconds == 0 ? message : message.expiringAt(nowMillis + 1000 * expirySeconds);
    }

    /** The presence once the connection has ended. */
    public MqttPresence.Builder offline(long nowMillis) {
        MqttPresence.Builder next = presence.toBuilder();
        return isOnline()
                ? next.setPhase(Phase.PHASE_OFFLINE)
                        .setConnectedMs(presence.getSinceMs())
                        .setSinceMs(nowMillis)
                : next;
    }

    /** This owner as it will be once its connection has ended. */
    public Owner disconnected(long nowMillis) {
        return isOnline() ? new Owner(token, offline(nowMillis).build(), checkpoint) : this;
    }

    /** Zero seconds have passed even if the clock of the node that wrote the presence is ahead. */
    private boolean isOfflineFor(long seconds, long nowMillis) {
        return presence.getPhase() == Phase.PHASE_OFFLINE
                && (seconds == 0 || nowMillis - presence.getSinceMs() >= 1000 * seconds);
    }
}
