package akkord.protocol.services.client;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.services.client.Appender.Linger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** When batches leave, by a clock that the test moves. A write is named by its partition's letter and a number. */
class AppenderRoundsTest {

    private static final int BATCH_BYTES_MAX = 1000;

    private final Node node = new Node(Linger.FOR_SENDERS);

    @Test
    void aBatchLeavesWhenAsManyWritesHaveComeAsWereAcknowledged() {
        node.write("a1", "a2").after(10).write("a3").ends('a').write("a4");
        assertThat(node.left).containsExactly("a1 a2");

        node.write("a5");
        assertThat(node.left).containsExactly("a1 a2", "a3 a4 a5");
    }

    @Test
    void sendersThatDoNotReturnAreAwaitedForHalfOfTheLastBatchsTime() {
        node.write("a1").after(10).write("a2").ends('a').after(4);
        assertThat(node.left).containsExactly("a1");

        node.after(1);
        assertThat(node.left).containsExactly("a1", "a2");
    }

    @Test
    void aFastBatchAndAFullOneAreNotAwaited() {
        node.write("a1").after(1).write("a2").ends('a');
        String large = "a3" + "x".repeat(BATCH_BYTES_MAX);
        node.write("a4", "a5").after(10).ends('a').after(10).ends('a').write(large);

        assertThat(node.left).containsExactly("a1", "a2", "a4 a5", large);
    }

    @Test
    void partitionsThatHaveLeftTogetherWaitForEachOther() {
        together(node).after(6).ends('a').write("a3").after(3);
        assertThat(node.left).isEmpty();

        node.ends('b').write("b3");
        assertThat(node.left).containsExactly("a3", "b3");
    }

    @Test
    void aPartitionWhoseLeaderIsSilentHoldsUpTheOthersOnlyOnce() {
        together(node).after(6).ends('a').write("a3").after(5);
        assertThat(node.left).isEmpty();

        node.after(1).after(6).ends('a').write("a4");
        assertThat(node.left).containsExactly("a3", "a4");
    }

    @Test
    void aTopicMayWaitForBatchesAloneOrForNothing() {
        for (Linger linger : List.of(Linger.FOR_BATCHES, Linger.NEVER))
            assertThat(new Node(linger).write("a1", "a2").after(10).write("a3").ends('a').left)
                    .containsExactly("a1 a2", "a3");
    }

    @Test
    void everyWriteLeavesInOrderAndWaitsNoLongerThanItsPartitionsLastBatchTook() {
        for (int seed = 0; seed < 2000; seed++) {
            Random random = new Random(seed);
            Node busy = new Node(Linger.values()[seed % Linger.values().length]);
            for (int step = 0; step < 200; step++) {
                char partition = (char) ('a' + random.nextInt(4));
                switch (random.nextInt(7)) {
                    case 0, 1, 2 -> busy.write(partition + "" + step + "x".repeat(random.nextInt(20) == 0 ? 900 : 0));
                    case 3, 4 -> busy.ends(partition);
                    case 5 -> busy.after(random.nextInt(12));
                    default -> busy.end(partition, random.nextInt(5) > 0);
                }
            }
            for (int step = 0; step < 200; step++)
                busy.after(20).ends('a').ends('b').ends('c').ends('d');
            assertThat(busy.lines.values()).as("seed " + seed).allMatch(line -> line.unsent.isEmpty());
        }
    }

    /** Brings two partitions into one round, whose batches are under way. */
    private static Node together(Node node) {
        node.write("a1", "b1").after(10).ends('a').ends('b').write("a2", "b2");
        assertThat(node.left).containsExactly("a1", "b1", "a2", "b2");
        node.left.clear();
        return node;
    }

    private static final class Line {
        final Queue<String> unsent = new ArrayDeque<>();
        CompletableFuture<Long> batch = completedFuture(0L);
        long leftAt;
        long lastBatchNanos;

        /** Since when the line has had writes and no batch under way. */
        long readyAt;
    }

    private record Timer(long due, Runnable task) {}

    private static final class Node implements Appender.Clock, Appender.Store {
        final List<String> left = new ArrayList<>();
        final Map<Character, Line> lines = new HashMap<>();
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::due));
        private final List<String> faults = new ArrayList<>();
        private final Appender<String> appender;
        private long now;

        Node(Linger linger) {
            Appender.Gate<String> gate = new Appender.Gate<>() {
                @Override
                public CompletionStage<List<Appender.Write<String>>> admit(
                        TopicPartition to, List<Appender.Write<String>> batch) {
                    return completedFuture(batch);
                }

                @Override
                public Linger linger(String topic) {
                    return linger;
                }
            };
            appender = new Appender<>(this, gate, BATCH_BYTES_MAX, Appender.AfterFailure.TRY_WAITING, tasks::add, this);
        }

        Node write(String... keys) {
            for (String key : keys) {
                Line line = line(key.charAt(0));
                if (line.unsent.isEmpty()) line.readyAt = now;
                line.unsent.add(key);
                appender.append(
                        new TopicPartition("t", key.charAt(0)),
                        key,
                        List.of(new LogRecord(copyFromUtf8(key), null, List.of())),
                        (offset, failure) -> {});
            }
            return runTasks();
        }

        Node ends(char partition) {
            return end(partition, true);
        }

        Node end(char partition, boolean isStored) {
            Line line = line(partition);
            if (line.batch.isDone()) return this;
            line.lastBatchNanos = now - line.leftAt;
            line.readyAt = now;
            if (isStored) line.batch.complete(0L);
            else line.batch.completeExceptionally(new RefusedException(ErrorCode.REQUEST_TIMED_OUT, "lost"));
            return runTasks();
        }

        Node after(long millis) {
            long until = now + MILLISECONDS.toNanos(millis);
            while (!timers.isEmpty() && timers.element().due <= until) {
                now = timers.element().due;
                timers.remove().task.run();
                runTasks();
            }
            now = until;
            return this;
        }

        @Override
        public void after(long nanos, Runnable task) {
            timers.add(new Timer(now + nanos, task));
        }

        @Override
        public long nanos() {
            return now;
        }

        /** Notes faults, because the appender would take an exception for the batch's failure. */
        @Override
        public CompletionStage<Long> append(TopicPartition partition, List<LogRecord> records) {
            Line line = line((char) partition.partition());
            List<String> keys = records.stream().map(LogRecord::keyText).toList();
            if (!line.batch.isDone()) faults.add(keys + " left while a batch was under way");
            if (now - line.readyAt > line.lastBatchNanos) faults.add(keys + " waited too long");
            for (String key : keys) if (!key.equals(line.unsent.poll())) faults.add(key + " left out of order");
            left.add(String.join(" ", keys));
            line.leftAt = now;
            line.batch = new CompletableFuture<>();
            return line.batch;
        }

        private Line line(char partition) {
            return lines.computeIfAbsent(partition, first -> new Line());
        }

        private Node runTasks() {
            while (!tasks.isEmpty()) tasks.remove().run();
            assertThat(faults).isEmpty();
            return this;
        }
    }
}
