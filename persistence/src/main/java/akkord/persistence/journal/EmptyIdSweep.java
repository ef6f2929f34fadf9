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
 * Lets the journal forget ids of which everything was deleted, so that it does not grow with everything that ever was. On the
 * leader, which finds those that have been so since it looked last.
 *
 * <p>An actor that goes on under such an id, or that had started under a new one and not written yet, may be refused once: it stops,
 * and the next one goes on from where the journal is.
 */
final class EmptyIdSweep {

    private static final Logger LOG = LoggerFactory.getLogger(EmptyIdSweep.class);

    /** More wait for the next time: what others write is not to be held up. */
    private static final int IDS_AT_A_TIME_MAX = 10_000;

    private Map<String, Long> before = Map.of();

    /** @param leading null while another node leads, or nothing may be forgotten yet */
    void lookEvery(
            Duration interval,
            Supplier<@Nullable OpenJournal> leading,
            Scheduler scheduler,
            ExecutionContext dispatcher) {
        scheduler.scheduleWithFixedDelay(interval, interval, () -> look(leading.get()), dispatcher);
    }

    /** Does not wait. @param journal null: another node leads */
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
            if (failure == null) LOG.info("{} ids are forgotten, of which everything was deleted", due.size());
            else LOG.info("not all of {} ids are forgotten yet: {}", due.size(), Failures.sentence(failure));
        });
    }
}
