package akkord.actors.transaction.core;

import static akkord.actors.transaction.core.TransactionHand.TIMEOUT_MILLIS;
import static akkord.actors.transaction.core.TransactionHand.WAITS;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.transaction.core.TransactionEffect.Answer;
import akkord.actors.transaction.core.TransactionEffect.Persist;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionRequest.AddPartitions;
import akkord.protocol.transaction.TransactionRequest.InitProducer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What went wrong with transactions in other brokers, as far as their coordinators are concerned. */
class KnownTroubleTest {

    /** The last epoch that a producer is given. */
    private static final short LAST = Short.MAX_VALUE - 1;

    private final TransactionHand hand = new TransactionHand();

    /** Jepsen, Bufstream 0.1.0. */
    @Test
    void aLateEndDoesNotEndTheNextTransaction() {
        hand.init();
        hand.join(7, 0, 1);
        hand.abortAndBump(7, 0);
        hand.join(7, 1, 1);
        assertThat(hand.commitAndBump(7, 0)).isEqualTo("PRODUCER_FENCED");
        assertThat(hand.abortAndBump(7, 0)).isEqualTo("PRODUCER_FENCED");
        assertThat(hand.core.describe().phase()).isEqualTo(TransactionPhase.ONGOING);
    }

    /** KIP-890: a partition asks for what was delayed past the abort. */
    @Test
    void whatComesAfterTheEndDoesNotJoinTheNextTransaction() {
        hand.init();
        hand.abortAndBump(7, 0);
        assertThat(hand.join(7, 0, 1)).isEqualTo("PRODUCER_FENCED");
        hand.join(7, 1, 2);
        assertThat(hand.join(7, 0, 1)).isEqualTo("PRODUCER_FENCED");
        assertThat(hand.core.describe().partitions()).containsExactly(TransactionHand.partition(2));
    }

    /** apache/kafka#13608: of two transactions in the same epoch a partition knows which one it was checked for. */
    @Test
    void aCheckIsOfOneTransaction() {
        hand.init();
        assertThat(hand.join(7, 0, 1)).isEqualTo("0");
        hand.abort(7, 0);
        assertThat(hand.join(7, 0, true, 1)).isEqualTo("TRANSACTION_ABORTABLE");
        assertThat(hand.join(7, 0, 1)).isEqualTo("1");
        assertThat(hand.join(7, 0, true, 1)).isEqualTo("1");
        assertThat(TransactionNumber.isAfter(1, hand.marker().transaction())).isTrue();
    }

    /** apache/kafka#21176, KIP-1228. */
    @Test
    void aMarkerThatIsRepeatedIsTheSameAndNamesItsTransaction() {
        hand.init();
        hand.join(7, 0, 1);
        hand.markersAreAnswered = false;
        hand.commit(7, 0);
        TransactionMarker first = hand.marker();
        hand.pass(1_000);
        assertThat(hand.marker()).isEqualTo(first);
        hand.failOver();
        assertThat(hand.marker()).isEqualTo(first);
        assertThat(hand.markers).hasSize(3);
        hand.answerMarkers();
        hand.join(7, 0, 1);
        hand.commit(7, 0);
        assertThat(hand.marker().transaction()).isEqualTo(TransactionNumber.next(first.transaction()));
    }

    /** apache/kafka#19910. */
    @Test
    void anAbortInTheLastEpochLeadsToAnotherProducerId() {
        hand.has(new ProducerIdentity(3, LAST));
        hand.join(3, LAST, 1);
        assertThat(hand.init()).isEqualTo("8/0");
        assertThat(hand.marker()).isEqualTo(new TransactionMarker(3, Short.MAX_VALUE, 0, false));
    }

    /** apache/kafka#21506. */
    @Test
    void aTimeoutInTheLastEpochAndALateAbortLeadToAnotherProducerId() {
        hand.has(new ProducerIdentity(3, LAST));
        hand.join(3, LAST, 1);
        hand.pass(TIMEOUT_MILLIS);
        assertThat(hand.marker()).isEqualTo(new TransactionMarker(3, Short.MAX_VALUE, 0, false));
        assertThat(hand.abortAndBump(3, LAST)).isEqualTo("8/0");
        assertThat(hand.abortAndBump(3, LAST)).isEqualTo("8/0");
        assertThat(hand.join(8, 0, 1)).isEqualTo("1");
    }

