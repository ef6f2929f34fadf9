package akkord.protocol.queue.consumer;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.offsets.Span;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperReply.Synced;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.queue.keeper.Sync;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConsumerCoreTest {

    private static final long LEASE_MILLIS = 1_000;

    private final ConsumerCore<String> core = new ConsumerCore<>("consumer", "process", 5, false, 0, "join");

    @BeforeEach
    void holdTheMessageSeven() {
        core.answered(next(), new Synced(0, List.of(), LEASE_MILLIS), 0);
        core.answered(next(), new Synced(1, List.of(new Offer(7, 1, 0)), LEASE_MILLIS), 0);
        core.endRead(core.beginRead(0).size(), offset -> true, 0);
    }

    @Test
    void aCloseLeavesTheHeldMessagesToFail() {
        core.close("close");

        assertThat(next().unused()).isEmpty();
    }

    @Test
    void aCloseThatReleasesAlsoReturnsTheMessageOfAPullUnderWay() {
        core.pull("pull");
        Sync pull = next();
        core.releaseHeldAtClose();
        core.close("close");
        core.answered(pull, new Synced(2, List.of(new Offer(8, 1, 0)), LEASE_MILLIS), 0);

        Sync leave = next();

        assertThat(leave.step()).isEqualTo(Sync.Step.LEAVE);
        assertThat(leave.unused()).containsExactly(new Span(7, 2));
    }

    @Test
    void aMessageAboveALoweredPrefetchIsNotReadAgainWhileARequestIsUnanswered() {
        core.answered(next(), new Synced(2, List.of(new Offer(8, 1, 0)), LEASE_MILLIS), 0);
        assertThat(core.beginRead(0)).hasSize(1);
        core.prefetch(1, "prefetch");
        Sync lowered = next();
        assertThat(core.endRead(1, offset -> true, 0)).isEmpty();

        assertThat(core.nextSync(0)).isNull();
        assertThat(core.beginRead(0)).isEmpty();

        core.answered(lowered, new Synced(2, List.of(), LEASE_MILLIS), 0);
        assertThat(next().unused()).containsExactly(new Span(8, 1));
    }

    private Sync next() {
        return requireNonNull(core.nextSync(0));
    }

    @Test
    void aPullThatHasPassedAcknowledgementsAndFoundNothingIsRepeatedWithThem() {
        ConsumerCore<String> puller = new ConsumerCore<>("a", "a", 0, false, Sync.ONLY_PULLS, "join");
        puller.answered(puller.nextSync(0), new KeeperReply.Synced(0, List.of(), 100), 0);
        puller.pull("first");
        puller.answered(puller.nextSync(0), new KeeperReply.Synced(1, List.of(new Offer(7, 1, 0)), 100), 0);
        puller.settle(List.of(7L), Outcome.ACK, "ack");
        puller.pullFirst("second");

        Sync passing = puller.nextSync(0);
        assertThat(passing.settlements()).isEmpty();
        assertThat(puller.answered(passing, new KeeperReply.Synced(1, List.of(), 100), 0))
                .isEmpty();
        assertThat(puller.answered(puller.nextSync(0), new KeeperReply.Synced(1, List.of(), 100), 0))
                .extracting(ConsumerCore.Completion::call)
                .containsExactly("ack", "second");
    }
}
