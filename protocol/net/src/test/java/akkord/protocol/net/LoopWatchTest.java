package akkord.protocol.net;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoopWatchTest {

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final WatchedLoops loops = new WatchedLoops(1, "watched", Transport.NIO.handlers());
    private Path report;

    @BeforeEach
    void switchOn(@TempDir Path folder) throws IOException {
        report = Files.createFile(folder.resolve("report"));
        System.setProperty(LoopWatch.REPORT_PROPERTY, report.toString());
    }

    @AfterEach
    void switchOff() {
        System.clearProperty(LoopWatch.REPORT_PROPERTY);
    }

    @Test
    void aLongTaskIsReportedWithItsStackWhileItRuns() throws Exception {
        loops.submit(this::computeUntilReported).get(60, SECONDS);

        String[] fields = stopAndRead().get(0).split("\t");
        assertThat(Long.parseLong(fields[0])).isGreaterThanOrEqualTo(1000);
        assertThat(fields[1]).contains("watched", "is still running");
        assertThat(fields).anyMatch(frame -> frame.contains("computeUntilReported"));
    }

    @Test
    void neitherManyShortTasksNorOneThatWaitsAreReported() throws Exception {
        for (int count = 0; count < 40; count++) loops.execute(() -> compute(10));
        loops.submit(() -> new CountDownLatch(1).await(400, MILLISECONDS)).get(60, SECONDS);

        assertThat(stopAndRead()).noneMatch(line -> line.contains(LoopWatchTest.class.getName()));
    }

    private void computeUntilReported() {
        while (report.toFile().length() == 0) compute(10);
    }

    private static void compute(long cpuMillis) {
        long until = THREADS.getCurrentThreadCpuTime() + MILLISECONDS.toNanos(cpuMillis);
        while (THREADS.getCurrentThreadCpuTime() < until) Thread.onSpinWait();
    }

    private List<String> stopAndRead() throws Exception {
        loops.shutdownGracefully(0, 0, SECONDS).get(60, SECONDS);
        return Files.readAllLines(report);
    }
}
