package akkord.actors.simulation;

import akkord.actors.partition.core.ReplicaState;
import akkord.persistence.log.producers.ProducerVerdict;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.PartitionView.Role;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What nobody in the simulated world can see: which record was committed at each offset, and what the controller has
 * decided for good. The promises of replication are checked against it.
 */
final class Truth {

    private static final long EPOCHS_MAX = 100_000;

    private final Simulation simulation;

    /** By offset; committed once any leader's high watermark has passed it. */
    private final List<SimulatedLog.Entry> committed = new ArrayList<>();

    /** The committed record that holds it, the last one if the producer has begun anew and sent it again. */
    private final Map<Long, SimulatedLog.Entry> committedByValue = new HashMap<>();

    /** A replica that is new since may know nothing of who wrote what was here. */
    private long deletedBelow;

    /** For that reason. */
    private final Set<Long> committedTwice = new HashSet<>();

    /** By producer and its epoch. */
    private final Map<Long, Integer> lastSequences = new HashMap<>();

    private final Map<Long, Long> chainByOffsetAndEpoch = new HashMap<>();
    private final Map<Integer, Integer> leaderByEpoch = new HashMap<>();
    private final Map<Integer, ReplicaState> lastStates = new HashMap<>();
    private final Set<Long> acknowledged = new HashSet<>();
    private MetadataImage recorded = MetadataImage.EMPTY;

    Truth(Simulation simulation) {
        this.simulation = simulation;
    }

