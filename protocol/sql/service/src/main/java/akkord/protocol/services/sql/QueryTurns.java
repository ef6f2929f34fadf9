package akkord.protocol.services.sql;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.security.Caller;
import akkord.protocol.security.CallerLimit;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** Lets named live queries read their stored tables a few at a time. After a restart they would fill the node's limit of queries. Any thread. */
final class QueryTurns {
    private static final Duration POLL = Duration.ofMillis(50);

    /** A read then starts without a turn, so that a throttled query cannot stop the others. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private final CallerLimit running;

    QueryTurns(int runningMax) {
        running = new CallerLimit(runningMax);
    }

    /** Returns a source that waits for a turn and then reads. Run it only once. */
    <T> Source<T, NotUsed> inTurn(Caller caller, Source<T, NotUsed> read) {
        AtomicBoolean hasTurn = new AtomicBoolean();
        return Source.tick(Duration.ZERO, POLL, read)
                .take(WAIT_MAX.dividedBy(POLL))
                .takeWhile(tick -> {
                    hasTurn.set(running.tryAcquire(caller));
                    return !hasTurn.get();
                })
                .fold(read, (waiting, tick) -> waiting)
                .flatMapConcat(admitted -> admitted)
                .watchTermination((timer, ended) -> {
                    ended.whenCompleteAsync(
                            (done, failure) -> {
                                if (hasTurn.get()) running.release(caller);
                            },
                            Runnable::run);
                    return NotUsed.getInstance();
                });
    }
}
