package akkord.client;

import akkord.protocol.grpc.v1.Assigned;
import akkord.protocol.grpc.v1.CommitPositions;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsRequest;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.Delivery;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.Released;
import akkord.protocol.grpc.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A member of a consumer group, which shares partitions with the other members, Kafka's clients among them. Poll, process, commit:
 * records that are not committed are read again after a rebalance or a failure. Used by one thread; interrupt it to end a poll.
 */
public final class GroupConsumer implements AutoCloseable {

    private final MemberStream member;
    private final Map<TopicPartition, Position> uncommitted = new HashMap<>();
    private final Duration reportEvery;
    private Deadline nextReport = Deadline.after(Duration.ZERO);
    private Assigned assigned = Assigned.getDefaultInstance();
    private boolean hasLostPositions;

    GroupConsumer(Failover cluster, Subscription subscription) {
        JoinConsumers join = subscription.join(Delivery.DELIVERY_AT_LEAST_ONCE);
        reportEvery = Duration.ofMillis(join.getMaxPollIntervalMs()).dividedBy(4);
        member = new MemberStream(cluster, join, this::losePartitions);
    }

    /**
     * Returns the next records, or none on timeout. The member joins its group and gives up partitions only in this
     * method.
     */
    public List<ConsumerRecord> poll(Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        List<ConsumerRecord> records = new ArrayList<>();
        FurtherAnswers further = new FurtherAnswers();
        ConsumeResponse answer = next(deadline);
        while (answer != null) {
            if (answer.hasAssigned()) assigned = answer.getAssigned();
            if (answer.hasRevoked()) release();
            for (PartitionRecords part : answer.getRecords().getPartitionsList()) take(part, records);
            answer = records.isEmpty() ? next(deadline) : member.pollMore(ConsumeResponse.SayCase.RECORDS, further);
        }
        return records;
    }

    /** Waits for the next response. With a maximum poll interval, empty commits tell the node meanwhile that the member polls. */
    private @Nullable ConsumeResponse next(Deadline deadline) throws InterruptedException {
        if (reportEvery.isZero()) return member.poll(deadline);
        while (true) {
            if (nextReport.isOver()) {
                nextReport = Deadline.after(reportEvery);
                if (assigned.getGeneration() > 0)
                    member.send(ConsumeRequest.newBuilder()
                            .setCommit(CommitPositions.newBuilder().setGeneration(assigned.getGeneration())));
            }
            ConsumeResponse answer = member.poll(nextReport.leftNanos() < deadline.leftNanos() ? nextReport : deadline);
            if (answer != null || deadline.isOver()) return answer;
        }
    }

    private void take(PartitionRecords part, List<ConsumerRecord> records) {
        if (part.hasError()) return;
        records.addAll(ConsumerRecord.of(part));
        Position.Builder next = Position.newBuilder()
                .setTopic(part.getTopic())
                .setPartition(part.getPartition())
                .setOffset(part.getNextOffset());
        if (part.hasLeaderEpoch()) next.setLeaderEpoch(part.getLeaderEpoch());
        uncommitted.put(new TopicPartition(part.getTopic(), part.getPartition()), next.build());
    }

    /**
     * Commits the offsets of all polled records and waits for the response.
     *
     * @return false if some records may be read again, because the group rebalanced or the node went away; keep polling
     */
    public boolean commit() throws InterruptedException {
        if (!uncommitted.isEmpty())
            member.send(ConsumeRequest.newBuilder()
                    .setCommit(CommitPositions.newBuilder()
                            .setGeneration(assigned.getGeneration())
                            .addAllPositions(uncommitted.values())));
        boolean persisted = member.awaitCommits();
        boolean isWhole = persisted && !hasLostPositions;
        if (persisted) uncommitted.clear();
        hasLostPositions = false;
        return isWhole;
    }

    /** Makes the group reread the records that this member has not committed. Causes a rebalance. */
    public void rewind() {
        member.endSession();
        hasLostPositions = false;
    }

    /** This member's partitions as of the last poll. */
    public Set<TopicPartition> assignment() {
        return assigned.getPartitionsList().stream()
                .map(position -> new TopicPartition(position.getTopic(), position.getPartition()))
                .collect(Collectors.toUnmodifiableSet());
    }

    private void release() {
        losePartitions();
        member.send(ConsumeRequest.newBuilder().setReleased(Released.getDefaultInstance()));
    }

    private void losePartitions() {
        hasLostPositions |= !uncommitted.isEmpty();
        uncommitted.clear();
        assigned = Assigned.getDefaultInstance();
    }

    /** Whether records were polled since the last commit that this member can no longer commit. */
    boolean hasLostPositions() {
        return hasLostPositions;
    }

    CommitTransactionOffsetsRequest offsetsIn(Transaction transaction) {
        return CommitTransactionOffsetsRequest.newBuilder()
                .setTransaction(transaction)
                .setGroup(member.group())
                .setMemberId(assigned.getMemberId())
                .setGeneration(assigned.getGeneration())
                .addAllPositions(uncommitted.values())
                .build();
    }

    /** Notes that a transaction has committed the polled offsets. */
    void committed() {
        uncommitted.clear();
    }

    /** Leaves the group. Commits nothing: an exception may have cut the processing short. */
    @Override
    public void close() {
        member.close();
    }
}
