package akkord.protocol.services.client;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.services.client.Appender.AfterFailure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AppenderTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> log = new ArrayList<>();
    private final List<List<String>> batches = new ArrayList<>();
    private final List<String> results = new ArrayList<>();
    private CompletableFuture<Void> leader = completedFuture(null);

    @Test
    void writesThatArriveDuringABatchShareTheNextAndGetTheirOwnOffsets() {
        Appender<String> appender = appender(1 << 20, AfterFailure.TRY_WAITING);
        leader = new CompletableFuture<>();
        append(appender, "a");
        runTasks();
        append(appender, "b+c", "d");
        runTasks();
        assertThat(batches).hasSize(1);

        leader.complete(null);
        runTasks();

        assertThat(batches).containsExactly(List.of("a"), List.of("b", "c", "d"));
        assertThat(results).containsExactly("a at 0", "b+c at 2", "d at 3");
    }

    @Test
    void everyChoiceOfRefusedRecordsFailsOnlyThoseAndKeepsTheOrder() {
        for (int bad = 0; bad < 1 << 7; bad++) {
            List.of(log, results).forEach(List::clear);
            Appender<String> appender = appender(150, AfterFailure.FAIL_WAITING);
            List<String> expected = new ArrayList<>();
            for (int index = 0, offset = 0; index < 7; index++) {
                boolean isBad = (bad >> index & 1) == 1;
                append(appender, isBad ? "bad" : "m" + index);
                expected.add(isBad ? "bad INVALID_RECORD" : "m" + index + " at " + offset++);
            }
            runTasks();
            assertThat(results).isEqualTo(expected);
        }
    }

    @Test
    void oneRefusedRecordAmongAThousandCostsAboutTwentyBatches() {
        Appender<String> appender = appender(1 << 20, AfterFailure.TRY_WAITING);
        for (int index = 0; index < 1000; index++) append(appender, index == 333 ? "bad" : "good");
        runTasks();

        assertThat(log).hasSize(999);
        assertThat(batches).hasSizeLessThanOrEqualTo(21);
    }

    @Test
    void theWritesBehindAFailedBatchAreTriedOrFailedAsChosen() {
        append(appender(1, AfterFailure.TRY_WAITING), "lost", "a");
        runTasks();
        Appender<String> failing = appender(1, AfterFailure.FAIL_WAITING);
        append(failing, "lost", "b");
        runTasks();
        append(failing, "c");
        runTasks();

        assertThat(results)
                .containsExactly(
                        "lost REQUEST_TIMED_OUT", "a at 0", "lost REQUEST_TIMED_OUT", "b REQUEST_TIMED_OUT", "c at 1");
    }

    @Test
    void aGateThatRefusesOrThrowsDoesNotHoldUpLaterWrites() {
        append(appender(1, AfterFailure.TRY_WAITING), "barred", "unchecked", "a");
        runTasks();

        assertThat(results).containsExactly("barred POLICY_VIOLATION", "unchecked NOT_COORDINATOR", "a at 0");
        assertThat(batches).containsExactly(List.of("a"));
    }

    private Appender<String> appender(long batchBytes, AfterFailure afterFailure) {
        Appender.Gate<String> gate = (to, batch) -> {
            if (batch.get(0).sender().equals("unchecked"))
                throw new RefusedException(ErrorCode.NOT_COORDINATOR, "away");
            if (!batch.get(0).sender().equals("barred")) return completedFuture(batch);
            batch.get(0).fail(new RefusedException(ErrorCode.POLICY_VIOLATION, "full"));
            return completedFuture(batch.subList(1, batch.size()));
        };
        return new Appender<>((to, records) -> store(records), gate, batchBytes, afterFailure, tasks::add);
    }

    private CompletionStage<Long> store(List<LogRecord> records) {
        List<String> keys = records.stream().map(LogRecord::keyText).toList();
        batches.add(keys);
        if (keys.contains("bad")) throw new RefusedException(ErrorCode.INVALID_RECORD, "bad");
        if (keys.contains("lost")) return failedFuture(new RefusedException(ErrorCode.REQUEST_TIMED_OUT, "lost"));
        log.addAll(keys);
        return leader.thenApply(answered -> (long) log.size() - keys.size());
    }

    /** The keys of one write have a plus between them. */
    private void append(Appender<String> appender, String... writes) {
        for (String write : writes)
            appender.append(
                    PARTITION,
                    write,
                    Stream.of(write.split("[+]"))
                            .map(key -> new LogRecord(copyFromUtf8(key), null, List.of()))
                            .toList(),
                    (offset, failure) -> results.add(write
                            + (failure == null
                                    ? " at " + offset
                                    : " " + CallFailure.of(failure).reason())));
    }

    private void runTasks() {
        while (!tasks.isEmpty()) tasks.remove().run();
    }
}
