package akkord.protocol.partition;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionalProducer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands of a partition replica's actor. All are node-local except {@link Assign}. */
public sealed interface PartitionCommand extends PartitionMessage {

    /**
     * The controller's state for this replica. Repeated and outdated assignments are recognized by their epoch and
     * ignored.
     *
     * @param config the topic's own settings, and {@code min.insync.replicas} as it was at the time of the assignment;
     *     the rest comes from the node's defaults
     */
    record Assign(TopicPartition partition, TopicId topicId, PartitionImage image, Map<String, String> config)
            implements PartitionCommand {}

    /**
     * Appends these batches atomically.
     *
     * @param deadlineMillis by {@link akkord.protocol.time.SteadyTime}; after it, {@link Acks#ALL} is answered
     *     REQUEST_TIMED_OUT
     * @param connection identifies the client's connection, and equals only itself. A batch that is repeated on the
     *     same connection was refused before
     * @param transaction the producer of transactional batches; otherwise null
     * @param refusal a retriable refusal that the door has already decided; otherwise null. The partition answers with
     *     it, and keeps the producer's later batches from overtaking the retry
     */
    record Append(
            BatchBytes batches,
            Acks acks,
            long deadlineMillis,
            Object connection,
            @Nullable TransactionalProducer transaction,
            @Nullable Refusal refusal,
            Reply<AppendResult> replyTo)
            implements PartitionCommand {

        private static final Object NONE = "no connection";

        /** For batches that the door has not refused. */
        public Append(
                BatchBytes batches,
                Acks acks,
                long deadlineMillis,
                Object connection,
                @Nullable TransactionalProducer transaction,
                Reply<AppendResult> replyTo) {
            this(batches, acks, deadlineMillis, connection, transaction, null, replyTo);
        }

        /** For a producer that is not idempotent. */
        public Append(BatchBytes batches, Acks acks, long deadlineMillis, Reply<AppendResult> replyTo) {
            this(batches, acks, deadlineMillis, NONE, null, replyTo);
        }

        /** Outside of any transaction. */
        public Append(
                BatchBytes batches, Acks acks, long deadlineMillis, Object connection, Reply<AppendResult> replyTo) {
            this(batches, acks, deadlineMillis, connection, null, replyTo);
        }
    }

    /**
     * Appends batches of another cluster or of a backup at their own offsets. Only the leader takes it. It is answered like an append
     * with {@link Acks#ALL}, when the whole log is committed; the result's base offset is where the first batch or gap began.
     *
     * <ul>
     *   <li>Offsets, timestamps, compression, producer epochs and sequences are kept. Only lengths, checksums and the order of offsets
     *       are checked: not sequences, keys, schemas or {@code max.message.bytes}.
     *   <li>Every batch gets this leader's epoch, and is changed as {@link akkord.protocol.batch.CopiedBatches#adopt} says, so that
     *       its producer id collides with none of this cluster.
     *   <li>A transactional batch opens a transaction without any coordinator. It stays open, and holds back the last stable offset,
     *       until its marker is copied or {@link AbortCopiedTransactions} is sent. Markers may be Kafka's or Akkord's.
     *   <li>A gap before a batch, of at most 2^40 offsets, is filled with empty batches.
     * </ul>
     *
     * <p>The next command may be sent before this one is answered. After any refusal, continue from the leader's log end offset: some
     * of the batches may be in the log after a timeout, a change of leader or a failed write. Errors: NOT_LEADER_OR_FOLLOWER,
     * FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT,
     * KAFKA_STORAGE_ERROR; OFFSET_OUT_OF_RANGE for a wrong {@code logEndOffset}; CORRUPT_MESSAGE for invalid batches or offsets.
     *
     * @param batches whole batches with rising offsets, none below {@code logEndOffset}; may be empty. Changed in place
     * @param leaderEpoch the leader epoch in which the caller read {@code logEndOffset}
     * @param logEndOffset where the log must end before this append
     * @param startOffset the log start offset of the original. An empty log that is not tiered moves up to it, or to the first batch if
     *     that begins lower. Any other log ignores it: use {@link DeleteRecords}
     * @param endOffset the log ends at least here afterwards, for an original that ends with a gap; 0 otherwise
     * @param deadlineMillis by {@link akkord.protocol.time.SteadyTime}
     */
    record AppendCopied(
            BatchBytes batches,
            int leaderEpoch,
            long logEndOffset,
            long startOffset,
            long endOffset,
            long deadlineMillis,
            Reply<AppendResult> replyTo)
            implements PartitionCommand {}