    @Test
    void noPathLeadsToANegativeEpoch() {
        hand.has(new ProducerIdentity(3, LAST));
        assertThat(hand.init(3, LAST)).isEqualTo("8/0");
        hand.has(new ProducerIdentity(4, LAST));
        assertThat(hand.abortAndBump(4, LAST)).isEqualTo("9/0");
        hand.has(new ProducerIdentity(5, LAST));
        hand.join(5, LAST, 1);
        assertThat(hand.init(5, LAST)).isEqualTo("10/0");
        hand.has(new ProducerIdentity(6, LAST));
        hand.join(6, LAST, 1);
        hand.pass(TIMEOUT_MILLIS);
        assertThat(hand.init()).isEqualTo("11/0");
    }

    /** apache/kafka#22096. */
    @Test
    void whoHasNotHeardOfItsNewIdAsksWithTheOldOne() {
        hand.has(new ProducerIdentity(3, LAST));
        assertThat(hand.init(3, LAST)).isEqualTo("8/0");
        hand.failOver();
        assertThat(hand.init(3, LAST)).isEqualTo("8/0");
        hand.join(8, 0, 1);
        assertThat(hand.init(3, LAST)).isEqualTo("PRODUCER_FENCED");
        assertThat(hand.core.describe().phase()).isEqualTo(TransactionPhase.ONGOING);
    }

    /** apache/kafka#18758. */
    @Test
    void theEndAnswersAsWhomTheNextTransactionIsWritten() {
        hand.has(new ProducerIdentity(3, LAST));
        hand.join(3, LAST, 1);
        assertThat(hand.commitAndBump(3, LAST)).isEqualTo("8/0");
        assertThat(hand.marker()).isEqualTo(new TransactionMarker(3, Short.MAX_VALUE, 0, true));
        assertThat(hand.join(3, LAST, 1)).isEqualTo("INVALID_PRODUCER_ID_MAPPING");
        assertThat(hand.join(8, 0, 1)).isEqualTo("1");
    }

    /** apache/kafka#17822. As in Kafka the old identity may start again, but it gets a new producer id and cannot write as before. */
    @Test
    void aProducerWhoseIdHasExpiredGetsANewProducerId() {
        hand.init();
        hand.init();
        hand.now += TransactionHand.EXPIRATION_MILLIS;
        hand.rest();
        assertThat(hand.join(7, 1, 1)).isEqualTo("INVALID_PRODUCER_ID_MAPPING");
        assertThat(hand.init(7, 1)).isEqualTo("8/0");
        assertThat(hand.join(7, 1, 1)).isEqualTo("INVALID_PRODUCER_ID_MAPPING");
        assertThat(hand.init(7, 0)).as("an older instance").isEqualTo("PRODUCER_FENCED");
        assertThat(hand.join(8, 0, 1)).isEqualTo("0");
    }

    @Test
    void aKeptIdOutlivesAnOutageThatIsLongerThanItsExpiration() {
        hand.init();
        hand.now += 2 * TransactionHand.EXPIRATION_MILLIS;
        hand.core.keepAtLeast(1_000, hand.now);
        hand.rest();
        assertThat(hand.init(7, 0)).isEqualTo("7/1");
    }

    /** The first request of the Node.js client of Platformatic. */
    @Test
    void anUnknownIdAcceptsProducerZeroAndNeverGivesTwoInstancesOneEpoch() {
        assertThat(hand.init(0, 0)).isEqualTo("7/0");
        assertThat(hand.init(0, 0)).as("a retry, or a second instance").isEqualTo("7/1");
        assertThat(hand.join(7, 0, 1)).isEqualTo("PRODUCER_FENCED");
    }

