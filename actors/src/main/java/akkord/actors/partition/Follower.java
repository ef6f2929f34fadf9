package akkord.actors.partition;

import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.replication.LeaderBatches;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.controller.ControllerCommand.ReplicaNews;
import akkord.protocol.domain.SystemError;
import akkord.protocol.metrics.TopicTraffic;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.LogReader.EpochEnd;
import akkord.protocol.partition.PartitionCommand.Diverged;
import akkord.protocol.partition.PartitionCommand.ReplicaRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the batches that a follower fetched, unchanged, with their offsets, epochs and producers. The core decides
 * whether a fetch response is still current and what happens next.
 */
final class Follower {

    private static final Logger LOG = LoggerFactory.getLogger(Follower.class);

    private final Replica replica;
    private final MissingSpace space;
    private final SelfRepair repair;
    private final ReplicaLog log;
    private boolean troubled;

    Follower(Replica replica, MissingSpace space, SelfRepair repair, ReplicaLog log) {
        this.replica = replica;
        this.space = space;
        this.repair = repair;
        this.log = log;
    }

    /** Always releases the records' buffer. */
    void onRecords(ReplicaRecords records) throws DamagedLogException {
        ByteBuffer bytes = records.batches().buffer();
        int size = bytes.remaining();
        try {
            FetchPosition position = records.position();
            if (!replica.core().awaits(position)) return;
            if (size > 0) append(bytes, position, records.highWatermark());
            replicated(position, records.highWatermark(), records.logStartOffset(), records.compaction(), size);
            if (troubled && size > 0) recovered();
        } catch (DamagedLogException damaged) {
            throw damaged;
        } catch (IOException trouble) {
            tryAgainLater(records.position(), size, trouble);
        } finally {
            records.batches().release().run();
        }
    }

    /** @param bytes how much the log has grown */
    private void replicated(
            FetchPosition position,
            long highWatermark,
            long logStartOffset,
            CompactionProgress compaction,
            long bytes) {
        long logEnd = log.logEndOffset();
        if (bytes > 0) replica.readers.wrote(logEnd, bytes);
        replica.step(new ReplicaEvent.Replicated(
                position, logEnd, log.lastEpoch(), highWatermark, logStartOffset, compaction));
    }

    private void append(ByteBuffer bytes, FetchPosition position, long highWatermark) throws IOException {
        beginWithItsFirstBatch(bytes);
        String fault =
                LeaderBatches.fault(bytes, log.logEndOffset(), log.lastEpoch(), position.leaderEpoch(), highWatermark);
        if (fault != null) throw new IOException("node " + position.leader() + " sent what cannot be stored: " + fault);
        for (ByteBuffer run : LeaderBatches.byEpoch(bytes))
            log.append(new ByteBuffer[] {run}, LeaderBatches.epoch(run, run.position()));
        replica.traffic().add(TopicTraffic.Count.REPLICATION_BYTES_IN, bytes.remaining());
        long start = replica.state().logStartOffset();
        if (log.logStartOffset() < start) log.advanceLogStart(start);
    }

    /**
     * After records were deleted up to the middle of a batch, the leader's log starts inside that batch, but the leader
     * sends it whole. An empty log is restarted at the batch's base offset; records below the log start offset are
     * never served.
     */
    private void beginWithItsFirstBatch(ByteBuffer bytes) throws IOException {
        boolean empty = log.logStartOffset() == log.logEndOffset();
        if (empty && LeaderBatches.isInsideFirst(bytes, log.logEndOffset()))
            log.restartAt(RecordBatch.baseOffset(bytes, bytes.position()));
    }

    /**
     * Handles a full disk or corrupt batches. The log holds either none of the response or some whole batches of it.
     */
    private void tryAgainLater(FetchPosition position, int size, IOException trouble) {
        if (!troubled)
            LOG.atWarn()
                    .addKeyValue("partition", replica.partition)
                    .setCause(trouble)
                    .log("a follower cannot append the fetched records; will retry");
        troubled = true;
        space.missed(size);
        if (SystemError.DISK_FULL.caused(trouble)) repair.diskIsFull();
        replica.controller.reportFailure(ReplicaNews.CANNOT_WRITE);
        Duration pause =
                Duration.ofMillis(replica.context.brokerSettings().now().integer("replica.fetch.backoff.ms"));
        replica.actor.scheduleOnce(pause, replica.actor.getSelf(), new OwnMessage.FollowAgain(position));
    }

    private void recovered() {
        troubled = false;
        space.over();
        replica.controller.failureIsOver();
        LOG.atInfo().addKeyValue("partition", replica.partition).log("the follower appends fetched records again");
    }

    /** Resumes fetching after a failure, from the current log end offset. */
    void onAgain(OwnMessage.FollowAgain again) {
        if (!replica.core().awaits(again.position())) return;
        boolean grown = log.logEndOffset() > again.position().fetchOffset();
        if (grown)
            replicated(
                    again.position(),
                    replica.state().highWatermark(),
                    log.logStartOffset(),
                    replica.core().compaction().all(),
                    1);
        else replica.step(new ReplicaEvent.FollowFailed(again.position()));
    }

    void onDiverged(Diverged diverged) {
        EpochEnd own = log.reader().endOffsetForEpoch(diverged.leaders().leaderEpoch());
        replica.step(new ReplicaEvent.Diverged(diverged.position(), diverged.leaders(), own));
    }
}
