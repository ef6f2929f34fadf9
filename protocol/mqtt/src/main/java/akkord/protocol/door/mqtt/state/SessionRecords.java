package akkord.protocol.door.mqtt.state;

import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttPresence.Phase;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies the records of one partition of the state topic. Their order decides who owns a client id: the connection with the newest
 * claim. Each connection writes under its own keys, so compaction cannot change the result. Not thread-safe.
 */
public final class SessionRecords {

    /** The generations of the shards begin here, above those of the sessions that were migrated from the common partition. */
    private static final long SPREAD_GENERATION_MIN = 1L << 40;

    private static final int COMMON_VALUES_MAX = 64;

    /** Equal values in many presences are held once. The least recently used are forgotten, since addresses and users may all differ. */
    private final Map<Object, Object> common = new LinkedHashMap<>(16, 0.75f, true);

    private final long firstGeneration;
    private final long expirySecondsMax;
    private long nextOffset;
    /** Compaction has hidden no claim from this generation on whose connection may still write. */
    private long completeFrom;

    private boolean isLoaded;

    /** @param expirySecondsMax also applies to sessions that were stored with a longer expiry */
    public SessionRecords(int shard, long expirySecondsMax) {
        this.expirySecondsMax = expirySecondsMax;
        firstGeneration = shard == Shards.COMMON ? 0 : SPREAD_GENERATION_MIN;
        completeFrom = firstGeneration;
    }

    /** Call for every record of the partition, of any kind, before {@link #apply}. */
    public void reached(long offset) {
        if (offset != nextOffset) completeFrom = firstGeneration + offset;
        nextOffset = offset + 1;
    }

    /** All records that existed when the node began to read have been applied. Only a node that falls far behind finds later gaps. */
    public void loaded() {
        if (!isLoaded) completeFrom = 0;
        isLoaded = true;
    }

    /** Returns a client id's owners after a presence or a checkpoint. A record that no node has written changes nothing. */
    public Owners apply(Owners before, long offset, StateChange change) {
        try {
            long token = change.key().token();
            Owner old = before.of(token);
            MqttPresence presence = old == null ? Owner.NO_PRESENCE : old.presence();
            Checkpoint checkpoint = old == null ? null : old.checkpoint();
            ByteString value = change.value();
            if (change.key().kind() != StateKey.Kind.PRESENCE) checkpoint = Checkpoint.after(checkpoint, change);
            else presence = value == null ? Owner.NO_PRESENCE : accepted(before, old, parse(value), offset);
            Owner next = new Owner(token, presence, checkpoint);
            List<Owner> all = new ArrayList<>(before.all().size() + 1);
            for (Owner owner : before.all()) if (owner.token() != token) all.add(owner);
            // An ignored presence stays as an owner without one, so that the reaper deletes its record again.
            if (value != null || next.hasPresence() || checkpoint != null) all.add(next);
            return new Owners(before.clientId(), List.copyOf(all));
        } catch (InvalidProtocolBufferException | IllegalArgumentException foreign) {
            return before;
        }
    }

    private MqttPresence.Builder parse(ByteString value) throws InvalidProtocolBufferException {
        MqttPresence.Builder presence = MqttPresence.newBuilder().mergeFrom(value);
        presence.clearConnectedMs()
                .setPrincipal(common(String.class, presence.getPrincipal()))
                .setAddress(common(String.class, presence.getAddress()));
        if (Integer.toUnsignedLong(presence.getSessionExpirySeconds()) > expirySecondsMax)
            presence.setSessionExpirySeconds((int) expirySecondsMax);
        if (presence.hasNode()) presence.setNode(common(MqttNode.class, presence.getNode()));
        if (presence.getWritersCount() == 0) return presence;
        MqttPresence writers = withWriters(List.copyOf(presence.getWritersList()));
        // Merging takes over the other message's list.
        return presence.clearWriters().mergeFrom(writers);
    }

    private MqttPresence withWriters(List<MqttNode> writers) {
        return (MqttPresence) common.computeIfAbsent(
                writers,
                first -> MqttPresence.newBuilder().addAllWriters(writers).build());
    }

    private <T> T common(Class<T> type, T value) {
        Object known = common.computeIfAbsent(value, first -> first);
        while (common.size() > COMMON_VALUES_MAX)
            common.remove(common.keySet().iterator().next());
        return type.cast(known);
    }

    /** An operator has ended the session, and the reaper or the closing connection had not read that when it wrote. */
    private static void keepEnded(MqttPresence old, MqttPresence.Builder written) {
        if (old.getKicked() && old.getSessionExpirySeconds() == 0 && written.getPhase() == Phase.PHASE_OFFLINE)
            written.setKicked(true).setSessionExpirySeconds(0);
    }

    private MqttPresence accepted(Owners owners, @Nullable Owner old, MqttPresence.Builder written, long offset) {
        if (written.getPhase() == Phase.PHASE_CLAIMED) {
            // In a topic that was restored from a backup, an offset may be below the stored generations.
            long generation = firstGeneration + offset;
            for (Owner other : owners.all()) generation = Math.max(generation, other.generation() + 1);
            return written.setGeneration(generation).build();
        }
        if (old != null) keepEnded(old.presence(), written);
        boolean isUnknown = old == null || !old.hasPresence();
        boolean wasDeleted = isUnknown && written.getGeneration() >= completeFrom;
        return wasDeleted || written.getGeneration() < 0 ? Owner.NO_PRESENCE : written.build();
    }
}