    /**
     * Appends an abort marker for every open transaction that {@link AppendCopied} began. Answered like that command, also if none is
     * open; the result's base offset is the log end before the markers.
     */
    record AbortCopiedTransactions(int leaderEpoch, long deadlineMillis, Reply<AppendResult> replyTo)
            implements PartitionCommand {}

    /**
     * Removes the batch that holds {@code offset} and all later ones from the leader of a mirrored partition that is not tiered; below
     * the log start, it empties the log and restarts it there. Answered at once, with the new log end as the base offset. The caller
     * must append nothing more in this leader epoch: only in the next one do the followers notice the truncation reliably.
     */
    record TruncateCopied(int leaderEpoch, long offset, Reply<AppendResult> replyTo) implements PartitionCommand {}

    /**
     * Notifies {@code fetch} when the high watermark has passed {@code seenHighWatermark}; at once if it already has,
     * or if the replica no longer serves in {@code leaderEpoch}.
     */
    record AwaitRecords(PendingFetch fetch, long seenHighWatermark, int leaderEpoch) implements PartitionCommand {}

    /**
     * Like {@link AwaitRecords}, for readers of committed records: waits for the last stable offset to pass {@code
     * seenLastStableOffset}.
     */
    record AwaitCommitted(PendingFetch fetch, long seenLastStableOffset, int leaderEpoch) implements PartitionCommand {}

    /**
     * Notifies {@code fetch} when the log has grown beyond {@code seenLogEnd}; at once if it already has, or if the
     * replica no longer leads in {@code leaderEpoch}. For followers, which read uncommitted records.
     */
    record AwaitLogEnd(PendingFetch fetch, long seenLogEnd, int leaderEpoch) implements PartitionCommand {}

    /**
     * Drop records below {@code beforeOffset} (-1: the high watermark). Answers when every replica that follows has
     * done so, with the offset below which none of them has any.
     *
     * @param deadlineMillis by {@link akkord.protocol.time.SteadyTime}; then it is answered REQUEST_TIMED_OUT, and the
     *     records go all the same
     * @param followsSource whether the partition's mirror asks, the only one that may delete from a read-only copy
     */
    record DeleteRecords(
            long beforeOffset, long deadlineMillis, boolean followsSource, Reply<DeleteRecordsResult> replyTo)
            implements PartitionCommand {

        public DeleteRecords(long beforeOffset, long deadlineMillis, Reply<DeleteRecordsResult> replyTo) {
            this(beforeOffset, deadlineMillis, false, replyTo);
        }
    }

    /**
     * End a transaction here by writing its marker. Answered when every in-sync replica has it; also if it was written
     * before.
     *
     * @param deadlineMillis by {@link akkord.protocol.time.SteadyTime}; then it is answered REQUEST_TIMED_OUT, and may be written
     *     all the same
     */
    record EndTransaction(TransactionMarker marker, long deadlineMillis, Reply<TransactionEnded> replyTo)
            implements PartitionCommand {}

    /** Lists the idempotent producers that the log knows. */
    record DescribeProducers(Reply<ProducersResult> replyTo) implements PartitionCommand {}

    /**
     * This node has lost, or regained, contact with most other nodes. While it is cut off another leader may have been
     * elected, so a leader refuses new writes and fails those that wait for replication.
     */
    record CutOff(boolean cutOff) implements PartitionCommand {}

    /**
     * Moves the log to that folder of the node. The replica keeps serving during the copy; {@link LogFolders} reports
     * the progress. Has no reply.
     */
    record MoveLog(Path folder) implements PartitionCommand {}

