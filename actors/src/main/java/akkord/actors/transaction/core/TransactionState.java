package akkord.actors.transaction.core;

import akkord.actors.transaction.core.TransactionEvent.Completed;
import akkord.actors.transaction.core.TransactionEvent.Confirmed;
import akkord.actors.transaction.core.TransactionEvent.Decided;
import akkord.actors.transaction.core.TransactionEvent.Joined;
import akkord.actors.transaction.core.TransactionEvent.ProducerGiven;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import akkord.protocol.transaction.TransactionPhase;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a transactional id.
 *
 * @param phase DEAD if the id is unknown
 * @param producer the current producer id and epoch
 * @param former the previous identity, kept for retries until the producer uses the new one; null if there can be no
 *     retry
 * @param number of the latest transaction
 * @param startMillis when the unfinished transaction began; -1 if there is none
 * @param partitions that may be in the transaction
 * @param outcome of the latest decided transaction
 * @param changedMillis the time of the last change
 * @param initRequest the number of the request that started the producer; null if it had none
 */
public record TransactionState(
        TransactionPhase phase,
        ProducerIdentity producer,
        @Nullable ProducerIdentity former,
        int timeoutMillis,
        int number,
        long startMillis,
        Set<TopicIdPartition> partitions,
        Set<String> groups,
        @Nullable Outcome outcome,
        long changedMillis,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable RequestNumber initRequest)
        implements TransactionPersisted {

    public static final TransactionState NOTHING = new TransactionState(
            TransactionPhase.DEAD,
            ProducerIdentity.NOBODY,
            null,
            0,
            TransactionNumber.NONE,
            -1,
            Set.of(),
            Set.of(),
            null,
            0,
            null);

    /** @param producer the id and epoch that ran the transaction */
    public record Outcome(ProducerIdentity producer, short markerEpoch, boolean commits) {}

    TransactionState with(TransactionEvent event) {
        if (event instanceof ProducerGiven given) return given(given);
        if (event instanceof Joined joined) return joined(joined);
        if (event instanceof Decided decided) return decided(decided);
        if (event instanceof Completed completed) return completed(completed);
        if (event instanceof Confirmed) return this;
        return NOTHING;
    }

    private TransactionState given(ProducerGiven given) {
        return new TransactionState(
                TransactionPhase.EMPTY,
                given.producer(),
                given.former(),
                given.timeoutMillis(),
                number,
                -1,
                Set.of(),
                Set.of(),
                outcome,
                given.atMillis(),
                given.request());
    }

    private TransactionState joined(Joined joined) {
        boolean isOpen = phase == TransactionPhase.ONGOING;
        return new TransactionState(
                TransactionPhase.ONGOING,
                producer,
                null,
                timeoutMillis,
                joined.transaction(),
                isOpen ? startMillis : joined.atMillis(),
                AppendedSet.of(partitions, joined.partitions()),
                AppendedSet.of(groups, joined.groups()),
                outcome,
                joined.atMillis(),
                initRequest);
    }

    /** A transaction without participants needs no markers, and completes at once. */
    private TransactionState decided(Decided decided) {
        Outcome reached = new Outcome(producer, decided.markerEpoch(), decided.commits());
        boolean goesOnAsItIs = decided.next().equals(producer);
        TransactionState ending = new TransactionState(
                decided.commits() ? TransactionPhase.PREPARE_COMMIT : TransactionPhase.PREPARE_ABORT,
                decided.next(),
                goesOnAsItIs ? null : producer,
                timeoutMillis,
                number,
                startMillis,
                partitions,
                groups,
                reached,
                decided.atMillis(),
                initRequest);
        return partitions.isEmpty() && groups.isEmpty() ? ending.completed(new Completed(decided.atMillis())) : ending;
    }

    /** A snapshot may be ahead of the journal by this event. */
    private TransactionState completed(Completed completed) {
        if (!isEnding()) return this;
        return new TransactionState(
                phase == TransactionPhase.PREPARE_COMMIT
                        ? TransactionPhase.COMPLETE_COMMIT
                        : TransactionPhase.COMPLETE_ABORT,
                producer,
                former,
                timeoutMillis,
                number,
                -1,
                Set.of(),
                Set.of(),
                outcome,
                completed.atMillis(),
                initRequest);
    }

    /** Whether the outcome is decided but not all participants have acknowledged it. */
    boolean isEnding() {
        return phase == TransactionPhase.PREPARE_COMMIT || phase == TransactionPhase.PREPARE_ABORT;
    }

    /** Whether no transaction is open or ending. */
    boolean atRest() {
        return phase != TransactionPhase.ONGOING && !isEnding();
    }

    /** Whether the last change ended a transaction with this outcome. */
    boolean hasEnded(boolean committed) {
        return committed
                ? phase == TransactionPhase.PREPARE_COMMIT || phase == TransactionPhase.COMPLETE_COMMIT
                : phase == TransactionPhase.PREPARE_ABORT || phase == TransactionPhase.COMPLETE_ABORT;
    }

    /** The end marker for each partition and group. */
    TransactionMarker marker() {
        if (outcome == null) throw new IllegalStateException("no transaction has ended");
        return new TransactionMarker(outcome.producer().id(), outcome.markerEpoch(), number, outcome.commits());
    }
}