    @Test
    void aLateCommitOfAnEmptyTransactionDoesNotCommitTheNextOne() {
        hand.init();
        assertThat(hand.commitAndBump(7, 0)).isEqualTo("7/1");
        hand.join(7, 1, 1);
        hand.commitAndBump(7, 0);
        assertThat(hand.core.describe().phase()).isEqualTo(TransactionPhase.ONGOING);
    }

    @Test
    void aLateBeginDoesNotAbortItsSendersTransaction() {
        assertThat(hand.begin(5, 2)).isEqualTo("7/0");
        assertThat(hand.begin(5, 2)).as("a retry").isEqualTo("7/0");
        hand.join(7, 0, 1);
        hand.failOver();
        assertThat(hand.begin(5, 2)).isEqualTo("OUT_OF_ORDER_SEQUENCE_NUMBER");
        assertThat(hand.begin(5, 1)).isEqualTo("OUT_OF_ORDER_SEQUENCE_NUMBER");
        assertThat(hand.core.describe().phase()).isEqualTo(TransactionPhase.ONGOING);
        assertThat(hand.begin(5, 3)).isEqualTo("7/2");
        assertThat(hand.begin(6, 1)).as("another sender").isEqualTo("7/3");
    }

    @Test
    void aLateForcedAbortSparesTheNextTransactionAndTheNextProducer() {
        hand.init();
        hand.join(7, 0, 1);
        long first = hand.now++;
        assertThat(hand.forceAbort(7, 0, first - 1))
                .as("an earlier one of the same epoch")
                .isEqualTo("INVALID_TXN_STATE");
        assertThat(hand.forceAbort(7, 0, first)).isEqualTo("7/2");

        assertThat(hand.init()).isEqualTo("7/3");
        assertThat(hand.forceAbort(7, 0, first)).isEqualTo("INVALID_TXN_STATE");
        hand.join(7, 3, 1);
        assertThat(hand.forceAbort(7, 0, first)).isEqualTo("INVALID_TXN_STATE");
        assertThat(hand.core.describe().phase()).isEqualTo(TransactionPhase.ONGOING);
    }

    /** apache/kafka#8239. */
    @Test
    void aFencingThatWasNotPersistedDidNotHappen() {
        hand.init();
        hand.join(7, 0, 1);
        for (int i = 0; i < 5; i++) {
            hand.core.initProducer(new InitProducer(TIMEOUT_MILLIS, -1, (short) -1), answer -> {}, hand.now);
            hand.failOver();
        }
        assertThat(hand.init()).isEqualTo("7/2");
    }

    /** redpanda#6018. */
    @Test
    void aPartitionIsOnRecordBeforeAnythingIsWrittenThere() {
        hand.init();
        AddPartitions request = new AddPartitions(7, (short) 0, List.of(TransactionHand.partition(1)), false);
        List<TransactionEffect> effects = hand.core.addPartitions(request, joined -> {}, hand.now);
        assertThat(effects).hasSize(2);
        assertThat(effects.get(0)).isInstanceOf(Persist.class);
        assertThat(effects.get(1)).isInstanceOf(Answer.class);
        hand.carryOut(effects);
        hand.failOver();
        hand.commit(7, 0);
        assertThat(hand.markers.get(0).partitions()).containsExactly(TransactionHand.partition(1));
    }

    /** redpanda#9571. */
    @Test
    void theJournalDecidesHowATransactionEnds() {
        hand.init();
        hand.join(7, 0, 1);
        hand.markersAreAnswered = false;
        hand.commitAndBump(7, 0);
        hand.failOver();
        assertThat(hand.abortAndBump(7, 0)).isEqualTo("INVALID_TXN_STATE");
        assertThat(hand.commitAndBump(7, 0)).isEqualTo("7/1");
        assertThat(hand.marker().commits()).isTrue();
    }