    /** A reader met damage: the replica goes offline. */
    record ReportDamage(String message) implements PartitionCommand {}

    /**
     * A stored batch fails its checksum, but the rest of the log is usable. The replica is repaired as soon as the
     * partition can spare it.
     *
     * @param offset the batch's offset, or an earlier one if that is unknown
     */
    record ReportBadBatch(long offset, String message) implements PartitionCommand {}

    /** Close the log, keeping (checkpointed) or deleting its files, and stop. */
    record Close(boolean deleteFiles, Reply<Closed> replyTo) implements PartitionCommand {}

    /**
     * The node's shard of replicas stops. Like {@link Close} with the files kept, but an already closed replica stops
     * at once, since the doors are shut and no request can reach it.
     */
    enum StopWithShard implements PartitionCommand {
        STOP
    }

    /**
     * To the leader: a follower's fetch was found to agree with the log ({@link FollowerAgreement}) in the epoch
     * {@code leaderEpoch}, so that node holds everything below {@code fetchOffset}. No answer.
     *
     * @param nodeEpoch {@link akkord.protocol.metadata.NodeImage#epoch} of the follower's process
     * @param logStartOffset the follower's
     * @param compaction the follower's
     */
    record FollowerFetched(
            int node,
            long nodeEpoch,
            int leaderEpoch,
            long fetchOffset,
            long logStartOffset,
            CompactionProgress compaction)
            implements PartitionCommand {

        /** For a log that is not compacted. */
        public FollowerFetched(int node, long nodeEpoch, int leaderEpoch, long fetchOffset, long logStartOffset) {
            this(node, nodeEpoch, leaderEpoch, fetchOffset, logStartOffset, CompactionProgress.NONE);
        }
    }

    /**
     * To a follower: the leader's records from {@code position} on; no bytes if there are none yet.
     *
     * @param highWatermark the leader's
     * @param logStartOffset the leader's
     * @param compaction the progress of all replicas
     */
    record ReplicaRecords(
            FetchPosition position,
            BatchBytes batches,
            long highWatermark,
            long logStartOffset,
            CompactionProgress compaction)
            implements PartitionCommand {

        /** For a partition that is not compacted. */
        public ReplicaRecords(FetchPosition position, BatchBytes batches, long highWatermark, long logStartOffset) {
            this(position, batches, highWatermark, logStartOffset, CompactionProgress.NONE);
        }
    }

    /** To a follower: its log is not a prefix of the leader's ({@link FollowerAgreement.Diverging}). */
    record Diverged(FetchPosition position, LogReader.EpochEnd leaders) implements PartitionCommand {}

    /** To a follower: the leader's log begins above the follower's end, or has nothing in common with it. */
    record OutOfRange(FetchPosition position, long leaderLogStartOffset) implements PartitionCommand {}

    /** To a follower: the fetch from {@code position} was refused or could not be sent. */
    record FollowFailed(FetchPosition position, Refusal why) implements PartitionCommand {}

    /** The answer to {@link DeleteRecords}; {@code why} is null when it was done. */
    record DeleteRecordsResult(
            long logStartOffset, @Nullable Refusal why) {}

    /** The answer to {@link EndTransaction}; {@code why} is null when it has ended here. */
    record TransactionEnded(@Nullable Refusal why) {}

    /** The answer to {@link DescribeProducers}; {@code why} is null when the producers are there, in no order. */
    record ProducersResult(
            List<KnownProducer> producers, @Nullable Refusal why) {}

    /**
     * One producer, by what it wrote last.
     *
     * @param coordinatorEpoch of the last transaction marker, -1 if there was none
     * @param transactionFirstOffset where its open transaction begins, -1 if none is open
     */
    record KnownProducer(
            long producerId,
            short epoch,
            int lastSequence,
            long lastTimestampMillis,
            int coordinatorEpoch,
            long transactionFirstOffset) {}

    /** The answer to {@link Close}. */
    enum Closed {
        CLOSED
    }
}
