package akkord.protocol.services.fanout.core;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.client.TopicCalls.Bounds;
import akkord.protocol.services.fanout.core.Inbox.Registration;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import com.google.common.collect.Maps;
import com.google.common.math.IntMath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Hands the records of some partitions to inboxes: each matching record once, and in the order of its partition.
 *
 * <p>A partition's head is the offset up to which the node has read it. An inbox at the head gets records as they are appended. An
 * inbox that is full keeps the offset of the first record that it missed. Once it is empty it waits for a scan of the log, which also
 * serves all other inboxes that wait in the scanned range, until it is at the head again. When the node's memory limit is exceeded, the
 * inboxes that were polled least recently are emptied and moved back. The {@link Merger} orders records across partitions.
 *
 * <p>A head belongs to the log of one leader. Every position that enters or leaves names its leader epoch, and is translated into that log
 * before it is used, so no inbox skips the records that replace a lost tail.
 *
 * <p>After each call the shell takes {@link #takeReady}, {@link #takeScans} and {@link #takeLookup}. Not thread-safe.
 */
public final class Dispatcher {

    /** A read of the log, which only the leader of that epoch may serve. The shell answers with {@link #scanned}, {@link #skipDeleted} or {@link #scanFailed}. */
    public record Scan(String topic, TopicIdPartition partition, long from, int epoch, boolean isLane) {}

    /** Records wait this many checks for an open transaction, so that a short one keeps its place in the log's order. */
    private static final int TRANSACTION_CHECKS_MAX = 3;

    private static final int MATCH_BYTES = 32;

    /** A scan ends after about so many matches, because it holds the lock that subscribers poll under, and each match takes memory. */
    private static final int SCAN_MATCHES_MAX = 20_000;

    /** Each polled record raises a lowered {@link Inbox#bytesMax} by this much. */
    private static final int LIMIT_STEP_BYTES = 16;

    private static final class Partition {
        final String topic;
        final TopicIdPartition id;
        final EpochOffset floor;
        long head;
        LeaderEpochs epochs;
        private @Nullable EpochOffset lastHead;

        /** The highest head before a move. Inboxes and the index may have records up to there. */
        long formerHead;

        /** The inboxes that want records and are not at the head, by their offset. */
        final NavigableMap<Long, Set<Inbox>> waiting = new TreeMap<>();

        boolean isScanning;
        long scans;
        long sweptTo = Long.MAX_VALUE;

        /** For a transactional lane: an earlier head of the other lane, and how many checks have found this one below it. */
        long awaitedHead;

        int checksBehind;

        boolean isPassed() {
            return checksBehind >= TRANSACTION_CHECKS_MAX && head < awaitedHead;
        }

        Partition(String topic, TopicIdPartition id, EpochOffset floor, long head, LeaderEpochs epochs) {
            this.topic = topic;
            this.id = id;
            this.floor = floor;
            this.head = head;
            this.epochs = epochs;
        }

        /** Returns the same object until the head moves, so that many sessions' positions share it. */
        EpochOffset sharedHead() {
            if (lastHead == null || lastHead.offset() != head || lastHead.epoch() != epochs.current())
                lastHead = at(head);
            return lastHead;
        }

        EpochOffset at(long offset) {
            return new EpochOffset(offset, epochs.current());
        }
    }

    /** A partition has no leader in this epoch. @param checks how many checks have found it so */
    private record Outage(int epoch, int checks) {}

    private final FilterSyntax syntax;
    private final BiFunction<String, LogRecord, @Nullable String> naming;
    private final HeldBytes held;
    private final Ordering ordering;
    private final Merger merger;
    private final EndLookups lookups = new EndLookups();
    private final FilterTrie<Registration> filters;
    private final Map<TopicIdPartition, Partition> partitions = new HashMap<>();
    private final Set<Inbox> inboxes = new HashSet<>();
    private final Map<TopicIdPartition, Outage> outages = new HashMap<>(0);
    private int outageChecksMax = Integer.MAX_VALUE;

    /** The topics that are read in two {@link PartitionLanes}. */
    private final Set<String> splitTopics = new HashSet<>(0);

    /** The inboxes that hold records, the least recently polled first. */
    private final Set<Inbox> holding = new LinkedHashSet<>();

    private final Set<Partition> scansDue = new LinkedHashSet<>();
    private List<Runnable> ready = new ArrayList<>();
    private @Nullable NameIndex index;
    private long fallbacks;

    /** The last result of {@link #sharedHeads}. */
    private Map<TopicIdPartition, EpochOffset> lastHeads = Map.of();

    /** A head or an offset has moved, so a record that waits for a predecessor may be due. */
    private boolean hasMoved;

    /** @param naming gives a record's name from its topic's name and the record; null hides the record from all subscribers */
    public Dispatcher(
            FilterSyntax syntax,
            BiFunction<String, LogRecord, @Nullable String> naming,
            Ordering ordering,
            HeldBytes held) {
        this.syntax = syntax;
        this.naming = naming;
        this.ordering = ordering;
        this.held = held;
        merger = new Merger(
                held,
                ordering,
                id -> {
                    Partition partition = partitions.get(id);
                    return partition == null ? null : partition.head;
                },
                this::epochs,
                id -> Objects.requireNonNull(partitions.get(id)).isPassed(),
                this::isOffline);
        filters = new FilterTrie<>(syntax);
    }

    /** Lets inboxes that are behind skip the records that cannot match. Call it before the first partition is added. */
    public void useIndex(NameIndex names) {
        index = names;
    }

    public long indexBytes() {
        return index == null ? 0 : index.bytes();
    }

    /** @param floor where an inbox starts that is older than the partition, or whose position does not name it */
    public void addPartition(String topic, TopicIdPartition id, EpochOffset floor, long head, LeaderEpochs epochs) {
        endOutage(id, epochs);
        Partition known = partitions.get(id);
        if (known == null && isSplit(topic)) {
            addLane(topic, PartitionLanes.other(PartitionLanes.partition(id)), floor, head, epochs);
            add(topic, PartitionLanes.partition(id), floor, head, epochs);
        } else if (known == null) add(topic, id, floor, head, epochs);
        else if (isSplit(topic)) moveHead(known, head, epochs);
    }

    /** The partition has a new leader, whose records are appended from {@code head} on. */
    public void changeLeader(TopicIdPartition id, long head, LeaderEpochs epochs) {
        endOutage(id, epochs);
        Partition partition = partitions.get(id);
        if (partition != null) moveHead(partition, head, epochs);
    }

    /** The partition has no leader in this epoch. Unless it was added, new inboxes begin with the next leader's records. */
    public void awaitLeader(TopicIdPartition id, int epoch) {
        outages.put(id, new Outage(epoch, 0));
        merger.leaderChanged(id);
    }

    private void endOutage(TopicIdPartition lane, LeaderEpochs epochs) {
        merger.leaderChanged(lane);
        outages.computeIfPresent(
                PartitionLanes.partition(lane), (same, outage) -> epochs.isBefore(outage.epoch) ? outage : null);
    }

    private boolean isOffline(TopicIdPartition lane) {
        Outage outage = outages.isEmpty() ? null : outages.get(PartitionLanes.partition(lane));
        return outage != null && outage.checks >= outageChecksMax;
    }

    /** Reads the topic in two {@link PartitionLanes} from now on. The shell then adds each lane as a partition, and appends only its records. */
    public void split(String topic) {
        if (!splitTopics.add(topic)) return;
        List.copyOf(holding).forEach(this::moveBack);
        for (Partition partition : List.copyOf(partitions.values()))
            if (partition.topic.equals(topic))
                addLane(topic, PartitionLanes.other(partition.id), partition.floor, partition.head, partition.epochs);
    }

    public boolean isSplit(String topic) {
        return splitTopics.contains(topic);
    }

    private void addLane(String topic, TopicIdPartition lane, EpochOffset floor, long head, LeaderEpochs epochs) {
        TopicIdPartition plain = PartitionLanes.other(lane);

        for (Inbox inbox : inboxes)
            if (inbox.offset(lane) == null)
                inbox.setUnchecked(lane, Objects.requireNonNullElse(nextOffset(inbox, plain), floor));
        add(topic, lane, floor, head, epochs);
    }

    private void add(String topic, TopicIdPartition id, EpochOffset floor, long head, LeaderEpochs epochs) {
        Partition partition = new Partition(topic, id, floor, head, epochs);
        partitions.put(id, partition);
        hasMoved = true;
        for (Inbox inbox : inboxes)
            place(inbox, partition, inbox.offset(id) == null ? floor : Objects.requireNonNull(nextOffset(inbox, id)));
    }

    /** Continues with another leader, or with a lane's own reader. The inboxes stay where they are, unless the log has lost those records. */
    private void moveHead(Partition partition, long head, LeaderEpochs epochs) {
        EpochOffset former = partition.at(partition.head);
        long read = Math.max(partition.formerHead, partition.head);
        partition.formerHead = Math.min(read, epochs.endOf(former.epoch()));
        if (partition.formerHead < read || epochs.isBefore(former.epoch())) forgetRecords(partition);
        partition.head = head;
        partition.epochs = epochs;
        hasMoved = true;
        for (Inbox inbox : inboxes) {
            Long own = inbox.offset(partition.id);
            place(
                    inbox,
                    partition,
                    own == null
                            ? former
                            : new EpochOffset(own, inbox.uncheckedEpochs.getOrDefault(partition.id, former.epoch())));
        }
    }

    private void forgetRecords(Partition partition) {
        lookups.forgetHeads();
        if (index != null) index.remove(partition.id);
        List.copyOf(holding).forEach(this::moveBack);
    }

    /** Ignores the records that the inbox holds. Null if neither the inbox nor the dispatcher has the partition. */
    private @Nullable EpochOffset nextOffset(Inbox inbox, TopicIdPartition id) {
        Long own = inbox.offset(id);
        Integer unchecked = inbox.uncheckedEpochs.get(id);
        if (own != null && unchecked != null) return new EpochOffset(own, unchecked);
        Partition partition = partitions.get(id);
        return partition == null ? null : partition.at(own == null ? partition.head : own);
    }

    public void removeTopic(TopicId topic) {
        outages.keySet().removeIf(id -> id.topic().equals(topic));
        hasMoved = true;
        for (Partition partition : List.copyOf(partitions.values())) {
            if (!partition.id.topic().equals(topic)) continue;
            partitions.remove(partition.id);
            scansDue.remove(partition);
            if (index != null) index.remove(partition.id);
            for (Inbox inbox : inboxes) inbox.clearOffset(partition.id);
        }
    }

    /** A new inbox at the heads. */
    public Inbox open(Runnable onReady) {
        Inbox inbox = new Inbox(onReady);
        inboxes.add(inbox);
        if (!outages.isEmpty()) unknownHeads().forEach(inbox::setUnchecked);
        return inbox;
    }

    /** A new inbox at an earlier {@link #position}, which may be from another node and ahead of this node's heads. First {@link #split} the topics whose lanes it names. */
    public Inbox resume(Map<TopicIdPartition, EpochOffset> position, Iterable<String> all, Runnable onReady) {
        Inbox inbox = new Inbox(onReady);
        inboxes.add(inbox);
        for (String filter : all) addFilter(inbox, filter);
        position.forEach((id, offset) -> {
            if (!partitions.containsKey(id)) inbox.setUnchecked(id, offset);
        });
        for (Partition partition : partitions.values())
            place(inbox, partition, PartitionLanes.offset(position, partition.id, partition.floor));
        return inbox;
    }

    /** Moves the inbox back in both lanes of a partition, unless it has not come that far. */
    public void rewind(Inbox inbox, TopicIdPartition id, EpochOffset to) {
        if (!inboxes.contains(inbox)) return;
        moveBack(inbox);
        for (TopicIdPartition lane : List.of(id, PartitionLanes.other(id))) {
            EpochOffset own = nextOffset(inbox, lane);
            Partition partition = partitions.get(lane);
            if (own == null) continue;
            if (partition == null) inbox.setUnchecked(lane, own.min(to));
            else place(inbox, partition, own.min(to));
        }
    }

    public void close(Inbox inbox) {
        if (!inboxes.remove(inbox)) return;
        for (Registration each : inbox.registrations.values()) filters.remove(each.filter(), each);
        inbox.registrations = Map.of();
        holding.remove(inbox);
        merger.takeAll(inbox, this::release);
        if (inbox.offsets != null)
            for (TopicIdPartition id : inbox.offsets.keySet()) {
                Partition partition = partitions.get(id);
                if (partition != null) stopWaiting(inbox, partition);
            }
        inbox.offsets = null;
        inbox.reportOffsets();
    }

    /** Reports roughly in how many partitions the inbox is behind. The listener must not call the dispatcher. */
    public void watchOffsets(Inbox inbox, IntConsumer listener) {
        inbox.onOffsets = listener;
        inbox.reportOffsets();
    }

    /** In a partition in which the inbox is behind, the filter also matches the older records that it has yet to read. */
    public void addFilter(Inbox inbox, String filter) {
        if (!inboxes.contains(inbox) || inbox.registrations.containsKey(filter)) return;
        Registration registration = new Registration(inbox, List.of(filter));
        inbox.registrations = SmallMaps.with(inbox.registrations, filter, registration);
        filters.add(filter, registration);
    }

    public void removeFilter(Inbox inbox, String filter) {
        Registration registration = inbox.registrations.get(filter);
        inbox.registrations = SmallMaps.without(inbox.registrations, filter);
        if (registration != null) filters.remove(filter, registration);
    }

    /** The next record, or null; the inbox is then reported as ready when it has one. */
    public @Nullable Match poll(Inbox inbox) {
        Match match = merger.take(inbox);
        if (match != null) {
            inbox.setBlocked(match.record().partition(), false);
            release(match);
            holding.remove(inbox);
            if (!inbox.isEmpty()) holding.add(inbox);
            if (inbox.bytesMax < Integer.MAX_VALUE) raiseLimit(inbox);
        }
        inbox.isIdle = match == null;
        if (match == null && inbox.offsets != null)
            for (Map.Entry<TopicIdPartition, Long> own : new HashMap<>(inbox.offsets).entrySet()) {
                Partition partition = partitions.get(own.getKey());
                if (partition != null) place(inbox, partition, own.getValue());
            }
        return match;
    }

    /** Drops the records that are due. The inbox is reported as ready when it has further ones. */
    public void skipDue(Inbox inbox) {
        Match match = poll(inbox);
        while (match != null) match = poll(inbox);
    }

    private static void raiseLimit(Inbox inbox) {
        boolean hasCaughtUp = inbox.isEmpty() && inbox.offsets == null;
        inbox.bytesMax = hasCaughtUp ? Integer.MAX_VALUE : IntMath.saturatedAdd(inbox.bytesMax, LIMIT_STEP_BYTES);
        if (hasCaughtUp) inbox.dropped = Map.of();
    }

    /** As {@link #poll}, but the inbox becomes idle with its last record, so that its next poll needs no lock ({@link Inbox#isDrained}). */
    public @Nullable Match pollAndRest(Inbox inbox) {
        Match match = poll(inbox);
        if (inbox.isEmpty() && inbox.offsets == null) {
            inbox.isIdle = true;
            inbox.isDrained = true;
        }
        return match;
    }

    /** For each partition, the offset below which the inbox has polled all its records. */
    public Map<TopicIdPartition, EpochOffset> position(Inbox inbox) {
        if (splitTopics.isEmpty() && inbox.offsets == null && inbox.isEmpty()) return sharedHeads();
        Map<TopicIdPartition, EpochOffset> position = headsOfLanes();
        if (inbox.offsets != null)
            for (TopicIdPartition id : inbox.offsets.keySet())
                position.compute(id, (same, head) -> nextOffset(inbox, id));
        if (inbox.matches != null) for (Match match : inbox.matches) lower(position, match.record());
        if (inbox.backlogs != null) for (Backlog backlog : inbox.backlogs.values()) lower(position, backlog.first());
        return splitTopics.isEmpty() && inbox.offsets == null ? position : PartitionLanes.shortened(position);
    }

    private static void lower(Map<TopicIdPartition, EpochOffset> position, SharedRecord held) {
        EpochOffset next = position.get(held.partition());
        if (next != null && held.offset() < next.offset())
            position.put(held.partition(), new EpochOffset(held.offset(), next.epoch()));
    }

    /** Returns the part of the goal below which the inbox has yet to poll records. Lost records do not count. */
    public Map<TopicIdPartition, EpochOffset> unreached(Inbox inbox, Map<TopicIdPartition, EpochOffset> goal) {
        Map<TopicIdPartition, EpochOffset> position = position(inbox);
        if (inbox.offsets == null && position.equals(goal)) return Map.of();
        Map<TopicIdPartition, EpochOffset> left = new HashMap<>(goal);
        left.keySet()
                .removeIf(lane ->
                        hasReached(position, goal, lane) && hasReached(position, goal, PartitionLanes.other(lane)));
        return left;
    }

    private boolean hasReached(
            Map<TopicIdPartition, EpochOffset> position,
            Map<TopicIdPartition, EpochOffset> goal,
            TopicIdPartition lane) {
        return PartitionLanes.offset(position, lane)
                .hasReached(epochs(lane).translate(PartitionLanes.offset(goal, lane)));
    }

    /** Whether the log has lost the record of this offset and epoch, as far as the node knows. */
    public boolean isLost(TopicIdPartition lane, long offset, int epoch) {
        return offset >= epochs(lane).endOf(epoch);
    }

    private LeaderEpochs epochs(TopicIdPartition lane) {
        Partition partition = partitions.get(PartitionLanes.partition(lane));
        return partition == null ? LeaderEpochs.FIRST : partition.epochs;
    }

    public Map<TopicIdPartition, EpochOffset> heads() {
        if (splitTopics.isEmpty() && outages.isEmpty()) return sharedHeads();
        Map<TopicIdPartition, EpochOffset> heads = headsOfLanes();
        if (!outages.isEmpty()) heads.putAll(unknownHeads());
        return PartitionLanes.shortened(heads);
    }

    private Map<TopicIdPartition, EpochOffset> unknownHeads() {
        return Maps.transformValues(
                Maps.filterKeys(outages, id -> !partitions.containsKey(id)), outage -> EpochOffset.endOf(outage.epoch));
    }

    /** Returns the same unmodifiable map until a head moves. */
    private Map<TopicIdPartition, EpochOffset> sharedHeads() {
        boolean isCurrent = lastHeads.size() == partitions.size();
        for (Partition partition : partitions.values()) {
            EpochOffset last = lastHeads.get(partition.id);
            isCurrent &= last != null && last.offset() == partition.head && last.epoch() == partition.epochs.current();
        }
        if (!isCurrent) lastHeads = Collections.unmodifiableMap(headsOfLanes());
        return lastHeads;
    }

    private Map<TopicIdPartition, EpochOffset> headsOfLanes() {
        Map<TopicIdPartition, EpochOffset> heads = new HashMap<>();
        partitions.forEach((id, partition) -> heads.put(id, partition.sharedHead()));
        return heads;
    }

    /** The records from the partition's head to below {@code next}, which becomes the head. */
    public void append(TopicIdPartition id, List<LogRecord> records, long next) {
        Partition partition = partitions.get(id);
        if (partition == null) return;
        makeRoom();
        long from = partition.head;
        partition.head = next;
        hasMoved = true;
        if (next < from) truncate(partition);
        long unnamedFrom = from;
        if (index != null || !filters.isEmpty())
            for (LogRecord record : records) {
                String name = naming.apply(partition.topic, record);
                if (name == null) continue;
                if (index != null) index.add(id, unnamedFrom, record.offset(), name, true);
                unnamedFrom = record.offset() + 1;
                Offer offer = new Offer(partition.topic, id, name, record);
                filters.match(name, registration -> {
                    Inbox inbox = registration.inbox();
                    if (inbox.offset(id) == null && !deliver(offer, registration)) inbox.setOffset(id, record.offset());
                });
            }
        if (index != null && unnamedFrom < next) index.add(id, unnamedFrom, next - 1, null, true);
        if (from <= next) serve(partition, from, records, next);
    }

    /** A leader that tells no epochs has lost its tail, and new records will have the offsets from the head on. */
    private void truncate(Partition partition) {
        forgetRecords(partition);
        for (Inbox inbox : inboxes) {
            Long offset = inbox.offset(partition.id);
            if (offset != null) place(inbox, partition, Math.min(offset, partition.head));
        }
    }

    public void scanned(Scan scan, List<LogRecord> records, long next) {
        Partition partition = endScan(scan);
        if (partition == null
                || scan.epoch() != partition.epochs.current()
                || scan.isLane() != isSplit(partition.topic)) return;
        if (index != null) indexScanned(index, partition, scan.from(), records, Math.min(next, partition.head));
        makeRoom();
        serve(partition, scan.from(), records, Math.max(scan.from(), Math.min(next, partition.head)));
    }

    /** The scan began below the log's start. Moves the inboxes that wait there, and returns their number. */
    public int skipDeleted(Scan scan, long logStart) {
        Partition partition = endScan(scan);
        if (partition == null) return 0;
        List<Inbox> overtaken = takeWaiting(partition.waiting.headMap(logStart, false));
        for (Inbox inbox : overtaken) place(inbox, partition, logStart);
        return overtaken.size();
    }

    /** The scan is due again. */
    public void scanFailed(Scan scan) {
        endScan(scan);
    }

    /** At most one scan is open for each partition. */
    public List<Scan> takeScans(int most) {
        if (scansDue.isEmpty()) return List.of();
        List<Scan> scans = new ArrayList<>();
        for (var due = scansDue.iterator(); due.hasNext() && scans.size() < most; ) {
            Partition partition = due.next();
            due.remove();
            NavigableMap<Long, Set<Inbox>> behind = partition.waiting.headMap(partition.head, false);
            if (partition.isScanning || behind.isEmpty()) continue;
            partition.isScanning = true;
            scans.add(new Scan(
                    partition.topic,
                    partition.id,
                    scanStart(partition, behind),
                    partition.epochs.current(),
                    isSplit(partition.topic)));
        }
        return scans;
    }

    /** Whether the shell must call {@link Ordering#findEnds} now. It retries until it can call {@link #lookedUp}. */
    public boolean takeLookup() {
        if (!lookups.isDue()) return false;
        lookups.begin(sharedHeads());
        return true;
    }

    public void lookedUp(Ordering.Ends ends) {
        lookups.complete(ends);
        hasMoved = true;
    }

    /** The callbacks of the inboxes that had no record and now have one. */
    public List<Runnable> takeReady() {
        if (hasMoved) merger.findDue(this::wake);
        hasMoved = false;
        if (ready.isEmpty()) return List.of();
        List<Runnable> taken = ready;
        ready = new ArrayList<>();
        return taken;
    }

    /** Call at a fixed interval. A predecessor that cannot be read for this many calls is overdue. */
    public void checkWaits(int checksMax) {
        for (Partition lane : partitions.values()) {
            if (!PartitionLanes.isTransactional(lane.id)) continue;
            lane.checksBehind = lane.head < lane.awaitedHead ? lane.checksBehind + 1 : 0;
            if (lane.checksBehind == 0)
                lane.awaitedHead = Objects.requireNonNull(partitions.get(PartitionLanes.other(lane.id))).head;
        }
        outageChecksMax = checksMax;
        outages.replaceAll((id, outage) -> new Outage(outage.epoch, Math.min(checksMax, outage.checks + 1)));
        merger.check(checksMax);
        hasMoved = true;
    }

    /** The overdue predecessors that may not exist. The shell asks their leaders, and calls {@link #endFound}. */
    public List<Predecessor> unconfirmed() {
        return merger.unconfirmed().stream()
                .filter(each -> !outages.containsKey(PartitionLanes.partition(each.partition())))
                .toList();
    }

    /** @param log must include every acknowledged record */
    public void endFound(Predecessor asked, Bounds log) {
        Partition lane = partitions.get(asked.partition());
        if (lane == null || lane.epochs.current() != log.epochs().current()) return;
        boolean isPlainLane = isSplit(lane.topic) && !PartitionLanes.isTransactional(lane.id);
        merger.endFound(asked, isPlainLane ? log.highWatermark() : log.end());
        hasMoved = true;
    }

    /** Whether the inbox's next record of this partition waits for a partition that stays unreadable. */
    public boolean isBlocked(Inbox inbox, TopicIdPartition lane) {
        return inbox.blocked.contains(lane) || inbox.blocked.contains(PartitionLanes.other(lane));
    }

    public int inboxes() {
        return inboxes.size();
    }

    /** How often an inbox was full or was emptied. */
    public long fallbacks() {
        return fallbacks;
    }

    /**
     * Every other scan starts at the lowest offset, so that returning subscribers catch up with each other and then share their scans.
     * The others sweep downwards over all waiting offsets, so that a long backlog delays no subscriber that is near the head.
     */
    private static long scanStart(Partition partition, NavigableMap<Long, Set<Inbox>> behind) {
        if (partition.scans++ % 2 == 0) return behind.firstKey();
        partition.sweptTo = Objects.requireNonNullElse(behind.lowerKey(partition.sweptTo), behind.lastKey());
        return partition.sweptTo;
    }

    /** The next subscriber that returns from before this node's start can then skip these records. */
    private void indexScanned(NameIndex names, Partition partition, long from, List<LogRecord> records, long next) {
        long unnamedFrom = from;
        for (LogRecord record : records) {
            if (record.offset() < from || record.offset() >= partition.head) continue;
            names.add(partition.id, unnamedFrom, record.offset(), naming.apply(partition.topic, record), false);
            unnamedFrom = record.offset() + 1;
        }
        if (records.isEmpty() && from < next) names.add(partition.id, from, next - 1, null, false);
    }

    private @Nullable Partition endScan(Scan scan) {
        Partition partition = partitions.get(scan.partition());
        if (partition == null) return null;
        partition.isScanning = false;
        hasMoved = true;
        scansDue.add(partition);
        return partition;
    }

    /** Hands a range of the log to the inboxes that wait inside it. With many matches it stops early, and they wait for the next scan. */
    private void serve(Partition partition, long from, List<LogRecord> records, long next) {
        if (partition.waiting.isEmpty()) return;
        List<Inbox> served = takeWaiting(partition.waiting.subMap(from, true, next, true));
        FilterTrie<Registration> theirs = new FilterTrie<>(syntax);
        for (Inbox inbox : served)
            for (Registration each : inbox.registrations.values()) theirs.add(each.filter(), each);
        Map<Inbox, Long> fullAt = new LinkedHashMap<>();
        long end = next;
        int[] matches = {0};
        if (!theirs.isEmpty())
            for (LogRecord record : records) {
                if (record.offset() >= next) break;
                if (matches[0] >= SCAN_MATCHES_MAX && record.offset() > from) {
                    end = record.offset();
                    break;
                }
                String name = naming.apply(partition.topic, record);
                if (name == null) continue;
                Offer offer = new Offer(partition.topic, partition.id, name, record);
                theirs.match(name, registration -> {
                    Inbox inbox = registration.inbox();
                    matches[0]++;
                    boolean isDue = record.offset() >= Objects.requireNonNull(inbox.offset(partition.id))
                            && !fullAt.containsKey(inbox);
                    if (isDue && !deliver(offer, registration)) fullAt.put(inbox, record.offset());
                });
            }
        for (Inbox inbox : served) {
            long reached = Math.max(end, Objects.requireNonNull(inbox.offset(partition.id)));
            place(inbox, partition, fullAt.getOrDefault(inbox, reached));
        }
    }

    /** Translates a position into the partition's log. One of a later epoch waits until the node reads from that epoch's leader. */
    private void place(Inbox inbox, Partition partition, EpochOffset wanted) {
        if (partition.epochs.isBefore(wanted.epoch())) {
            stopWaiting(inbox, partition);
            inbox.setUnchecked(partition.id, wanted);
        } else {
            inbox.checked(partition.id);
            place(inbox, partition, partition.epochs.translate(wanted).offset());
        }
    }

    /** Sets the inbox's next offset. If that is not the head, an idle inbox waits for its records. */
    private void place(Inbox inbox, Partition partition, long wanted) {
        if (inbox.uncheckedEpochs.containsKey(partition.id)) return;
        stopWaiting(inbox, partition);
        long offset = index == null || wanted == partition.head
                ? wanted
                : index.firstPossible(partition.id, wanted, partition.head, inbox.registrations.keySet());
        hasMoved |= offset != wanted;
        if (offset == partition.head) {
            inbox.clearOffset(partition.id);
            if (inbox.backlog(partition.id) == null) inbox.setBlocked(partition.id, false);
            return;
        }
        inbox.setOffset(partition.id, offset);
        if (!inbox.isIdle || inbox.backlog(partition.id) != null) return;
        partition
                .waiting
                .computeIfAbsent(offset, first -> new LinkedHashSet<>())
                .add(inbox);
        scansDue.add(partition);
    }

    private static void stopWaiting(Inbox inbox, Partition partition) {
        Long offset = inbox.offset(partition.id);
        Set<Inbox> there = offset == null ? null : partition.waiting.get(offset);
        if (there != null && there.remove(inbox) && there.isEmpty()) partition.waiting.remove(offset);
    }

    private static List<Inbox> takeWaiting(Map<Long, Set<Inbox>> range) {
        List<Inbox> taken = new ArrayList<>();
        range.values().forEach(taken::addAll);
        range.clear();
        return taken;
    }

    private void makeRoom() {
        while (held.isExceeded() && !holding.isEmpty()) {
            Inbox inbox = holding.iterator().next();
            if (inbox.backlogs != null) {
                merger.noteDropped(inbox);
                inbox.bytesMax = bytesMax(inbox) / 2;
            }
            moveBack(inbox);
            fallbacks++;
        }
    }

    private int bytesMax(Inbox inbox) {
        return (int) Math.min(inbox.bytesMax, held.inboxBytesMax());
    }

    /** Empties the inbox, which then reads its records from the log again. */
    private void moveBack(Inbox inbox) {
        Map<TopicIdPartition, Long> first = new HashMap<>();
        holding.remove(inbox);
        merger.takeAll(inbox, match -> {
            release(match);
            first.putIfAbsent(match.record().partition(), match.record().offset());
        });
        first.forEach((id, offset) -> {
            Partition partition = partitions.get(id);
            if (partition != null) place(inbox, partition, offset);
        });
    }

    private void release(Match match) {
        held.add(-MATCH_BYTES - (--match.record().holders == 0 ? match.record().weight() : 0));
    }

    /** False if the inbox is full. An empty inbox takes a record of any size. Other partitions' backlogs do not count: they may wait for it. */
    private boolean deliver(Offer offer, Registration registration) {
        Inbox inbox = registration.inbox();
        if (inbox.matches != null && offer.isIn(inbox.matches.getLast())) {
            inbox.addToLastMatch(registration.filter());
            return true;
        }
        Backlog backlog = inbox.backlog(offer.partition);
        long bytes = inbox.bytes + (backlog == null ? 0 : backlog.bytes);
        if (bytes > 0 && (bytes >= bytesMax(inbox) || inbox.blocked.contains(offer.partition))) {
            fallbacks++;
            return false;
        }
        SharedRecord shared = offer.share(ordering, lookups, isSplit(offer.topic));
        if (inbox.isEmpty()) holding.add(inbox);
        inbox.addMatch(new Match(shared, registration.filters()));
        if (shared.holders == 0) offer.isInOrder = splitTopics.isEmpty() && merger.followsPredecessors(shared);
        inbox.needsMerge |= !offer.isInOrder || inbox.offsets != null;
        held.add(MATCH_BYTES + (shared.holders++ == 0 ? shared.weight() : 0));
        wake(inbox);
        return true;
    }

    private void wake(Inbox inbox) {
        if (!inbox.isIdle) return;
        ready.add(inbox.onReady);
        inbox.isDrained = false;
        inbox.isIdle = false;
    }
}
