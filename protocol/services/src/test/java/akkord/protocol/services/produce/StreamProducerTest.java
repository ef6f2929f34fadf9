package akkord.protocol.services.produce;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.Appended;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.time.SteadyTime;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The wiring of the shell, and orders of events that once went wrong. The rules have a simulator of their own. */
class StreamProducerTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final Appended APPENDED = new Appended(0, -1, 0);

    private final StreamProducer producer = new StreamProducer(7, Duration.ofMillis(1));

    /** Each attempt as "name epoch/sequence". */
    private final List<String> sent = new ArrayList<>();

    private final List<CompletableFuture<AppendResult>> responses = new ArrayList<>();

    private static ByteBuffer batch() {
        BatchBuilder batch = new BatchBuilder(BatchCompression.NONE, 100);
        for (int i = 0; i < 2; i++) batch.add(1, null, ByteString.EMPTY, List.of());
        return batch.build();
    }

    private CompletableFuture<AppendResult> append(String name) {
        ByteBuffer batch = batch();
        return producer.append(PARTITION, batch, Long.MAX_VALUE, () -> {
            assertThat(RecordBatch.isCrcValid(batch, 0)).isTrue();
            sent.add(name + " " + RecordBatch.producerEpoch(batch, 0) + "/" + RecordBatch.baseSequence(batch, 0));
            CompletableFuture<AppendResult> response = new CompletableFuture<>();
            responses.add(response);
            return response;
        });
    }

    private void respond(String attempt, AppendResult result) {
        responses.get(sent.lastIndexOf(attempt)).complete(result);
    }

    private static NotAppended refused(ErrorCode code) {
        return new NotAppended(new Refusal(code, "not now"));
    }

    /** Otherwise the new epoch can overtake that attempt, and the partition refuses it as INVALID_PRODUCER_EPOCH. */
    @Test
    void theNextEpochBeginsOnlyWhenNoAttemptOfTheLastIsInFlight() {
        CompletableFuture<AppendResult> invalid = append("a");
        append("b");
        CompletableFuture<AppendResult> slow = append("c");
        respond("a 0/0", refused(ErrorCode.INVALID_RECORD));
        respond("b 0/2", refused(ErrorCode.NOT_LEADER_OR_FOLLOWER));
        assertThat(sent).containsExactly("a 0/0", "b 0/2", "c 0/4");

        respond("c 0/4", refused(ErrorCode.NOT_LEADER_OR_FOLLOWER));
        respond("b 1/0", APPENDED);
        respond("c 1/2", APPENDED);
        assertThat(invalid).isCompletedWithValue(refused(ErrorCode.INVALID_RECORD));
        assertThat(slow).isCompletedWithValue(APPENDED);
    }

    /** Both first attempts may be in the log, so new numbers would store the second request twice. */
    @Test
    void aRefusedRetryDoesNotRenumberTheRequestsBehindIt() {
        append("a");
        append("b");
        respond("a 0/0", refused(ErrorCode.LEADER_NOT_AVAILABLE));
        respond("b 0/2", refused(ErrorCode.LEADER_NOT_AVAILABLE));
        respond("a 0/0", refused(ErrorCode.NOT_ENOUGH_REPLICAS));
        assertThat(sent).containsExactly("a 0/0", "b 0/2", "a 0/0", "b 0/2");
    }

    @Test
    void aRequestIsRetriedAfterAPauseUntilALeaderTakesIt() {
        AtomicInteger attempts = new AtomicInteger();
        CompletableFuture<AppendResult> result = producer.append(
                PARTITION,
                batch(),
                Long.MAX_VALUE,
                () -> CompletableFuture.completedFuture(
                        attempts.incrementAndGet() < 5 ? refused(ErrorCode.LEADER_NOT_AVAILABLE) : APPENDED));
        assertThat(result.orTimeout(1, TimeUnit.MINUTES).join()).isEqualTo(APPENDED);
    }

    @Test
    void aRequestIsRefusedAtItsDeadline() {
        CompletableFuture<AppendResult> result = producer.append(
                PARTITION,
                batch(),
                SteadyTime.millis(),
                () -> CompletableFuture.completedFuture(refused(ErrorCode.LEADER_NOT_AVAILABLE)));
        assertThat(result).isCompletedWithValue(refused(ErrorCode.LEADER_NOT_AVAILABLE));
    }

    @Test
    void aWriteThatThrowsFailsOnlyItsOwnRequest() {
        CompletableFuture<AppendResult> result = producer.append(PARTITION, batch(), Long.MAX_VALUE, () -> {
            throw new IllegalStateException("broken");
        });
        assertThat(result.join()).isInstanceOf(NotAppended.class);
        append("next");
        assertThat(sent).containsExactly("next 1/0");
    }

    /** Every final refusal takes an epoch. */
    @Test
    void batchesHaveNoNumbersOnceTheEpochsAreUsedUp() {
        for (int i = 0; i <= Short.MAX_VALUE; i++) {
            ByteBuffer batch = batch();
            producer.append(
                    PARTITION,
                    batch,
                    Long.MAX_VALUE,
                    () -> CompletableFuture.completedFuture(refused(ErrorCode.INVALID_RECORD)));
            assertThat(RecordBatch.producerId(batch, 0)).isEqualTo(7);
        }
        CompletableFuture<AppendResult> last = append("last");
        respond("last -1/-1", refused(ErrorCode.LEADER_NOT_AVAILABLE));
        assertThat(last).isCompletedWithValue(refused(ErrorCode.LEADER_NOT_AVAILABLE));
    }

    @Test
    void ofPartitionsThatHaveRefusedItOnlyTheEpochsAreKept() {
        for (short epoch = 0; epoch < 3; epoch++)
            for (int partition = 0; partition < 640; partition++) {
                ByteBuffer batch = batch();
                producer.append(
                                new TopicPartition("t", partition),
                                batch,
                                Long.MAX_VALUE,
                                () -> CompletableFuture.completedFuture(refused(ErrorCode.POLICY_VIOLATION)))
                        .join();
                assertThat(RecordBatch.producerEpoch(batch, 0)).isEqualTo(epoch);
            }
        assertThat(producer.partitionCount()).isEqualTo(10);

        append("a");
        respond("a 3/0", APPENDED);
        append("b");
        assertThat(sent).containsExactly("a 3/0", "b 3/2");
    }
}
