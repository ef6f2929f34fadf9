package akkord.protocol.door.kafka.fetch;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.partition.FetchWait;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A fetch that found too little: waits for more, and reads until that is enough, its time is over or its client is gone. */
final class WaitingFetch {

    private static final Logger LOG = LoggerFactory.getLogger(WaitingFetch.class);

    private final Call call;
    private final FetchAnswer answer;
    private final Leaders leaders;
    private final FetchTerms terms;
    private final List<FetchTarget> targets;
    private final FetchWait wait;

    private WaitingFetch(Call call, FetchAnswer answer, Leaders leaders, FetchTerms terms, List<FetchTarget> targets) {
        this.call = call;
        this.answer = answer;
        this.leaders = leaders;
        this.terms = terms;
        this.targets = targets;
        this.wait = new FetchWait(call::execute, call::after, TimeUnit.MILLISECONDS.toNanos(terms.waitMillisMax()));
    }

    /** Takes ownership of {@code first}, the round that found too few bytes. Event loop only. */
    static void begin(
            Call call,
            FetchAnswer answer,
            Leaders leaders,
            FetchTerms terms,
            List<FetchTarget> targets,
            FetchRound first) {
        WaitingFetch fetch = new WaitingFetch(call, answer, leaders, terms, targets);
        fetch.await(first);
        call.releaseBytes();
        call.onHurry(fetch.wait::end);
    }

    private void await(FetchRound round) {
        round.discard();
        wait.forMore(
                terms.bytesMin() - round.bytes(),
                more -> {
                    round.remoteReads().forEach(more::awaitRemote);
                    for (FetchRound.Read read : round.reads())
                        if (read.found() instanceof Leaders.Found.Leader leader) terms.await(more, leader);
                },
                this::readAgain);
    }

    private void readAgain() {
        if (call.isAbandoned()) return;
        try {
            FetchRound round = new FetchRound(leaders, terms, call::mayUse).run(targets);
            if (round.isEnough() || wait.isOver()) answer.send(round);
            else await(round);
        } catch (RuntimeException fault) {
            LOG.error("a fetch that had waited could not be answered", fault);
            call.answer(new FetchResponseData().setErrorCode(Errors.UNKNOWN_SERVER_ERROR.code()));
        }
    }
}
