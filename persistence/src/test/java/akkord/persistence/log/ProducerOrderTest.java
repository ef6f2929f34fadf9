package akkord.persistence.log;

import static akkord.persistence.log.ProducerBatches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.log.producers.ProducerEntry;
import akkord.persistence.log.producers.ProducerOrder;
import akkord.persistence.log.producers.ProducerTable;
import akkord.persistence.log.producers.ProducerVerdict;
import akkord.persistence.log.producers.ProducerVerdict.Fits;
import akkord.persistence.log.producers.ProducerVerdict.Refused;
import akkord.persistence.log.producers.ProducerVerdict.Repeated;
import akkord.protocol.batch.CopyProducer;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.memory.StateBudget;
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.memory.core.StateLimits;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Clients have several batches under way, and send those that were refused again, in order. */
final class ProducerOrderTest {

    private static final long SECONDS = 1000;

    private final ProducerTable table = new ProducerTable(100);
    private final ProducerOrder order = new ProducerOrder();
    private int leaderEpoch = 1;
    private String connection = "first";
    private long nowMillis;
    private long offset;

    ProducerOrderTest() {
        send(99, 0, 0);
    }

    /** What a client is told of a batch of one record: null if it is written. */
    private ErrorCode send(int producer, int epoch, int sequence) {
        ProducerVerdict verdict =
                order.judge(table, batch(offset, 1, producer, epoch, sequence), connection, leaderEpoch, nowMillis);
        if (verdict instanceof Refused refused) {
            order.refused(producer, (short) epoch, sequence, connection);
            return refused.code();
        }
        if (verdict == Fits.FITS) offset++;
        table.commit();
        return null;
    }

    private ErrorCode send(int sequence) {
        return send(7, 0, sequence);
    }

    private void refuseForAnotherReason(int sequence) {
        order.refused(7, (short) 0, sequence, connection);
    }

