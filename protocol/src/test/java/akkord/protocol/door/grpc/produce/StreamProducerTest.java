package akkord.protocol.door.grpc.produce;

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
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamProducerTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final long PATIENCE_MILLIS = 60_000;
    private static final int REQUESTS = 400;

    private final ExecutorService way = Executors.newSingleThreadExecutor();
    private final StreamProducer producer = new StreamProducer(7, Duration.ofMillis(1));

    @AfterEach
    void stop() {
        way.shutdownNow();
    }

    private static ByteBuffer batch(int number) {
        BatchBuilder batch = new BatchBuilder(BatchCompression.NONE, 100);
        for (int i = 0; i <= number % 3; i++) batch.add(number, null, ByteString.EMPTY, List.of());
        return batch.build();
    }

    /** Judges as a partition does. Its leaders come and go, with answers that are on their way. */
    private final class Partition {

        private final Random chance;
        private final List<Integer> written = new ArrayList<>();
        private short epoch;
        private int next;
        private int away;

        Partition(long seed) {
            chance = new Random(seed);
        }

        CompletableFuture<AppendResult> send(int number, ByteBuffer batch) {
            ByteBuffer sent = ByteBuffer.allocate(batch.remaining())
                    .put(batch.duplicate())
                    .flip();
            return CompletableFuture.supplyAsync(() -> take(number, sent), way);
        }

        private AppendResult take(int number, ByteBuffer batch) {
            if (away == 0 && chance.nextInt(40) == 0) away = 1 + chance.nextInt(8);
            if (away > 0 && away-- > 0) return refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            if (isWrong(number)) return refused(ErrorCode.INVALID_RECORD);
            boolean isLate = isLate(number);
            if (isLate && chance.nextBoolean()) return refused(ErrorCode.REQUEST_TIMED_OUT);
            AppendResult result = judge(number, batch);
            if (isLate) return refused(ErrorCode.REQUEST_TIMED_OUT);
            return chance.nextInt(40) == 0 ? refused(ErrorCode.LEADER_NOT_AVAILABLE) : result;
        }

        private AppendResult judge(int number, ByteBuffer batch) {
            short sentIn = RecordBatch.producerEpoch(batch, 0);
            int sequence = RecordBatch.baseSequence(batch, 0);
            assertThat(RecordBatch.isCrcValid(batch, 0)).isTrue();
            if (sentIn < epoch) return refused(ErrorCode.INVALID_PRODUCER_EPOCH);
            int expected = sentIn == epoch ? next : 0;
            if (sequence < expected) return new Appended(number, -1, 0);
            if (sequence > expected)
                return refused(
                        chance.nextBoolean()
                                ? ErrorCode.NOT_LEADER_OR_FOLLOWER
                                : ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
            epoch = sentIn;
            next = sequence + RecordBatch.recordCount(batch, 0);
            written.add(number);
            return new Appended(number, -1, 0);
        }
    }

    private static boolean isWrong(int number) {
        return number % 50 == 17;
    }

    /** Nobody hears whether it is written. */
    private static boolean isLate(int number) {
        return number % 100 == 31;
    }

    private static NotAppended refused(ErrorCode code) {
        return new NotAppended(new Refusal(code, "not now"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
    void eachRequestIsWrittenOnceAndInItsPlaceWhoeverLeads(long seed) {
        Partition partition = new Partition(seed);
        List<CompletableFuture<AppendResult>> answers = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            int number = i;
            ByteBuffer batch = batch(number);
            answers.add(producer.append(
                    PARTITION, batch, SteadyTime.millis() + PATIENCE_MILLIS, () -> partition.send(number, batch)));
            // as a client that has only so many under way
            if (i >= 30)
                answers.get(i - 30)
                        .orTimeout(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
        }
        List<Integer> taken = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++)
            if (answers.get(i).orTimeout(PATIENCE_MILLIS, TimeUnit.MILLISECONDS).join() instanceof Appended)
                taken.add(i);

        assertThat(taken.size()).isEqualTo(REQUESTS - REQUESTS / 50 - REQUESTS / 100);
        partition.written.removeIf(StreamProducerTest::isLate);
        assertThat(partition.written.equals(taken)).as("once, in order").isTrue();
    }

    @Test
    void whatNobodyTakesIsRefusedWhenItsTimeIsOver() {
        CompletableFuture<AppendResult> answer = producer.append(
                PARTITION,
                batch(0),
                SteadyTime.millis(),
                () -> CompletableFuture.completedFuture(refused(ErrorCode.LEADER_NOT_AVAILABLE)));
        assertThat(answer.orTimeout(PATIENCE_MILLIS, TimeUnit.MILLISECONDS).join())
                .isEqualTo(refused(ErrorCode.LEADER_NOT_AVAILABLE));
    }

    /** Every refusal for good takes an epoch. */
    @Test
    void whereItsEpochsHaveRunOutItGoesOnWithoutNumbers() {
        for (int i = 0; i <= Short.MAX_VALUE; i++) {
            ByteBuffer batch = batch(0);
            producer.append(PARTITION, batch, 0, () -> {
                assertThat(RecordBatch.producerId(batch, 0)).isEqualTo(7);
                return CompletableFuture.completedFuture(refused(ErrorCode.INVALID_RECORD));
            });
        }
        ByteBuffer last = batch(0);
        producer.append(PARTITION, last, 0, () -> CompletableFuture.completedFuture(new Appended(0, -1, 0)));
        assertThat(RecordBatch.producerId(last, 0)).isEqualTo(RecordBatch.NO_PRODUCER_ID);
        assertThat(RecordBatch.isCrcValid(last, 0)).isTrue();
    }
}
