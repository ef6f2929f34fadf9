package akkord.protocol.services.transaction;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.config.RoutingSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.v1.TopicInTransaction;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.grpc.v1.TransactionState;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * A transaction's write position, which its client carries from call to call. The same request at the same position
 * yields the same batches and sequence numbers on any node, so partitions detect duplicates and refuse gaps.
 */
public record TransactionPosition(String transactionalId, TransactionState state) {

    /**
     * The position before the first write.
     *
     * @param image fixes the partition counts for the whole transaction
     */
    public static TransactionPosition begun(String transactionalId, long producerId, short epoch, MetadataImage image) {
        return new TransactionPosition(
                transactionalId,
                TransactionState.newBuilder()
                        .setProducerId(producerId)
                        .setEpoch(epoch)
                        .setImageVersion(image.version())
                        .build());
    }

    /**
     * Parses the position that a client sent back.
     *
     * @throws RefusedException if it is malformed
     */
    public static TransactionPosition of(Transaction given) {
        if (given.getTransactionalId().isEmpty()) throw unknown();
        try {
            TransactionState state = TransactionState.parseFrom(given.getState());
            boolean isPossible = state.hasProducerId()
                    && state.getEpoch() >= 0
                    && state.getEpoch() <= Short.MAX_VALUE
                    && state.getTopicsList().stream().allMatch(topic -> topic.getPartitions() > 0);
            if (!isPossible) throw unknown();
            return new TransactionPosition(given.getTransactionalId(), state);
        } catch (InvalidProtocolBufferException malformed) {
            throw unknown();
        }
    }

    private static RefusedException unknown() {
        return new RefusedException(
                ErrorCode.INVALID_REQUEST,
                "the transaction is not one that Begin has answered with: give it back as it is, with its state");
    }

    public Transaction toMessage() {
        return Transaction.newBuilder()
                .setTransactionalId(transactionalId)
                .setState(state.toByteString())
                .build();
    }

    public long producerId() {
        return state.getProducerId();
    }

    public short epoch() {
        return (short) state.getEpoch();
    }

    /** The number of a CommitOffsets call at this position. A stream's responses drop the count of those, but count its writes. */
    RequestNumber offsetCommitNumber() {
        return new RequestNumber(
                producerId() << Short.SIZE | epoch(),
                (long) state.getRequests() << Integer.SIZE | Integer.toUnsignedLong(state.getOffsetCommits()));
    }

    TransactionPosition afterOffsetCommit() {
        return new TransactionPosition(
                transactionalId,
                state.toBuilder().setOffsetCommits(state.getOffsetCommits() + 1).build());
    }

    /** The version of the metadata that the transaction began with; 0 if it has none. */
    public long imageVersion() {
        return state.getImageVersion();
    }

    /**
     * Over how many partitions records are spread: as many as the topic had when the transaction began. The count must not depend on
     * the time of the first write, because a client that has lost the response to that write retries it with the same position.
     */
    public int partitions(TopicImage topic) {
        int known = place(topic);
        if (known >= 0) return state.getTopics(known).getPartitions();
        return imageVersion() == 0 ? topic.partitions().size() : topic.partitionCountAt(imageVersion());
    }

    /**
     * The topic's routing settings when the transaction began. As with {@link #partitions}, a retry must get the same answer.
     *
     * @throws RefusedException if the metadata no longer has them
     */
    public RoutingSettings routing(TopicImage topic) {
        RoutingSettings settings = topic.routingAt(imageVersion());
        if (settings != null) return settings;
        throw new RefusedException(
                ErrorCode.INVALID_TXN_STATE,
                "the routing rule of topic \"" + topic.name() + "\" has changed too often since the transaction \""
                        + transactionalId + "\" began: abort the transaction, and write its records again");
    }

    /** Where this request's records without a key go: to one partition after the other. */
    public int keyless(TopicImage topic) {
        return Math.floorMod(turn(topic), partitions(topic));
    }

    /** A number that is one higher for each request and each transaction. */
    public int turn(TopicImage topic) {
        return transactionalId.hashCode() + topic.name().hashCode() + epoch() + state.getRequests();
    }

    /**
     * Makes the batches of one request the next of this transaction.
     *
     * @param batches by partition
     * @return the position behind them
     * @throws RefusedException if the topic has no such partition
     */
    public TransactionPosition number(TopicImage topic, Map<Integer, ByteBuffer> batches) {
        int count = topic.partitions().size();
        for (int partition : batches.keySet())
            if (partition < 0 || partition >= count)
                throw new RefusedException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        "topic \"" + topic.name() + "\" has no partition " + partition + ": it has " + count
                                + ", numbered from 0");
        int known = place(topic);
        TopicInTransaction.Builder written = known < 0
                ? TopicInTransaction.newBuilder()
                        .setName(topic.name())
                        .setId(bytes(topic.id()))
                        .setPartitions(partitions(topic))
                : state.getTopics(known).toBuilder();
        List<Integer> next = new ArrayList<>(written.getNextSequenceList());
        int highest = Collections.max(batches.keySet());
        while (next.size() <= highest) next.add(0);
        batches.forEach((partition, run) -> next.set(partition, number(run, next.get(partition))));
        written.clearNextSequence().addAllNextSequence(next);
        TransactionState.Builder after = state.toBuilder().setRequests(state.getRequests() + 1);
        if (known < 0) after.addTopics(written);
        else after.setTopics(known, written);
        return new TransactionPosition(transactionalId, after.build());
    }

    /** @return the sequence number behind the last; behind 2147483647 comes 0 */
    private int number(ByteBuffer batches, int from) {
        int sequence = from;
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            RecordBatch.setTransactionalProducer(batches, at, producerId(), epoch(), sequence);
            sequence = (sequence + RecordBatch.recordCount(batches, at)) & Integer.MAX_VALUE;
        }
        return sequence;
    }

    /** The topic's index in the state; -1 if the transaction has not written to it. */
    private int place(TopicImage topic) {
        for (int i = 0; i < state.getTopicsCount(); i++) {
            TopicInTransaction written = state.getTopics(i);
            if (!written.getName().equals(topic.name())) continue;
            if (written.getId().equals(bytes(topic.id()))) return i;
            throw new RefusedException(
                    ErrorCode.INVALID_TXN_STATE,
                    "topic \"" + topic.name() + "\" was deleted and made anew since the transaction \""
                            + transactionalId + "\" has written to it: abort the transaction");
        }
        return -1;
    }

    private static ByteString bytes(TopicId id) {
        return ByteString.copyFrom(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.high())
                .putLong(id.low())
                .flip());
    }
}