    /** The first was sent to whoever led before, and its client has not heard yet that it was refused there. */
    @Test
    void nothingOfAnUnknownProducerIsWrittenBeforeItsFirstBatchWhicheverNodeHasRefusedThat() {
        assertThat(send(1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(2)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        for (int sequence = 0; sequence < 4; sequence++)
            assertThat(send(sequence)).isNull();
    }

    @Test
    void aFirstBatchThatIsRefusedAgainAndAgainStaysTheFirst() {
        for (int tries = 0; tries < 3; tries++) {
            refuseForAnotherReason(0);
            assertThat(send(1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            assertThat(send(2)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        for (int sequence = 0; sequence < 3; sequence++)
            assertThat(send(sequence)).isNull();
    }

    /** Its batches were deleted, or it has been silent for long: its client has nothing older under way. */
    @Test
    void aProducerThatTheLogHasForgottenGoesOnWhenItsBatchComesAgain() {
        assertThat(send(500)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(501)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(500)).isNull();
        assertThat(send(501)).isNull();
    }

    /** Some clients give up their epoch at the first OUT_OF_ORDER_SEQUENCE_NUMBER, and write twice what was under way. */
    @Test
    void aGapIsAnErrorOfTheProducerOnlyWhenItInsists() {
        assertThat(send(0)).isNull();
        refuseForAnotherReason(1);
        assertThat(send(2)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(1)).isNull();
        assertThat(send(2)).isNull();

        assertThat(send(9)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(9)).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(9)).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(3)).isNull();
    }

    @Test
    void aNewEpochBeginsWithItsFirstBatch() {
        assertThat(send(0)).isNull();
        assertThat(send(7, 1, 1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(7, 1, 0)).isNull();
        assertThat(send(7, 1, 1)).isNull();
        assertThat(send(7, 0, 1)).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
        assertThat(send(7, 1, 2)).isNull();
    }

    /** Others had only the first of a request's batches when their leader was lost: they are taken one by one. */
    @Test
    void whatIsThereInPartIsWrittenBatchByBatch() {
        assertThat(send(0)).isNull();
        ByteBuffer first = batch(offset, 1, 7, 0, 0);
        ByteBuffer second = batch(offset + 1, 1, 7, 0, 1);
        ByteBuffer both = ByteBuffer.allocate(first.remaining() + second.remaining())
                .put(first)
                .put(second)
                .flip();
        assertThat(((Refused) order.judge(table, both, connection, leaderEpoch, nowMillis)).code())
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        refuseForAnotherReason(0);
        assertThat(((Refused) order.judge(table, both, connection, leaderEpoch, nowMillis)).code())
                .isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        refuseForAnotherReason(0);

        long before = offset;
        assertThat(send(0)).isNull();
        assertThat(offset).as("known again").isEqualTo(before);
        assertThat(send(1)).isNull();
        assertThat(offset).isEqualTo(before + 1);
    }

    @Test
    void eachProducerWaitsForItsOwnBatchOnly() {
        for (int producer = 1; producer <= 50; producer++) order.refused(producer, (short) 0, 0, connection);
        for (int producer = 1; producer <= 50; producer++)
            assertThat(send(producer, 0, 1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(51, 0, 0)).isNull();
        for (int producer = 1; producer <= 50; producer++)
            assertThat(send(producer, 0, 0)).isNull();
    }

    /** The node stood still, and the client gave up its connection: what it had sent there still arrives. */
    @Test
    void aBatchThatWasSentTwiceBeforeItWasRefusedDoesNotCountAsComingAgain() {
        assertThat(send(1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        connection = "second";
        assertThat(send(1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(0)).isNull();
        assertThat(send(1)).isNull();

        assertThat(send(8, 0, 500)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        connection = "third";
        assertThat(send(8, 0, 500)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(8, 0, 500)).isNull();
    }

    /** Or something between it and this node does. */
    @Test
    void aForgottenProducerWhoseClientConnectsAnewForEachAttemptIsNotHeldUpForEver() {
        for (nowMillis = 0; nowMillis < 10 * SECONDS; nowMillis += SECONDS) {
            connection = "at " + nowMillis;
            assertThat(send(500)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            assertThat(send(501)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        nowMillis += SECONDS;
        connection = "at last";
        assertThat(send(500)).isNull();
        assertThat(send(501)).isNull();
    }

    /** In between, the client was refused its first batch where nobody could note it. */
    @Test
    void whatWasRefusedInAnEarlierLeaderEpochDoesNotCountAsComingAgain() {
        assertThat(send(1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        leaderEpoch = 3;
        assertThat(send(1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(0)).isNull();
        assertThat(send(1)).isNull();
    }

    @Test
    void aClientThatGoesOnWithoutTheRefusedBatchIsNotHeldUpForEver() {
        refuseForAnotherReason(5);
        for (nowMillis = 0; nowMillis < 10 * SECONDS; nowMillis += SECONDS)
            assertThat(send(6)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(6)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(6)).isNull();

        refuseForAnotherReason(9);
        assertThat(send(10)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        nowMillis -= 3600 * SECONDS;
        assertThat(send(10)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(10)).as("after a clock was set back").isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void behindTheLargestSequenceComesZeroAlsoAmongRefusedBatches() {
        refuseForAnotherReason(Integer.MAX_VALUE - 1);
        assertThat(send(Integer.MAX_VALUE - 1)).isNull();
        refuseForAnotherReason(Integer.MAX_VALUE);
        assertThat(send(0)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        refuseForAnotherReason(Integer.MAX_VALUE);
        assertThat(send(0)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(Integer.MAX_VALUE)).isNull();
        assertThat(send(0)).isNull();
    }

    @Test
    void whatIsNoIdempotentProducersIsNotHeldUp() {
        order.refused(-1, (short) -1, -1, connection);
        assertThat(send(-1, -1, -1)).isNull();
        assertThat(order.judge(table, batch(offset, 1, 7, 0, 0), connection, leaderEpoch, 0))
                .isEqualTo(Fits.FITS);
        assertThat(order.judge(table, batch(offset, 1, 7, 0, 0), connection, leaderEpoch, 0))
                .isInstanceOf(Repeated.class);
    }

    @Test
    void ofTooManyProducersThoseThatWereRefusedFirstAreForgottenWhichCostsThemOneMoreAttempt() {
        for (int producer = 1; producer <= 10_001; producer++) order.refused(producer, (short) 0, 5, connection);
        assertThat(send(2, 0, 5)).isNull();
        assertThat(send(1, 0, 5)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(1, 0, 5)).isNull();
    }

    @Test
    void copiesNeedTheNodesConnectionAndTheirLeaderEpochAndTheirProducerNeverExpires() {
        ByteBuffer copies = batch(offset, 3, 7, 0, 0);
        CopyProducer.stamp(copies, 4, 500);

        assertThat(order.judge(table, copies, connection, 4, 0)).isInstanceOf(Refused.class);
        assertThat(order.judge(table, copies, CopyProducer.CONNECTION, 6, 0)).isInstanceOf(Refused.class);
        assertThat(order.judge(table, copies, CopyProducer.CONNECTION, 4, 0)).isEqualTo(Fits.FITS);
        table.commit();
        table.expire(Long.MAX_VALUE, 1);

        assertThat(table.entries()).map(ProducerEntry::lastSequence).containsExactly(502);
    }

    @Test
    void refusedProducersStayWithinTheBudgetUntilTheirRetriesHaveEnded() {
        StateBudget budget = new StateBudget(new StateLimits(100_000, StateLimits.UNLIMITED));
        ProducerTable limited = new ProducerTable(100, budget);
        for (int producer = 1; producer <= 5_000; producer++)
            limited.order().refused(producer, (short) 0, 0, connection);
        limited.expire(0, Long.MAX_VALUE);
        limited.expire(299 * SECONDS, Long.MAX_VALUE);
        assertThat(budget.heldBytes(StateKind.PRODUCERS)).isBetween(50_000L, 100_000L);

        limited.expire(300 * SECONDS, Long.MAX_VALUE);
        assertThat(budget.heldBytes(StateKind.PRODUCERS)).isZero();
    }
}
