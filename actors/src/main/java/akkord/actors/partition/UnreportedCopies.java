package akkord.actors.partition;

import akkord.actors.partition.storage.ReplicaLog;
import akkord.persistence.log.producers.BatchMark;
import akkord.persistence.log.producers.ProducerEntry;
import akkord.protocol.batch.CopyProducer;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.queue.ledger.Claim;
import akkord.protocol.queue.ledger.ClaimReply;
import akkord.protocol.queue.ledger.LedgerAccess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Keeps dead letters and forwarded records in an open log until the copy ledger knows that they are committed (decision 55). A replica that
 * is built after their deletion could not tell the ledger, and would write them again. Call it on the replica's actor.
 */
final class UnreportedCopies {

    /** The ledger knows of all copies below the offset. After an unclean election other records can have those offsets. */
    private record Reported(int leaderEpoch, long below) {}

    private final ReplicaLog log;
    private final LedgerAccess ledger;

    /** Set on the thread of the ledger's answer. */
    private volatile Reported reported = new Reported(-1, 0);

    UnreportedCopies(ReplicaLog log, LedgerAccess ledger) {
        this.log = log;
        this.ledger = ledger;
    }

    /** Returns the offset from which no record may be deleted; Long.MAX_VALUE if there is nothing to report. */
    long heldFrom(int leaderEpoch) {
        Reported last = reported;
        long below = last.leaderEpoch == leaderEpoch ? last.below : 0;
        List<BatchMark> batches = batches();
        return batches.isEmpty() || batches.get(batches.size() - 1).lastOffset() < below ? Long.MAX_VALUE : below;
    }

    /** Reports the last committed batch of copies. Completes with false if there is none, or the ledger does not answer. */
    CompletionStage<Boolean> report(PartitionView view) {
        BatchMark committed = null;
        for (BatchMark batch : batches()) if (batch.lastOffset() < view.highWatermark()) committed = batch;
        if (committed == null) return CompletableFuture.completedFuture(false);
        return ledger.ask(Claim.ofCommitted(view.topicId(), view.partition().partition(), committed.lastSequence()))
                .thenApply(reply -> {
                    if (!(reply instanceof ClaimReply.Noted)) return false;
                    reported = new Reported(view.leaderEpoch(), view.highWatermark());
                    return true;
                });
    }

    private List<BatchMark> batches() {
        ProducerEntry producer = log.producers().find(CopyProducer.ID);
        return producer == null ? List.of() : producer.batches();
    }
}
