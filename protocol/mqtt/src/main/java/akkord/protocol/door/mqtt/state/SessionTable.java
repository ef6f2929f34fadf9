package akkord.protocol.door.mqtt.state;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.grpc.v1.MqttListedSession;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttShardEntry;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.grpc.v1.MqttShardTotals;
import akkord.protocol.grpc.v1.MqttStart;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import akkord.protocol.services.client.EpochOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of one shard, with their totals and an index of those that the {@link Reaper} must look at. No operation reads them all.
 * Not thread-safe, except for the counts of bytes.
 */
public final class SessionTable {

    private static final int PAGE_BYTES = 32 << 10;
    private static final int PAGE_KEYS_MAX = 128;
    private static final int LISTED_SUBSCRIPTIONS_MAX = 100;

    /** An index key is one of these letters, two numbers of 16 hexadecimal digits or one, and the client id. */
    private static final String BY_NODE = "n";

    private static final String BY_TIME = "t";
    private static final int DIGITS = 16;

    private static final class Members {
        final Map<TopicIdPartition, EpochOffset> start = new HashMap<>();
        int count;
    }

    private final SessionRecords records;
    private final SortedTable<Owners> byClientId;
    private final SortedTable<Boolean> index;
    private final Map<String, Members> shared = new HashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong persistentBytes = new AtomicLong();
    private long sessions;
    private long connected;
    private long subscriptions;

    /** A table in the heap. */
    public SessionTable(int shard) {
        this(new SessionRecords(shard, ClientPacket.FOREVER_SECONDS), HeapTable::new);
    }

    public SessionTable(SessionRecords records, SortedTable.Factory tables) {
        this.records = records;
        byClientId = tables.create(OwnersCodec.INSTANCE);
        index = tables.create(SortedTable.KEYS_ONLY);
    }

    /** See {@link SessionRecords#reached}. */
    public void reached(long offset) {
        records.reached(offset);
    }

    /** See {@link SessionRecords#loaded}. */
    public void loaded() {
        records.loaded();
    }

    /** Applies a presence or a checkpoint, and returns the client id's owners after it. */
    public Owners apply(long offset, StateChange change) {
        Owners before = get(change.key().name());
        return store(before, applyAndCount(before, offset, change), token -> false);
    }

    /**
     * Applies the partition's next records, of any kind. Those of one client id that follow each other are stored and reported together.
     *
     * @param shared may replace the owners by an equal object that is in the heap already
     * @param isOpenHere by token; such a connection needs no index entry, because this node reviews its client id when it ends
     */
    public void apply(
            List<LogRecord> next, UnaryOperator<Owners> shared, LongPredicate isOpenHere, Consumer<Owners> onChange) {
        Owners before = null;
        Owners after = null;
        for (LogRecord record : next) {
            reached(record.offset());
            StateKey key = StateKey.parse(record.keyText()).orElse(null);
            if (key == null || !key.isOfSession()) continue;
            if (after == null || !after.clientId().equals(key.name())) {
                if (before != null && after != null) onChange.accept(store(before, shared.apply(after), isOpenHere));
                before = get(key.name());
                after = before;
            }
            after = applyAndCount(after, record.offset(), StateChange.of(key, record));
        }
        if (before != null && after != null) onChange.accept(store(before, shared.apply(after), isOpenHere));
    }

    private Owners applyAndCount(Owners before, long offset, StateChange change) {
        Owners after = records.apply(before, offset, change);
        count(after, 1);
        count(before, -1);
        return after;
    }

    private Owners store(Owners before, Owners after, LongPredicate isOpenHere) {
        if (after.all().isEmpty()) byClientId.remove(after.clientId());
        else byClientId.put(after.clientId(), after);
        String oldKey = indexKey(before);
        Owner current = after.current();
        boolean isOpen = current != null && current.isOnline() && isOpenHere.test(current.token());
        String newKey = isOpen ? null : indexKey(after);
        if (oldKey != null && !oldKey.equals(newKey)) index.remove(oldKey);
        if (newKey != null) index.put(newKey, true);
        return after;
    }

    public Owners get(String clientId) {
        Owners owners = byClientId.get(clientId);
        return owners == null ? new Owners(clientId.intern(), List.of()) : owners;
    }

    /** Reads the sessions one by one, by client id. */
    public Iterable<Owners> from(String clientId) {
        return () -> Stream.iterate(byClientId.ceilingKey(clientId), Objects::nonNull, byClientId::higherKey)
                .map(this::get)
                .iterator();
    }

    /** Returns up to {@code most} client ids for which the reaper has a task because time has passed or a node has died. */
    public List<String> due(Reaper reaper, long nowMillis, int most) {
        List<String> due = new ArrayList<>();
        String key = index.ceilingKey("");
        while (key != null && due.size() < most) {
            boolean isOnline = key.startsWith(BY_NODE);
            String prefix = key.substring(0, 1 + (isOnline ? 2 : 1) * DIGITS);
            if (!isOnline && number(key, 0) > nowMillis) break;
            if (isOnline && reaper.nodes().isAlive(node(key))) {
                key = index.ceilingKey(afterAll(prefix));
                continue;
            }
            String clientId = key.substring(prefix.length());
            if (reaper.review(get(clientId), nowMillis) != null) due.add(clientId);
            key = index.higherKey(key);
        }
        return due;
    }

