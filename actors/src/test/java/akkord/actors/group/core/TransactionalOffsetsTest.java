package akkord.actors.group.core;

import static akkord.actors.group.core.Hand.METADATA_MAX;
import static akkord.actors.group.core.Hand.RETENTION;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply.OffsetsFetched;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRequest.CommitOffsets;
import akkord.protocol.group.GroupRequest.FetchOffsets;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.transaction.TransactionNumber;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Offsets committed in transactions: when they count, who waits for that, and what is late. */
class TransactionalOffsetsTest {

    private static final TopicPartition T0 = new TopicPartition("t", 0);

    private final Hand group = new Hand();
    private final HandProducer producer = new HandProducer(group, 7);
    private final HandProducer another = new HandProducer(group, 8);

    /** What whoever goes on from the offsets has to wait for. */
    private Map<String, Long> pending() {
        AtomicReference<OffsetsFetched> answer = new AtomicReference<>();
        group.run(group.core.fetch(new FetchOffsets(null, null, -1, true), answer::set, group.now));
        Map<String, Long> pending = new HashMap<>();
        if (answer.get().pending() != null)
            answer.get().pending().forEach(each -> pending.put(each.partition().toString(), each.offset()));
        return pending;
    }

    @Test
    void theyCountOnceTheTransactionIsCommitted() {
        group.commit("", -1, "t", 0, 5);
        assertThat(producer.commit("t", 0, 9)).isNull();
        assertThat(producer.commit("t", 1, 3)).isNull();

        for (int restart = 0; restart < 3; restart++) {
            assertThat(group.offsets()).isEqualTo(Map.of("t-0", 5L));
            assertThat(pending()).isEqualTo(Map.of("t-0", 9L, "t-1", 3L));
            if (restart == 0) group.restart();
            else group.restartFromSnapshot();
        }
        producer.end(true);

        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 9L, "t-1", 3L));
        assertThat(pending()).isEmpty();
        group.restart();
        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 9L, "t-1", 3L));
    }

    @Test
    void thoseOfAnAbortedTransactionAreForgotten() {
        producer.commit("t", 0, 9);
        assertThat(group.phase()).as("there is a group").isEqualTo(GroupPhase.EMPTY);
        producer.end(false);
        assertThat(group.offsets()).isEmpty();
        assertThat(pending()).isEmpty();
        assertThat(group.phase()).as("nothing of it is left").isEqualTo(GroupPhase.DEAD);
    }

    @Test
    void anEndThatIsSaidAgainIsAnsweredAndEndsNothingElse() {
        producer.transaction = Integer.MAX_VALUE;
        producer.commit("t", 0, 9);
        producer.end(true);
        assertThat(producer.transaction).isZero();
        producer.commit("t", 0, 20);
        int events = group.journal.size();

        producer.end(Integer.MAX_VALUE, true);
        producer.end(Integer.MAX_VALUE, false);

        assertThat(group.journal).as("events").hasSize(events);
        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 9L));
        assertThat(pending()).isEqualTo(Map.of("t-0", 20L));
        producer.end(true);
        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 20L));
    }

    @Test
    void whatTheCoordinatorHasSaidIsNothingWorthOnceTheTransactionHasEnded() {
        CommitOffsets commit = new CommitOffsets("", null, -1, List.of(HandProducer.offset("t", 0, 9)));
        AtomicReference<ErrorCode> first = producer.send(commit);
        AtomicReference<ErrorCode> again = producer.send(commit);
        producer.end(producer.transaction, true);
        producer.verify();
        producer.verify();
        assertThat(first).hasValue(ErrorCode.TRANSACTION_ABORTABLE);
        assertThat(again).hasValue(ErrorCode.TRANSACTION_ABORTABLE);
        assertThat(pending()).as("nobody would end it").isEmpty();
        assertThat(group.phase()).isEqualTo(GroupPhase.DEAD);

        AtomicReference<ErrorCode> next = producer.send(commit);
        producer.end(producer.transaction, true);
        producer.transaction++;
        producer.verify();
        assertThat(next).as("of the next transaction").hasValue(null);
        assertThat(pending()).isEqualTo(Map.of("t-0", 9L));
    }

    /** Its epoch does not say either in which transaction it has sent something. */
    @Test
    void whoStaysInItsEpochAsksAgainWhenATransactionHasEndedMeanwhile() {
        HandProducer classic = new HandProducer(group, 9, false);
        CommitOffsets commit = new CommitOffsets("", null, -1, List.of(HandProducer.offset("t", 0, 9)));
        AtomicReference<ErrorCode> late = classic.send(commit);
        classic.end(false);
        classic.verify();
        assertThat(late).hasValue(ErrorCode.CONCURRENT_TRANSACTIONS);
        assertThat(pending()).isEmpty();
        assertThat(classic.commit("t", 0, 10)).isNull();
    }

    @Test
    void whatTheCoordinatorRefusesIsNotKept() {
        CommitOffsets commit = new CommitOffsets("", null, -1, List.of(HandProducer.offset("t", 0, 9)));
        AtomicReference<ErrorCode> answer = producer.send(commit);
        assertThat(group.core.isIdle()).as("somebody waits").isFalse();
        producer.refuse(ErrorCode.PRODUCER_FENCED);
        assertThat(answer).hasValue(ErrorCode.PRODUCER_FENCED);
        assertThat(group.core.isIdle()).isTrue();
        assertThat(group.journal).isEmpty();
    }

    @Test
    void aLaterCommitIsNotReplacedByTheEndOfAnEarlierTransaction() {
        producer.commit("t", 0, 5);
        producer.commit("t", 1, 5);
        another.commit("t", 0, 8);
        another.commit("t", 1, 8);
        producer.commit("t", 1, 9);
        group.commit("", -1, "t", 2, 3);
        producer.commit("t", 2, 1);
        group.commit("", -1, "t", 2, 4);
        assertThat(pending()).as("whatever becomes of the transaction").doesNotContainKey("t-2");
        group.restartFromSnapshot();

        another.end(true);
        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 8L, "t-1", 8L, "t-2", 4L));
        assertThat(pending()).isEqualTo(Map.of("t-1", 9L));
        producer.end(true);
        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 8L, "t-1", 9L, "t-2", 4L));
    }

    @Test
    void ofTwoTransactionsTheLaterOffsetCountsInWhateverOrderTheyEnd() {
        producer.commit("t", 0, 5);
        another.commit("t", 0, 8);
        producer.end(true);
        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 5L));
        assertThat(pending()).isEqualTo(Map.of("t-0", 8L));
        another.end(false);
        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 5L));
    }

    @Test
    void aTransactionThatHangsIsEndedByForceUnlessItsProducerHasGoneOn() {
        producer.epoch = 3;
        producer.commit("t", 0, 5);
        producer.epoch = 2;
        producer.end(TransactionNumber.NONE, false);
        assertThat(pending()).isEqualTo(Map.of("t-0", 5L));
        producer.epoch = 3;
        producer.end(TransactionNumber.NONE, false);
        assertThat(pending()).isEmpty();
    }

    @Test
    void membersOfAnotherGenerationCommitNothing() {
        assertThat(producer.commit("m", null, 1, "t", 0, 1)).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        List<String> ids = group.stable(2);
        assertThat(producer.commit(ids.get(0), null, 1, "t", 0, 5)).isNull();
        assertThat(producer.commit(ids.get(0), null, 0, "t", 0, 6)).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(producer.commit("stranger", null, 1, "t", 0, 6)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(producer.commit("stranger", null, -1, "t", 0, 6)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(pending()).isEqualTo(Map.of("t-0", 5L));
        assertThat(producer.commit("t", 0, 7)).as("by a producer of old").isNull();
        assertThat(pending()).isEqualTo(Map.of("t-0", 7L));
    }

    @Test
    void whoHasLostAPartitionCannotCommitItAndItsNextReaderWaits() {
        List<String> ids = group.stable(2);
        producer.commit(ids.get(0), null, 1, "t", 0, 5);
        var leader = group.join(ids.get(0), "t");
        assertThat(producer.commit(ids.get(1), null, 1, "t", 1, 4))
                .as("preparing")
                .isNull();
        group.join(ids.get(1), "t");
        assertThat(leader.get().generation()).isEqualTo(2);

        assertThat(producer.commit(ids.get(0), null, 1, "t", 0, 6)).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(producer.commit(ids.get(0), null, 2, "t", 0, 6))
                .as("its client could not go on otherwise")
                .isNull();
        assertThat(pending()).isEqualTo(Map.of("t-0", 6L, "t-1", 4L));
    }

    @Test
    void whoeverTakesTheNameOfAStaticMemberFencesTheFormerOne() {
        var joining = group.join(Hand.request("", "fixed", "range", "t"));
        group.pass(Hand.INITIAL_DELAY);
        String former = joining.get().memberId();
        group.sync(former, 1, Map.of());
        assertThat(producer.commit(former, "fixed", 1, "t", 0, 5)).isNull();
        group.join(Hand.request("", "fixed", "range", "t"));
        assertThat(producer.commit(former, "fixed", 1, "t", 0, 6)).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    }

    @Test
    void membersOfTheConsumerProtocolCommitInTheirEpoch() {
        group.image = new Topics().with("t", 1, 2).image();
        HandMember member = new HandMember(group, "a");
        member.join("t");
        assertThat(producer.commit("a", null, member.epoch, "t", 0, 5)).isNull();
        assertThat(producer.commit("a", null, member.epoch + 1, "t", 0, 6)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(producer.commit("b", null, member.epoch, "t", 0, 6)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(producer.commit("t", 0, 7)).as("by a producer of old").isNull();
        producer.end(true);
        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 7L));
    }

    /** Kafka's producers may leave unsaid whose offsets they commit. */
    @Test
    void whoCouldSayWhichMemberItIsAndDoesNotIsNone() {
        CommitOffsets commit =
                new CommitOffsets("", null, -1, List.of(HandProducer.offset("t", 0, 9)), GroupRequest.Dialect.MEMBERS);
        AtomicReference<ErrorCode> whileItIsEmpty = producer.send(commit);
        producer.verify();
        assertThat(whileItIsEmpty).hasValue(null);
        group.image = new Topics().with("t", 1).image();
        new HandMember(group, "a").join("t");
        AtomicReference<ErrorCode> besideMembers = producer.send(commit);
        producer.verify();
        assertThat(besideMembers).hasValue(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(producer.commit("t", 0, 9)).isNull();
    }

    @Test
    void aShareGroupHasNoSuchOffsets() {
        group.image = new Topics().with("t", 1, 2).image();
        new HandSharer(group, "a").join("t");
        assertThat(producer.commit("t", 0, 5)).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    }

    @Test
    void nothingComesOfAgeWhereATransactionIsOpen() {
        group.commit("", -1, "t", 0, 3);
        group.commit("", -1, "t", 1, 3);
        group.now += RETENTION;
        producer.commit("t", 0, 9);
        group.run(group.core.sweep(group.now));
        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 3L));
        assertThat(group.core.nextExpiryMillis()).as("nothing to look for").isEqualTo(Long.MAX_VALUE);

        producer.end(false);
        assertThat(group.core.nextExpiryMillis()).isEqualTo(group.now);
        group.run(group.core.sweep(group.now));
        assertThat(group.phase()).isEqualTo(GroupPhase.DEAD);
    }

    @Test
    void aGroupThatHadMembersStaysAsLongAsATransactionIsOpen() {
        List<String> ids = group.stable(1);
        producer.commit(ids.get(0), null, 1, "t", 0, 9);
        group.leave(ids.get(0), null);
        group.run(group.core.sweep(group.now + RETENTION));
        producer.end(true);
        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 9L));
    }

    @Test
    void whatIsDeletedDoesNotComeBackWithTheTransaction() {
        group.commit("", -1, "t", 1, 3);
        producer.commit("t", 0, 9);
        assertThat(group.deleteOffsets(T0).refusals().get(0)).isNull();
        assertThat(pending()).isEmpty();
        producer.end(true);
        assertThat(group.offsets()).isEqualTo(Map.of("t-1", 3L));

        producer.commit("t", 0, 10);
        assertThat(group.delete()).isNull();
        producer.end(true);
        assertThat(group.phase()).isEqualTo(GroupPhase.DEAD);
        group.restart();
        assertThat(group.phase()).isEqualTo(GroupPhase.DEAD);
    }

    @Test
    void eachOffsetIsAnsweredForItself() {
        OffsetToCommit longNote =
                new OffsetToCommit(new TopicPartition("t", 1), TopicId.ZERO, 4, 3, "x".repeat(METADATA_MAX + 1), -1);
        AtomicReference<ErrorCode> answer = producer.send(
                new GroupRequest.CommitOffsets("", null, -1, List.of(longNote, HandProducer.offset("t", 0, 9))));
        producer.verify();
        assertThat(answer).hasValue(ErrorCode.OFFSET_METADATA_TOO_LARGE);
        assertThat(pending()).isEqualTo(Map.of("t-0", 9L));
    }
}
