package akkord.persistence.log;

import akkord.persistence.folders.NodeLogs;
import akkord.persistence.folders.PlacedLog;
import akkord.persistence.folders.PlacedLog.Outcome;
import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A node's logs in its own folder and a second one, below one root that can be copied as a killed process leaves it. */
final class TwoFolders implements AutoCloseable {

    static final String SECOND_ID = "second";
    private static final int PATIENCE_SECONDS = 30;

    final Path own;
    final Path second;
    final NodeLogs logs;

    /** @param failure of the second folder; null: it is there */
    TwoFolders(Path root, Force force, @Nullable String failure) throws IOException {
        Path ownData = Files.createDirectories(root.resolve("own"));
        Path secondData = Files.createDirectories(root.resolve("second"));
        own = ownData.resolve(LogEnvironment.FOLDER);
        second = secondData.resolve(LogEnvironment.FOLDER);
        LogEnvironment further = failure == null ? TestLogs.environment(secondData, force) : null;
        logs = NodeLogs.of(
                TestLogs.environment(ownData, force),
                List.of(new NodeLogs.Further(SECOND_ID, second, further, failure)),
                DiskRate.of(() -> Double.MAX_VALUE));
    }

    TwoFolders(Path root) throws IOException {
        this(root, TestForce.NONE, null);
    }

    /** After a kill, while the machine ran on. */
    static NodeLogs afterKill(Path root) throws IOException {
        List<LogEnvironment> both = new ArrayList<>();
        for (String folder : List.of("own", "second"))
            both.add(LogEnvironment.open(
                    Files.createDirectories(root.resolve(folder)),
                    new LogBounds(8, 100),
                    TestLogs.TIMES,
                    Clock.systemUTC(),
                    PageCache.KEPT));
        return NodeLogs.of(
                both.get(0),
                List.of(new NodeLogs.Further(SECOND_ID, both.get(1).folder(), both.get(1), null)),
                DiskRate.of(() -> Double.MAX_VALUE));
    }

    PlacedLog open(TopicSettings settings) throws IOException {
        return logs.open(TestLogs.PARTITION, TestLogs.TOPIC, settings);
    }

    boolean isIn(Path folder) {
        return Files.exists(LogFiles.folder(folder, TestLogs.PARTITION));
    }

    static TopicPartition partition(int number) {
        return new TopicPartition("orders", number);
    }

    /** Moves it, doing {@code meanwhile} each time the copy has caught up, before its owner looks after it. */
    static Outcome move(PlacedLog log, Path to, Work meanwhile) throws IOException {
        BlockingQueue<Boolean> turns = new LinkedBlockingQueue<>();
        log.moveTo(to, () -> turns.add(true));
        while (true) {
            try {
                if (turns.poll(PATIENCE_SECONDS, TimeUnit.SECONDS) == null)
                    throw new AssertionError("the log does not move");
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            meanwhile.run();
            Outcome outcome = log.moveOn();
            if (!(outcome instanceof Outcome.Pending)) return outcome;
        }
    }

    @FunctionalInterface
    interface Work {
        void run() throws IOException;
    }

    @Override
    public void close() throws IOException {
        logs.close();
    }
}