    /** Returns a page of {@link MqttListedSession}. */
    public MqttShardPage list(String prefix, String after, long nowMillis) {
        MqttShardPage.Builder page = MqttShardPage.newBuilder();
        long pageBytes = 0;
        int keys = 0;
        for (Owners owners : from(after.compareTo(prefix) < 0 ? prefix : after + '\0')) {
            if (!owners.clientId().startsWith(prefix)) break;
            Owner owner = owners.current();
            if (owner != null && !owner.hasExpired(nowMillis)) {
                MqttShardEntry entry =
                        Pages.entry(owners.clientId(), listed(owner).toByteString());
                pageBytes += entry.getSerializedSize();
                page.addEntries(entry);
            }
            if (++keys == PAGE_KEYS_MAX || pageBytes >= PAGE_BYTES)
                return page.setScannedTo(owners.clientId()).build();
        }
        return page.build();
    }

    public MqttShardTotals.Builder totals() {
        MqttShardTotals.Builder totals = MqttShardTotals.newBuilder()
                .setSessions(sessions)
                .setConnected(connected)
                .setSubscriptions(subscriptions)
                .setSessionBytes(bytes())
                .setPersistentSessionBytes(persistentBytes());
        shared.forEach((filter, members) -> totals.putShared(
                filter,
                MqttStart.newBuilder()
                        .addAllOffsets(Offsets.stored(members.start))
                        .build()));
        return totals;
    }

    /** The sum of {@link Owners#weight}. */
    public long bytes() {
        return bytes.get();
    }

    /** The part of {@link #bytes} that belongs to sessions that outlive their connections. */
    public long persistentBytes() {
        return persistentBytes.get();
    }

    private void count(Owners owners, int sign) {
        long weight = sign * owners.weight();
        bytes.addAndGet(weight);
        Owner current = owners.current();
        if (current == null) return;
        if (current.isPersistent()) persistentBytes.addAndGet(weight);
        if (current.isPersistent() || current.isOnline()) sessions += sign;
        if (current.isOnline()) connected += sign;
        Checkpoint checkpoint = current.checkpoint();
        if (checkpoint == null) return;
        subscriptions += (long) sign * checkpoint.subscriptions();
        for (MqttStoredSubscription each : checkpoint.shared()) {
            Members members = shared.computeIfAbsent(each.getFilter(), first -> new Members());
            Offsets.of(each.getStartList())
                    .forEach((partition, offset) -> members.start.merge(partition, offset, EpochOffset::min));
            members.count += sign;
            if (members.count == 0) shared.remove(each.getFilter());
        }
    }

    /** Null if nothing will ever be due. A client id in the middle of a takeover is due at every sweep. */
    private static @Nullable String indexKey(Owners owners) {
        if (owners.all().isEmpty()) return null;
        Owner current = owners.current();
        if (current == null || owners.all().size() > 1) return BY_TIME + hex(0) + owners.clientId();
        MqttNode node = current.presence().getNode();
        if (current.isOnline()) return BY_NODE + hex(node.getId()) + hex(node.getEpoch()) + owners.clientId();
        return current.dueMillis() == Long.MAX_VALUE ? null : BY_TIME + hex(current.dueMillis()) + owners.clientId();
    }

    /** The lowest key above all that begin with the prefix. */
    private static String afterAll(String prefix) {
        int last = prefix.length() - 1;
        return prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
    }

    private static MqttNode node(String key) {
        return MqttNode.newBuilder()
                .setId((int) number(key, 0))
                .setEpoch(number(key, 1))
                .build();
    }

    private static String hex(long number) {
        return HexFormat.of().toHexDigits(number);
    }

    private static long number(String key, int position) {
        return HexFormat.fromHexDigitsToLong(key, 1 + position * DIGITS, 1 + (position + 1) * DIGITS);
    }

    private static MqttListedSession listed(Owner owner) {
        Checkpoint checkpoint = owner.checkpoint();
        MqttSession session = checkpoint == null ? MqttSession.getDefaultInstance() : checkpoint.session();
        MqttListedSession.Builder listed = MqttListedSession.newBuilder()
                .setToken(owner.token())
                .setPresence(owner.presence())
                .setSubscriptionCount(session.getSubscriptionsCount())
                .setInFlight(session.getInFlightCount());
        session.getSubscriptionsList().stream()
                .sorted(Comparator.comparing(MqttStoredSubscription::getFilter))
                .limit(LISTED_SUBSCRIPTIONS_MAX)
                .forEach(each -> listed.addSubscriptionsBuilder()
                        .setFilter(each.getFilter())
                        .setQos(each.getQos()));
        return listed.build();
    }
}
