package akkord.protocol.door.mqtt.state;

import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttPresence.Phase;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * One node's copy of the cluster's sessions, built from the state topic. The order of the topic decides who owns a client id: the
 * connection with the newest claim. Each connection writes under its own keys, so compaction cannot change the result.
 *
 * <p>One thread applies the records; any thread may read.
 */
public final class SessionTable {

    /** An estimate of the objects of one owner. */
    private static final int OWNER_BYTES = 500;

    private static final int COMMON_VALUES_MAX = 256;

    private final NavigableMap<String, Owners> byClientId = new ConcurrentSkipListMap<>();

    /** Equal values in many presences are held once. The least recently used are forgotten, since addresses and users may all differ. */
    private final Map<Object, Object> common = new LinkedHashMap<>(16, 0.75f, true);

    private volatile long bytes;
    private volatile long persistentBytes;
    private long nextOffset;

    /** Compaction has hidden no claim from this offset on whose connection may still write. */
    private long completeFrom;

    private boolean isLoaded;

    private final long expirySecondsMax;

    public SessionTable() {
        this(ClientPacket.FOREVER_SECONDS);
    }

    /** @param expirySecondsMax also applies to sessions that were stored with a longer expiry */
    public SessionTable(long expirySecondsMax) {
        this.expirySecondsMax = expirySecondsMax;
    }

    /** Call for every record of the topic, of any kind, before {@link #apply}. */
    public void reached(long offset) {
        if (offset != nextOffset) completeFrom = offset;
        nextOffset = offset + 1;
    }

    /** All records that existed when the node began to read have been applied. Only a node that falls far behind finds later gaps. */
    public void loaded() {
        if (!isLoaded) completeFrom = 0;
        isLoaded = true;
    }

    /** Applies a presence or a checkpoint, and returns the client id's owners after it. */
    public Owners apply(long offset, StateChange change) throws InvalidProtocolBufferException {
        long token = change.key().token();
        Owners before = get(change.key().name());
        Owner old = before.of(token);
        MqttPresence presence = old == null ? Owner.NO_PRESENCE : old.presence();
        Checkpoint checkpoint = old == null ? null : old.checkpoint();
        ByteString value = change.value();
        if (change.key().kind() != StateKey.Kind.PRESENCE) checkpoint = Checkpoint.after(checkpoint, change);
        else presence = value == null ? Owner.NO_PRESENCE : accepted(before, old, parse(value), offset);
        Owner next = new Owner(token, presence, checkpoint);
        // An ignored presence stays as an owner without one, so that the reaper deletes its record again.
        boolean isGone = value == null && !next.hasPresence() && checkpoint == null;
        return replace(before, old, isGone ? null : next);
    }

    public Owners get(String clientId) {
        Owners owners = byClientId.get(clientId);
        return owners == null ? new Owners(clientId, List.of()) : owners;
    }

    /** By client id. */
    public Collection<Owners> from(String clientId) {
        return byClientId.tailMap(clientId, true).values();
    }

    /** An estimate of the table's heap. */
    public long bytes() {
        return bytes;
    }

    /** The part of {@link #bytes} that belongs to sessions that outlive their connections. */
    public long persistentBytes() {
        return persistentBytes;
    }

    private MqttPresence parse(ByteString value) throws InvalidProtocolBufferException {
        MqttPresence parsed = MqttPresence.parseFrom(value);
        MqttPresence.Builder shared = parsed.toBuilder()
                .setPrincipal(common(String.class, parsed.getPrincipal()))
                .setAddress(common(String.class, parsed.getAddress()));
        if (Integer.toUnsignedLong(parsed.getSessionExpirySeconds()) > expirySecondsMax)
            shared.setSessionExpirySeconds((int) expirySecondsMax);
        if (parsed.hasNode()) shared.setNode(common(MqttNode.class, parsed.getNode()));
        return shared.build();
    }

    private <T> T common(Class<T> type, T value) {
        Object known = common.computeIfAbsent(value, first -> first);
        if (common.size() > COMMON_VALUES_MAX)
            common.remove(common.keySet().iterator().next());
        return type.cast(known);
    }

    private MqttPresence accepted(Owners owners, @Nullable Owner old, MqttPresence written, long offset) {
        if (written.getPhase() == Phase.PHASE_CLAIMED) {
            // In a topic that was restored from a backup, an offset may be below the stored generations.
            long generation = offset;
            for (Owner other : owners.all()) generation = Math.max(generation, other.generation() + 1);
            return written.toBuilder().setGeneration(generation).build();
        }
        boolean isUnknown = old == null || !old.hasPresence();
        boolean wasDeleted = isUnknown && written.getGeneration() >= completeFrom;
        return wasDeleted || written.getGeneration() < 0 ? Owner.NO_PRESENCE : written;
    }

    private Owners replace(Owners before, @Nullable Owner old, @Nullable Owner next) {
        List<Owner> all = new ArrayList<>(before.all());
        if (old != null) all.removeIf(owner -> owner.token() == old.token());
        if (next != null) all.add(next);
        Owners after = new Owners(before.clientId(), List.copyOf(all));
        if (all.isEmpty()) byClientId.remove(after.clientId());
        else byClientId.put(after.clientId(), after);
        long total = bytes + weight(before, next) - weight(before, old);
        bytes = total;
        long persistent = persistentBytes + persistentWeight(before, next) - persistentWeight(before, old);
        persistentBytes = persistent;
        return after;
    }

    private static long persistentWeight(Owners owners, @Nullable Owner owner) {
        return owner != null && owner.isPersistent() ? weight(owners, owner) : 0;
    }

    private static long weight(Owners owners, @Nullable Owner owner) {
        if (owner == null) return 0;
        Checkpoint checkpoint = owner.checkpoint();
        return (long) OWNER_BYTES
                + owners.clientId().length()
                + owner.presence().getSerializedSize()
                + (checkpoint == null ? 0 : checkpoint.size());
    }
}