    private boolean recordsMayBeLost() {
        return simulation.scenario.unclean();
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    void restarted(SimulatedNode node) {
        lastStates.remove(node.id);
    }

    /** Promise 4: the same offset and epoch means the same record and the same before it. */
    void appended(SimulatedNode node, SimulatedLog.Entry entry) {
        Long known = chainByOffsetAndEpoch.putIfAbsent(entry.offset() * EPOCHS_MAX + entry.epoch(), entry.chain());
        if (known != null && known != entry.chain())
            throw new Violation("node " + node.id + " holds another record than others at offset " + entry.offset()
                    + " of epoch " + entry.epoch());
    }

    /** A client concludes it from an acknowledgement of what it has sent later. */
    void takenForWritten(long value) {
        if (!recordsMayBeLost() && !committedByValue.containsKey(value))
            throw new Violation("value " + value + " is not committed, though one that was sent later is acknowledged");
    }

    /** Promise 2: what a follower takes comes from its leader of now. */
    void accepted(SimulatedNode node, FetchPosition position) {
        ReplicaState state = node.core().state();
        if (position.leaderEpoch() != state.leaderEpoch() || position.leader() != state.leader())
            throw new Violation("node " + node.id + " takes records of another leader epoch, " + position + ", in "
                    + state.leaderEpoch());
    }

    /** After each event of a replica. */
    void stepped(SimulatedNode node) {
        ReplicaState state = node.core().state();
        ReplicaState before = lastStates.put(node.id, state);
        if (state.role() == Role.OFFLINE) return;
        if (before != null) checkProgress(node, before, state);
        if (state.highWatermark() > state.logEndOffset())
            throw new Violation("node " + node.id + " has its high watermark behind its log: " + state);
        if (state.leads()) checkLeader(node, state);
        if (!recordsMayBeLost()) commit(node, state);
    }

    /** Promises 2 and 3. */
    private void checkProgress(SimulatedNode node, ReplicaState before, ReplicaState state) {
        boolean back = state.leaderEpoch() < before.leaderEpoch() || state.partitionEpoch() < before.partitionEpoch();
        if (back) throw new Violation("node " + node.id + " goes back to an older decision: " + state);
        if (state.highWatermark() < before.highWatermark() && !recordsMayBeLost())
            throw new Violation("the high watermark of node " + node.id + " goes back from " + before.highWatermark()
                    + " to " + state.highWatermark());
    }

    /** Promise 2. */
    private void checkLeader(SimulatedNode node, ReplicaState state) {
        Integer other = leaderByEpoch.putIfAbsent(state.leaderEpoch(), node.id);
        if (other != null && other != node.id)
            throw new Violation("nodes " + other + " and " + node.id + " lead in epoch " + state.leaderEpoch());
    }

    /** Promises 1 and 3: what consumers may read on this node is what was committed, and nothing else ever. */
    private void commit(SimulatedNode node, ReplicaState state) {
        SimulatedLog log = node.log;
        for (long offset = Math.max(log.comparedOffset, log.start()); offset < state.highWatermark(); offset++) {
            SimulatedLog.Entry entry = log.at(offset);
            if (offset < committed.size()) requireCommitted(node, offset, entry.chain());
            else if (state.leads()) commitFirst(node, entry);
            else throw new Violation("node " + node.id + " follows and has committed offset " + offset + " first");
            log.comparedOffset = offset + 1;
        }
    }

    /** The other half of promise 6: what a producer repeats is not written again. */
    private void commitFirst(SimulatedNode node, SimulatedLog.Entry entry) {
        committed.add(entry);
        SimulatedLog.Entry before = committedByValue.put(entry.value(), entry);
        if (before != null && before.offset() >= deletedBelow && before.isSameWrite(entry))
            throw new Violation("node " + node.id + " has committed value " + entry.value() + " at offset "
                    + entry.offset() + " though it stands at offset " + before.offset());
        if (before != null) committedTwice.add(entry.value());
        commitInOrder(node, entry.batch());
    }

    /** The last part of promise 6: nothing of a producer comes before what it has sent before. */
    private void commitInOrder(SimulatedNode node, ByteBuffer batch) {
        long producerId = RecordBatch.producerId(batch, 0);
        if (producerId < 0 || RecordBatch.isControl(batch, 0)) return;
        int sequence = RecordBatch.baseSequence(batch, 0);
        Integer before = lastSequences.put(producerId * EPOCHS_MAX + RecordBatch.producerEpoch(batch, 0), sequence);
        if (sequence > (before == null ? 0 : before + 1))
            throw new Violation("node " + node.id + " has committed sequence " + sequence + " of producer " + producerId
                    + " behind " + (before == null ? "none" : before));
    }

    void deleted(long below) {
        deletedBelow = Math.max(deletedBelow, below);
    }

    /** A compacted replica that has all committed offsets must read like the log that was never compacted. */
    void checkLatestValues(SimulatedNode node) {
        if (recordsMayBeLost() || node.log.comparedOffset < committed.size()) return;
        KeyedBatches.Table expected = KeyedBatches.table(committed);
        KeyedBatches.Table found = KeyedBatches.table(node.log.read(node.log.start(), committed.size()));
        if (!found.equals(expected))
            throw new Violation("node " + node.id + " has " + found + " where " + expected + " is committed");
    }

    /** A replica's log goes because it is damaged: everything that was committed must be whole on others. */
    void thrownAway(SimulatedNode node) {
        if (recordsMayBeLost()) return;
        for (long offset = deletedBelow; offset < committed.size(); offset++) {
            long at = offset;
            long chain = committed.get((int) offset).chain();
            if (simulation.nodes().stream().noneMatch(other -> other != node && other.log.holds(at, chain)))
                throw new Violation(
                        "node " + node.id + " throws its log away, and nobody else has the record at offset " + offset);
        }
    }

    private void requireCommitted(SimulatedNode node, long offset, long chain) {
        if (committed.get((int) offset).chain() != chain)
            throw new Violation("node " + node.id + " holds another record at offset " + offset
                    + " than the one that was committed there");
    }

    /** The controller has written a decision. Promise 5 and the other half of 2. */
    void recorded(MetadataImage image) {
        PartitionImage before = recorded.partition(SimulatedNode.PARTITION).orElse(null);
        PartitionImage after = image.partition(SimulatedNode.PARTITION).orElse(null);
        recorded = image;
        if (before == null || after == null || before.equals(after)) return;
        simulation.world.tell(() -> "recorded: " + after);
        boolean newLeader = before.leader() != after.leader();
        if (after.partitionEpoch() != before.partitionEpoch() + 1)
            throw new Violation("a decision was made that does not follow on: " + before + " then " + after);
        if (after.leaderEpoch() < before.leaderEpoch() || (newLeader && after.leaderEpoch() == before.leaderEpoch()))
            throw new Violation("another leader in the same epoch: " + before + " then " + after);
    }

    MetadataImage recorded() {
        return recorded;
    }

    PartitionImage partition() {
        return recorded.partition(SimulatedNode.PARTITION).orElseThrow();
    }

    /** Promises 1 and 7: whoever may lead now or later has everything that was committed. */
    void checkMembers() {
        PartitionImage partition = recorded.partition(SimulatedNode.PARTITION).orElse(null);
        if (partition == null || recordsMayBeLost()) return;
        partition.inSyncReplicas().forEach(node -> checkMember(node, partition));
        partition.eligibleLeaderReplicas().forEach(node -> checkMember(node, partition));
    }

    private void checkMember(int id, PartitionImage partition) {
        SimulatedNode node = simulation.node(id);
        SimulatedLog log = node.log;
        if (node.lostRecords() || log.comparedOffset >= committed.size()) return;
        if (log.end() < committed.size())
            throw new Violation("node " + id + " may lead by " + partition + " but its log ends at " + log.end()
                    + " where " + committed.size() + " records are committed");
        for (long offset = Math.max(log.comparedOffset, log.start()); offset < committed.size(); offset++)
            requireCommitted(node, offset, log.at(offset).chain());
        log.comparedOffset = committed.size();
    }

    /**
     * Promises 1 and 7, at the moment a producer that waits for all is answered. What is committed stays where it is, so
     * that this holds from then on.
     */
    void acknowledged(SimulatedNode node, long offset, long value) {
        if (recordsMayBeLost()) return;
        if (offset >= committed.size())
            throw new Violation(
                    "node " + node.id + " acknowledges offset " + offset + " for all, which is not committed");
        boolean somewhere = offset == ProducerVerdict.Repeated.UNKNOWN_OFFSET;
        boolean there = somewhere
                ? committedByValue.containsKey(value)
                : committed.get((int) offset).value() == value;
        if (!there)
            throw new Violation("node " + node.id + " acknowledges value " + value + " at offset " + offset
                    + ", where it is not committed");
        acknowledged.add(value);
    }

    /** Promise 6: whoever leads and has a producer's record takes the next one, or knows that it has it. */
    void sequenceRefused(SimulatedNode node, ProducerVerdict.Refused refused, ByteBuffer batch, long value) {
        // of a producer that has begun anew since, or too late for its transaction, or too early
        if (refused.code() == ErrorCode.INVALID_PRODUCER_EPOCH
                || refused.code() == ErrorCode.INVALID_TXN_STATE
                || refused.code() == ErrorCode.NOT_ENOUGH_REPLICAS) return;
        PartitionImage partition = partition();
        boolean leads = partition.leader() == node.id
                && partition.leaderEpoch() == node.core().state().leaderEpoch();
        if (leads && !recordsMayBeLost() && !acknowledged.contains(value) && node.log.hasTheOneBefore(batch))
            throw new Violation("node " + node.id + " refuses a sequence number: " + refused.what());
    }

    /** The records of the processes that the controller knows now. */
    void registrationsRecorded(Iterable<SimulatedNode> nodes) {
        for (SimulatedNode node : nodes) {
            NodeImage image = recorded.nodes().get(node.id);
            if (image != null) node.registrationIsRecorded(image);
        }
    }

    boolean isCommittedTwice(long value) {
        return committedTwice.contains(value);
    }

    boolean isCommitted(long value) {
        return committedByValue.containsKey(value);
    }

    int committedCount() {
        return committed.size();
    }

    void checkRead(long offset, long chain) {
        if (!recordsMayBeLost()
                && (offset >= committed.size() || committed.get((int) offset).chain() != chain))
            throw new Violation("a consumer has read at offset " + offset + " what is not committed there");
    }
}
