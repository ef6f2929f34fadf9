package akkord.protocol.door.kafka.fetch;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.partition.FetchWait;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A fetch that found too little: waits for more, and reads until that is enough, its time is over or its client is gone. */
final class WaitingFetch {

    private static final Logger LOG = LoggerFactory.getLogger(WaitingFetch.class);

    private final Call call;
    private final FetchAnswer answer;
    private final FetchTerms terms;
    private final Supplier<FetchRound> rounds;
    private final FetchWait wait;

    private WaitingFetch(Call call, FetchAnswer answer, FetchTerms terms, Supplier<FetchRound> rounds) {
        this.call = call;
        this.answer = answer;
        this.terms = terms;
        this.rounds = rounds;
        this.wait = new FetchWait(call::execute, call::after, TimeUnit.MILLISECONDS.toNanos(terms.waitMillisMax()));
    }

    /** Takes ownership of {@code first}, the round that found too few bytes. Event loop only. */
    static void begin(Call call, FetchAnswer answer, FetchTerms terms, Supplier<FetchRound> rounds, FetchRound first) {
        WaitingFetch fetch = new WaitingFetch(call, answer, terms, rounds);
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
            FetchRound round = rounds.get();
            if (round.isEnough() || wait.isOver()) answer.send(round);
            else await(round);
        } catch (RuntimeException fault) {
            LOG.error("a fetch that had waited could not be answered", fault);
            call.answer(new FetchResponseData().setErrorCode(Errors.UNKNOWN_SERVER_ERROR.code()));
        }
    }
}
