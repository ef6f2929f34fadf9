package akkord.protocol.door.kafka.share;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.handler.PartitionKey;
import akkord.protocol.partition.FetchWait;
import akkord.protocol.partition.PendingFetch;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One share fetch. Acquires available records, or waits until records are appended or released. Keeps waiting if other
 * members acquire them first. Runs on its connection's event loop.
 */
final class ShareFetch {

    private static final Logger LOG = LoggerFactory.getLogger(ShareFetch.class);

    private final Call call;
    private final ShareReader reader;
    private final ShareSession session;
    private final ShareTerms terms;
    private final List<PartitionKey> targets;
    private final Consumer<ShareFetchRound> onDone;
    private final FetchWait wait;
    private final Set<PartitionKey> awaited = new HashSet<>();
    private boolean gaveBack;
    private boolean hurried;

    /** @param onDone takes ownership of the round's reads, even if the fetch was abandoned */
    ShareFetch(
            Call call,
            ShareReader reader,
            ShareSession session,
            ShareTerms terms,
            List<PartitionKey> targets,
            Consumer<ShareFetchRound> onDone) {
        this.call = call;
        this.reader = reader;
        this.session = session;
        this.terms = terms;
        this.targets = targets;
        this.onDone = onDone;
        this.wait = new FetchWait(
                call::execute,
                call::after,
                TimeUnit.MILLISECONDS.toNanos(terms.bytes().waitMillisMax()));
    }

    void begin() {
        call.onHurry(this::hurry);
        readRound();
    }

    private ShareFetchRound newRound() {
        return new ShareFetchRound(call, reader, session, terms, targets);
    }

    private void readRound() {
        ShareFetchRound round = newRound();
        round.run(() -> onRound(round));
    }

    private void onRound(ShareFetchRound round) {
        try {
            if (isEnough(round) || wait.isOver()) onDone.accept(round);
            else await(round);
        } catch (RuntimeException fault) {
            LOG.error("a share fetch could not be answered", fault);
            round.discard();
            call.answer(new ShareFetchResponseData().setErrorCode(Errors.UNKNOWN_SERVER_ERROR.code()));
        }
    }

    private boolean isEnough(ShareFetchRound round) {
        return targets.isEmpty()
                || session.isClosed()
                || round.hasFailed()
                || round.isFull()
                || round.isCutShort()
                || round.bytes() >= terms.bytes().bytesMin();
    }

    private void await(ShareFetchRound round) {
        gaveBack = round.bytes() > 0;
        round.discard();
        call.releaseBytes();
        wait.forMore(terms.bytes().bytesMin() - round.bytes(), more -> await(round, more), this::readAgain);
    }

    private void await(ShareFetchRound round, PendingFetch more) {
        for (ShareFetchRound.KeeperRequest asked : round.led()) terms.bytes().await(more, asked.leader());
        round.remoteReads().forEach(more::awaitRemote);
        // Skip partitions whose records this round released: they are available, but too few.
        round.nothing().forEach(this::awaitAvailable);
    }

    /** Registers with the keeper only once; its notification wakes whichever wait is current. */
    private void awaitAvailable(ShareFetchRound.KeeperRequest asked) {
        if (!awaited.add(asked.key())) return;
        reader.shares()
                .awaitAvailable(asked.share(), asked.readable(), Duration.ofNanos(wait.leftNanos()))
                .whenComplete((available, failure) -> call.execute(() -> {
                    if (failure != null) return;
                    awaited.remove(asked.key());
                    if (available) wait.wake();
                }));
    }

    /** The session ends, the client is gone or the node stops: nothing more is acquired. */
    private void hurry() {
        hurried = true;
        wait.end();
    }

    /** Skips the read after a timeout, unless records were released: new records would have woken the fetch. */
    private void readAgain() {
        if (hurried || (wait.isOver() && !gaveBack)) onRound(newRound());
        else readRound();
    }
}