    /** redpanda#23131. */
    @Test
    void aTimeoutFences() {
        hand.init();
        hand.join(7, 0, 1);
        hand.pass(TIMEOUT_MILLIS);
        assertThat(hand.marker().epoch()).isEqualTo((short) 1);
        assertThat(hand.join(7, 0, 1)).isEqualTo("PRODUCER_FENCED");
        assertThat(hand.commitAndBump(7, 0)).isEqualTo("PRODUCER_FENCED");
        // who aborts knows what has become of it, and may go on, unless somebody else has come
        assertThat(hand.abortAndBump(7, 0)).isEqualTo("7/1");
        assertThat(hand.init()).isEqualTo("7/2");
        assertThat(hand.abortAndBump(7, 0)).isEqualTo("PRODUCER_FENCED");
    }

    /** apache/kafka#7687. */
    @Test
    void epochsAndNumbersOnlyGrow() {
        hand.init();
        int epoch = 0;
        int number = TransactionNumber.NONE;
        for (int i = 0; i < 20; i++) {
            hand.join(7, epoch, 1);
            if (i % 3 == 0) hand.failOver();
            if (i % 5 == 0) hand.pass(TIMEOUT_MILLIS);
            else hand.commitAndBump(7, epoch);
            TransactionMarker marker = hand.marker();
            assertThat((int) marker.epoch()).isEqualTo(++epoch);
            assertThat(TransactionNumber.isAfter(marker.transaction(), number)).isTrue();
            number = marker.transaction();
        }
    }

    /** apache/kafka#18448. */
    @Test
    void anEmptyTransactionCanBeCommittedAndWritesNoMarker() {
        hand.init();
        assertThat(hand.commitAndBump(7, 0)).isEqualTo("7/1");
        assertThat(hand.commitAndBump(7, 0)).as("a retry").isEqualTo("7/1");
        assertThat(hand.abortAndBump(7, 1)).isEqualTo("7/2");
        assertThat(hand.abortAndBump(7, 1)).as("a retry").isEqualTo("7/2");
        assertThat(hand.markers).isEmpty();
    }

    @Test
    void aCommitThatHasOvertakenItsRecordsIsRefused() {
        hand.init();
        assertThat(hand.commitUnlessEmpty(7, 0)).isEqualTo("INVALID_TXN_STATE");
        hand.join(7, 0, 1);
        assertThat(hand.commitUnlessEmpty(7, 0)).isEqualTo("7/1");
        assertThat(hand.commitUnlessEmpty(7, 0)).as("a retry").isEqualTo("7/1");
        assertThat(hand.commitUnlessEmpty(7, 1)).as("the next transaction").isEqualTo("INVALID_TXN_STATE");
    }

    /** flink-connector-kafka#321. */
    @Test
    void aCommitSaidTwiceIsDone() {
        hand.has(new ProducerIdentity(3, LAST));
        hand.join(3, LAST, 1);
        hand.commitAndBump(3, LAST);
        hand.failOver();
        assertThat(hand.commitAndBump(3, LAST)).isEqualTo("8/0");
        assertThat(hand.commit(3, LAST)).isEqualTo("3/" + LAST);
        hand.init();
        hand.join(8, 1, 1);
        assertThat(hand.commitAndBump(3, LAST)).isEqualTo("3/" + LAST);
        assertThat(hand.core.describe().phase()).isEqualTo(TransactionPhase.ONGOING);
    }

    @Test
    void aRequestWhoseAnswerWasLostIsAnsweredTheSame() {
        assertThat(hand.init()).isEqualTo("7/0");
        assertThat(hand.init(7, 0)).isEqualTo("7/1");
        assertThat(hand.init(7, 0)).isEqualTo("7/1");
        assertThat(hand.join(7, 1, 1)).isEqualTo(hand.join(7, 1, 1));
        hand.markersAreAnswered = false;
        assertThat(hand.commit(7, 1)).isEqualTo(hand.commit(7, 1));
        hand.answerMarkers();
        assertThat(hand.commit(7, 1)).isEqualTo("7/1");
        assertThat(hand.abort(7, 1)).isEqualTo("INVALID_TXN_STATE");
        assertThat(hand.join(7, 1, 1)).isNotEqualTo(WAITS);
        assertThat(hand.abortAndBump(7, 1)).isEqualTo("7/2");
        assertThat(hand.abortAndBump(7, 1)).isEqualTo("7/2");
    }
}
