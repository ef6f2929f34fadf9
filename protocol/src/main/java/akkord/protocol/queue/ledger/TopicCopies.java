package akkord.protocol.queue.ledger;

import akkord.protocol.batch.CopyProducer;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.SeenCopies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The copies that one plain topic has, and those that its partitions may be writing. The same claims give the same state. Not thread-safe. */
public final class TopicCopies {

    private static final int HALF_OF_ALL_SEQUENCES = 1 << 30;
    private static final long PARTITION_BYTES = 150;
    private static final long OPEN_COPY_BYTES = 250;

    /** Copies that were granted with consecutive sequences, and that a replica may have. */
    public record OpenWrite(int leaderEpoch, int firstSequence, List<CopyId> copies) {

        /** Counts the copies that a log with this last sequence has. No sequence is granted twice, so any other means none. */
        int countUpTo(int lastSequence) {
            int index = CopyProducer.advance(lastSequence, -firstSequence);
            return lastSequence >= 0 && index < copies.size() ? index + 1 : 0;
        }

        OpenWrite withoutFirst(int count) {
            return new OpenWrite(
                    leaderEpoch,
                    CopyProducer.advance(firstSequence, count),
                    List.copyOf(copies.subList(count, copies.size())));
        }
    }

    /** @param open oldest first; at most one for each leader epoch */
    public record PartitionEntry(long version, int leaderEpoch, int nextSequence, List<OpenWrite> open) {

        static final PartitionEntry NEW = new PartitionEntry(0, -1, 0, List.of());
    }

    public record Stored(List<SeenCopies.Stored> seen, Map<Integer, PartitionEntry> partitions) {

        public static final Stored EMPTY = new Stored(List.of(), Map.of());
    }

    /** Identifies a copy, whose repetitions differ in {@link CopyId#doneBelow}. */
    private record Key(String source, long number) {

        Key(CopyId copy) {
            this(copy.source(), copy.number());
        }
    }

    private final SeenCopies seen;
    private final Map<Integer, PartitionEntry> partitions = new HashMap<>();

    /** The partition of each copy in an open write. */
    private final Map<Key, Integer> claimedBy = new HashMap<>();

    public TopicCopies(Stored stored) {
        seen = SeenCopies.of(stored.seen);
        stored.partitions.forEach(this::put);
    }

    public Stored stored() {
        return new Stored(seen.stored(), Map.copyOf(partitions));
    }

    public SeenCopies seen() {
        return seen;
    }

    public long heapBytes() {
        return seen.heapBytes() + PARTITION_BYTES * partitions.size() + OPEN_COPY_BYTES * claimedBy.size();
    }

    /** Decides a claim. Only a granted or noted one changes the state. */
    public ClaimReply claim(Claim claim) {
        PartitionEntry before = partitions.getOrDefault(claim.partition(), PartitionEntry.NEW);
        if (!claim.comesFromLeader()) return note(before.open, claim.lastSequence());
        if (claim.version() != before.version || claim.leaderEpoch() < before.leaderEpoch)
            return new ClaimReply.Outdated(before.version);
        List<OpenWrite> open = settle(before.open, claim);

        Set<Key> inClaim = new HashSet<>();
        List<Integer> writers = new ArrayList<>();
        List<CopyId> granted = new ArrayList<>();
        for (CopyId copy : claim.copies()) {
            Key key = new Key(copy);
            int writer = seen.contains(copy) || !inClaim.add(key)
                    ? ClaimReply.REPEATED
                    : claimedBy.getOrDefault(key, claim.partition());
            writers.add(writer);
            if (writer == claim.partition()) granted.add(copy);
        }

        int first = unusedSequence(before, claim.lastSequence());
        if (!granted.isEmpty()) open.add(new OpenWrite(claim.leaderEpoch(), first, granted));
        put(
                claim.partition(),
                new PartitionEntry(
                        before.version + 1, claim.leaderEpoch(), CopyProducer.advance(first, granted.size()), open));
        return new ClaimReply.Granted(before.version + 1, first, writers);
    }

    /** Notes committed copies. Their writes stay open and the version stays, because the leader may be writing the rest. */
    private ClaimReply note(List<OpenWrite> writes, int committedSequence) {
        boolean hasChanged = false;
        for (OpenWrite write : writes)
            for (CopyId copy : write.copies.subList(0, write.countUpTo(committedSequence)))
                hasChanged |= seen.add(copy);
        return new ClaimReply.Noted(hasChanged);
    }

    /**
     * Notes the copies that the leader has committed, and returns the writes that stay open. An earlier leader's write stays open until a
     * later one is committed, because a replica that has it could still be elected.
     */
    private List<OpenWrite> settle(List<OpenWrite> writes, Claim report) {
        List<OpenWrite> open = new ArrayList<>();
        for (OpenWrite write : writes) {
            int written = write.countUpTo(report.lastSequence());
            write.copies.subList(0, written).forEach(seen::add);
            if (written > 0) open.clear();
            if (written < write.copies.size() && write.leaderEpoch < report.leaderEpoch())
                open.add(write.withoutFirst(written));
        }
        return open;
    }

    /** Returns a sequence after those of the ledger and of the log. The log is ahead if the journal was restored from an older copy. */
    private static int unusedSequence(PartitionEntry entry, int lastInLog) {
        boolean isLogAhead =
                lastInLog >= 0 && CopyProducer.advance(lastInLog, -entry.nextSequence) < HALF_OF_ALL_SEQUENCES;
        return isLogAhead ? CopyProducer.advance(lastInLog, 1) : entry.nextSequence;
    }

    private void put(int partition, PartitionEntry entry) {
        PartitionEntry before = partitions.put(partition, entry);
        if (before != null)
            for (OpenWrite write : before.open) write.copies.forEach(copy -> claimedBy.remove(new Key(copy)));
        for (OpenWrite write : entry.open) write.copies.forEach(copy -> claimedBy.put(new Key(copy), partition));
    }
}
