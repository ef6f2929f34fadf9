package akkord.protocol.door.kafka.follower;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.fetch.FetchTerms;
import akkord.protocol.partition.PendingFetch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One fetch of a follower node: reads the due partitions and responds, or waits until a log grows. Runs on its
 * connection's event loop.
 */
final class ReplicaFetch {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetch.class);

    private final Call call;
    private final ReplicaSession session;
    private final FetchTerms terms;
    private final Supplier<ReplicaFetchRound> rounds;
    private final long deadlineNanos;
    private @Nullable PendingFetch growth;
    private @Nullable Future<?> deadline;
    private boolean hurried;

    /** @param rounds creates a round, which reads the partitions due at that time */
    ReplicaFetch(Call call, ReplicaSession session, FetchTerms terms, Supplier<ReplicaFetchRound> rounds) {
        this.call = call;
        this.session = session;
        this.terms = terms;
        this.rounds = rounds;
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(terms.waitMillisMax());
    }

    void run() {
        ReplicaFetchRound round = rounds.get();
        try {
            run(round);
        } catch (RuntimeException fault) {
            round.discard();
            throw fault;
        }
    }

    private void run(ReplicaFetchRound round) {
        round.run();
        long leftNanos = deadlineNanos - System.nanoTime();
        boolean isUrgent = round.isUrgent() || round.promptsHighWatermarks() && round.hasNewHighWatermark();
        if (hurried || round.bytes() >= terms.bytesMin() || isUrgent || leftNanos <= 0) {
            answer(round);
            return;
        }
        round.putBack();
        PendingFetch pending = new PendingFetch(1, this::ready);
        await(pending, Math.min(leftNanos, round.throttledNanos()));
        round.awaitMoreThan(pending);
        if (round.promptsHighWatermarks()) round.awaitHighWatermarks(pending);
    }

    private void await(PendingFetch pending, long leftNanos) {
        growth = pending;
        deadline = call.eventLoop().schedule(this::hurry, leftNanos, TimeUnit.NANOSECONDS);
        call.releaseBytes();
        call.onHurry(this::hurry);
        session.await(pending);
    }

    /**
     * Responds with what is available, because the wait timed out, another fetch arrived or the follower is gone. Does
     * so synchronously, even if {@link #readAgain} is already scheduled. By then the next fetch would have been applied
     * to the session, and this response could contain data that only that one requested. The follower would drop it,
     * while the session would count it as sent.
     */
    private void hurry() {
        hurried = true;
        PendingFetch pending = growth;
        if (pending == null) return;
        if (pending.isDone()) readAgain();
        else pending.complete();
    }

    /** Any thread. */
    private void ready() {
        if (call.eventLoop().inEventLoop()) readAgain();
        else call.execute(this::readAgain);
    }

    /** Runs once for each wait. */
    private void readAgain() {
        PendingFetch grown = growth;
        if (grown == null) return;
        if (deadline != null) deadline.cancel(false);
        session.awaitNoMore(grown);
        growth = null;
        if (call.isAbandoned()) return;
        try {
            run();
        } catch (RuntimeException fault) {
            LOG.error("a follower's fetch that had waited could not be answered", fault);
            call.answer(new FetchResponseData().setErrorCode(Errors.UNKNOWN_SERVER_ERROR.code()));
        }
    }

    private void answer(ReplicaFetchRound round) {
        if (round.promptsHighWatermarks() || session.isTimeToSendHighWatermarks(System.nanoTime()))
            round.addHighWatermarks();
        FetchResponseData response = new FetchResponseData().setSessionId(session.id());
        for (ReplicaFetchRound.Read read : round.reads())
            if (read.target().isNews(read.data()))
                read.target().key().topicIn(response).partitions().add(read.data());
        call.answer(response, round::discard);
    }
}
