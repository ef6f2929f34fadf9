package akkord.persistence.journal;

import akka.actor.Scheduler;
import akkord.persistence.journal.state.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContext;

/**
 * Removes persistence ids whose events and snapshots have all been deleted, so that the journal does not grow without
 * bound. Runs on the leader, and removes the ids that have stayed empty since the previous sweep.
 *
 * <p>An actor that continues under such an id, or that started under a new id and has not written yet, may have one
 * write rejected. It then stops, and its next incarnation continues from the journal's sequence number.
 */
final class EmptyIdSweep {

    private static final Logger LOG = LoggerFactory.getLogger(EmptyIdSweep.class);

    /** Limits a sweep so that it does not delay other writes. The remaining ids wait for the next sweep. */
    private static final int IDS_AT_A_TIME_MAX = 10_000;

    private Map<String, Long> before = Map.of();

    /** @param leading returns null while another node leads  */
    void sweepEvery(
            Duration interval,
            Supplier<@Nullable OpenJournal> leading,
            Scheduler scheduler,
            ExecutionContext dispatcher) {
        scheduler.scheduleWithFixedDelay(interval, interval, () -> look(leading.get()), dispatcher);
    }

    /**
     * Runs one sweep without blocking.
     *
     * @param journal null if another node leads
     */
    synchronized void look(@Nullable OpenJournal journal) {
        if (journal == null) {
            before = Map.of();
            return;
        }
        Map<String, Long> now = journal.state().empty();
        List<Operation> due = new ArrayList<>();
        now.forEach((id, highest) -> {
            if (due.size() < IDS_AT_A_TIME_MAX && highest.equals(before.get(id)))
                due.add(new Operation.Forget(id, highest));
        });
        before = now;
        if (!due.isEmpty()) forget(journal, due);
    }

    private static void forget(OpenJournal journal, List<Operation> due) {
        CompletableFuture<?>[] all =
                due.stream().map(one -> journal.queue().submit(one)).toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(all).whenComplete((nothing, failure) -> {
            if (failure == null) LOG.info("the journal has removed {} empty persistence ids", due.size());
            else
                LOG.info(
                        "the journal could not remove all of {} empty persistence ids yet: {}",
                        due.size(),
                        Failures.sentence(failure));
        });
    }
}
