package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.folders.NodeLogs;
import akkord.persistence.folders.PlacedLog;
import akkord.persistence.folders.PlacedLog.Outcome;
import akkord.persistence.log.file.Force;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log moves from one folder of its node to another while it is used, or its node ends, or a disk fails. */
@Tag("slow")
class LogMoveTest {

    private static final long SEED = Long.getLong("seed", new Random().nextLong());
    private static final int ROUNDS = Integer.getInteger("rounds", 60);
    private static final TopicSettings SETTINGS = TestLogs.settings("segment.bytes", "1500", "retention.ms", "-1");

    @TempDir
    Path folder;

    @Test
    void aLogGoesOnInTheOtherFolderAndLeavesNothingBehind() throws IOException {
        Path root = folder.resolve("live");
        try (TwoFolders f = new TwoFolders(root)) {
            PlacedLog log = f.open(SETTINGS);
            TestLogs.fill(log.log(), 40);
            Path from = f.isIn(f.own) ? f.own : f.second;
            Path to = f.isIn(f.own) ? f.second : f.own;
            LogReader reader = log.log().reader();

            Outcome outcome = TwoFolders.move(log, to, () -> TestLogs.fill(log.log(), 2));

            assertThat(outcome).isEqualTo(new Outcome.Moved(to));
            assertThat(log.log().logEndOffset()).isEqualTo(126);
            TestLogs.fill(log.log(), 1);
            assertThat(TestLogs.readAll(log.log(), 0)).hasSize(43);
            // who has found it before reads on
            try (LogSlice slice = reader.read(126, 129, 1000, true)) {
                assertThat(slice.length()).isPositive();
            }
            assertThat(f.logs.of(TestLogs.PARTITION)).isEqualTo(to);
            f.logs.close();
            assertThat(f.isIn(from)).isFalse();
            assertThat(f.isIn(to)).isTrue();
        }
        try (TwoFolders f = new TwoFolders(root)) {
            assertThat(TestLogs.readAll(f.open(SETTINGS).log(), 0)).hasSize(43);
        }
    }

    /** Whatever its owner does to it meanwhile; the truth is a list of batches. */
    @Test
    void aMoveCopiesWhatTheLogHasBecomeMeanwhile() throws IOException {
        System.out.println("-Dseed=" + SEED);
        for (int round = 0; round < ROUNDS; round++) {
            Random random = new Random(SEED + round);
            Path root = folder.resolve("round-" + round);
            List<Long> expected;
            long start;
            try (TwoFolders f = new TwoFolders(root)) {
                PlacedLog log = f.open(SETTINGS);
                TestLogs.fill(log.log(), random.nextInt(40));
                for (int move = 0; move < 3; move++) {
                    Path here = f.logs.of(TestLogs.PARTITION);
                    Outcome outcome = TwoFolders.move(log, f.own.equals(here) ? f.second : f.own, () -> {
                        for (int steps = random.nextInt(6); steps > 0; steps--) change(log.log(), random);
                    });
                    assertThat(outcome).as("seed " + (SEED + round)).isInstanceOf(Outcome.Moved.class);
                }
                start = log.log().logStartOffset();
                expected = TestLogs.readAll(log.log(), start);
            }
            try (TwoFolders f = new TwoFolders(root)) {
                PartitionLog log = f.open(SETTINGS).log();
                assertThat(log.logStartOffset()).as("seed " + (SEED + round)).isEqualTo(start);
                assertThat(TestLogs.readAll(log, start))
                        .as("seed " + (SEED + round))
                        .isEqualTo(expected);
            }
            LogFixture.remove(root);
        }
    }

    private static void change(PartitionLog log, Random random) throws IOException {
        long records = log.logEndOffset() - log.logStartOffset();
        switch (random.nextInt(6)) {
            case 0 -> log.truncateTo(log.logEndOffset() - random.nextLong(records / 2 + 1));
            case 1 -> log.advanceLogStart(log.logStartOffset() + random.nextLong(records / 2 + 1));
            case 2 -> {
                if (random.nextInt(4) == 0) log.truncateFullyAndStartAt(log.logEndOffset() + 5);
            }
            default -> TestLogs.fill(log, 1 + random.nextInt(15), 20 + random.nextInt(300), log.latestEpoch() + 1);
        }
    }

    /** The folders are kept as they stand at each force; a start from any of them finds one log, whole. */
    @Test
    void whereverAKillComesOneWholeLogIsLeft() throws IOException {
        for (boolean back : new boolean[] {false, true}) {
            Path root = Files.createDirectories(folder.resolve("live-" + back));
            List<Path> pictures = new ArrayList<>();
            AtomicBoolean taking = new AtomicBoolean();
            Force camera = new Force() {
                @Override
                public synchronized void file(Path path, FileChannel channel) throws IOException {
                    take();
                }

                @Override
                public synchronized void folder(Path forced) throws IOException {
                    take();
                }

                private void take() throws IOException {
                    if (!taking.get()) return;
                    Path picture = folder.resolve("picture-" + back + "-" + pictures.size());
                    copy(root, picture);
                    pictures.add(picture);
                }
            };
            long records;
            try (TwoFolders f = new TwoFolders(root, camera, null)) {
                PlacedLog log = f.open(SETTINGS);
                TestLogs.fill(log.log(), 30);
                log.log().advanceLogStart(4);
                Path first = f.logs.of(TestLogs.PARTITION);
                Path other = f.own.equals(first) ? f.second : f.own;
                if (back) TwoFolders.move(log, other, () -> {});
                taking.set(true);
                assertThat(TwoFolders.move(log, back ? first : other, () -> {})).isInstanceOf(Outcome.Moved.class);
                taking.set(false);
                records = log.log().logEndOffset();
            }
            assertThat(pictures).hasSizeGreaterThan(20);
            for (Path picture : pictures) {
                check(picture, records);
                LogFixture.remove(picture);
            }
        }
    }

    private static void check(Path root, long records) throws IOException {
        try (NodeLogs logs = TwoFolders.afterKill(root)) {
            PartitionLog log =
                    logs.open(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS).log();
            assertThat(log.logStartOffset()).as(root.toString()).isEqualTo(4);
            assertThat(log.logEndOffset()).as(root.toString()).isEqualTo(records);
            TestLogs.fill(log, 5);
        }
        try (NodeLogs logs = TwoFolders.afterKill(root)) {
            PartitionLog log =
                    logs.open(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS).log();
            assertThat(log.logEndOffset()).as(root.toString()).isEqualTo(records + 15);
            TestLogs.readAll(log, 4);
            boolean own = Files.exists(root.resolve("own/log/orders-0"));
            boolean second = Files.exists(root.resolve("second/log/orders-0"));
            assertThat(own).as("one of " + root).isNotEqualTo(second);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var all = Files.walk(from)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Path target = to.resolve(from.relativize(path).toString());
                if (Files.isDirectory(path)) Files.createDirectories(target);
                else Files.copy(path, target);
            }
        }
    }

    @Test
    void aLogThatCannotBeCopiedStaysAndGoesOn() throws IOException {
        AtomicReference<@Nullable IOException> trouble = new AtomicReference<>();
        Force failing = new Force() {
            @Override
            public void file(Path path, FileChannel channel) throws IOException {
                IOException now = trouble.get();
                if (now != null && path.toString().contains(".moving")) throw now;
            }

            @Override
            public void folder(Path forced) {}
        };
        Path root = folder.resolve("live");
        try (TwoFolders f = new TwoFolders(root, failing, null)) {
            PlacedLog log = f.open(SETTINGS);
            TestLogs.fill(log.log(), 30);
            Path here = f.logs.of(TestLogs.PARTITION);
            Path other = f.own.equals(here) ? f.second : f.own;

            trouble.set(new IOException("No space left on device"));
            Outcome outcome = TwoFolders.move(log, other, () -> {});
            assertThat(outcome).isInstanceOfSatisfying(Outcome.Failed.class, failed -> assertThat(failed.why())
                    .hasMessage("No space left on device"));
            TestLogs.fill(log.log(), 1);

            // only what the log's owner copies at the end
            trouble.set(null);
            outcome = TwoFolders.move(log, other, () -> {
                TestLogs.fill(log.log(), 1);
                trouble.set(new IOException("No space left on device"));
            });
            assertThat(outcome).isInstanceOf(Outcome.Failed.class);
            trouble.set(null);
            TestLogs.fill(log.log(), 1);
            assertThat(TestLogs.readAll(log.log(), 0)).hasSize(33);
            assertThat(f.logs.of(TestLogs.PARTITION)).isEqualTo(here);

            assertThat(TwoFolders.move(log, other, () -> {})).isEqualTo(new Outcome.Moved(other));
            assertThat(TestLogs.readAll(log.log(), 0)).hasSize(33);
        }
    }

    @Test
    void aMoveIsGivenUpForAnotherOneOrNone() throws IOException {
        try (TwoFolders f = new TwoFolders(folder.resolve("live"))) {
            PlacedLog log = f.open(SETTINGS);
            TestLogs.fill(log.log(), 30);
            Path here = f.logs.of(TestLogs.PARTITION);
            Path other = f.own.equals(here) ? f.second : f.own;
            log.moveTo(other, () -> {});
            assertThat(f.logs.moves()).singleElement().satisfies(move -> assertThat(move.to())
                    .isEqualTo(other));
            log.moveTo(here, () -> {});
            assertThat(f.logs.moves()).isEmpty();
            assertThat(log.moveOn()).isInstanceOf(Outcome.Pending.class);
            assertThatThrownBy(() -> log.moveTo(folder, () -> {})).hasMessageContaining("none of this node's folders");
            TestLogs.fill(log.log(), 1);
            assertThat(f.logs.of(TestLogs.PARTITION)).isEqualTo(here);
        }
    }

    @Test
    void producersAreKnownAfterAMove() throws IOException {
        try (TwoFolders f = new TwoFolders(folder.resolve("live"))) {
            PlacedLog log = f.open(SETTINGS);
            ByteBuffer batch = ProducerBatches.batch(0, 3, 7, 0, 0);
            log.log().append(new ByteBuffer[] {batch}, 0);
            Path here = f.logs.of(TestLogs.PARTITION);
            TwoFolders.move(log, f.own.equals(here) ? f.second : f.own, () -> {});
            assertThat(log.log().producers().find(7)).isNotNull();
        }
    }
}
