package akkord.sharding.snapshot;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.sharding.backup.Backup;
import akkord.sharding.backup.BackupListener;
import akkord.sharding.backup.cluster.NodeClients;
import akkord.sharding.backup.cluster.OwnLogs;
import akkord.sharding.client.AkkordClient;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Renews one snapshot on a thread of its own, because a backup blocks. Any thread. */
public final class PeriodicSnapshot implements AutoCloseable {

    private final SnapshotWriter writer;
    private final Cluster cluster;
    private final Consumer<String> warnings;
    private final ScheduledExecutorService thread;
    private volatile long takenMillis = System.currentTimeMillis();
    private volatile int topicsLeftOut;
    private String lastWarning = "";

    /** The cluster of which the snapshot is taken. */
    public interface Cluster {

        /** Whether this node is to renew the snapshot now. */
        boolean isDue() throws IOException;

        /** Returns a new client of a node that runs. */
        AkkordClient connect() throws IOException, InterruptedException;

        /** The logs of this node, if it belongs to the cluster. */
        default OwnLogs ownLogs() {
            return OwnLogs.NONE;
        }
    }

    /** @param warnings told once of each new problem */
    public PeriodicSnapshot(SnapshotWriter writer, Cluster cluster, Consumer<String> warnings) {
        this.writer = writer;
        this.cluster = cluster;
        this.warnings = warnings;
        this.thread = Executors.newSingleThreadScheduledExecutor(new ThreadFactoryBuilder()
                .setDaemon(true)
                .setNameFormat("akkord-snapshot")
                .build());
    }

    public void start(Duration interval) {
        thread.scheduleWithFixedDelay(
                this::renewIfDue, interval.toMillis(), Math.max(1, interval.toMillis()), TimeUnit.MILLISECONDS);
    }

    /** Completes when a snapshot is stored that began after this call. */
    public CompletionStage<?> renew() {
        return CompletableFuture.runAsync(
                () -> attempt(false).ifPresent(problem -> {
                    throw new RefusedException(ErrorCode.POLICY_VIOLATION, "no snapshot was taken: " + problem);
                }),
                thread);
    }

    /** The age of the stored snapshot, or of this object until one is known. */
    public double ageSeconds() {
        return Math.max(0, System.currentTimeMillis() - takenMillis) / 1000.0;
    }

    public int topicsLeftOut() {
        return topicsLeftOut;
    }

    private void renewIfDue() {
        String warning = attempt(true)
                .map(problem -> "was not renewed: " + problem)
                .or(() -> writer.leftOut().stream()
                        .findFirst()
                        .map(first -> "lacks the records of " + topicsLeftOut + " of the topics, such as " + first))
                .orElse("");
        if (!warning.isEmpty() && !warning.equals(lastWarning) && !thread.isShutdown()) warnings.accept(warning);
        lastWarning = warning;
    }

    /** Returns why it failed, if it did. */
    private Optional<String> attempt(boolean onlyIfDue) {
        try {
            if (!onlyIfDue || cluster.isDue()) take();
            return Optional.empty();
        } catch (IOException | RuntimeException failed) {
            return Optional.of(Objects.requireNonNullElse(failed.getMessage(), failed.toString()));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return Optional.of("the node is stopping");
        }
    }

    private void take() throws IOException, InterruptedException {
        writer.stored().ifPresent(earlier -> takenMillis = earlier.getTakenMs());
        try (AkkordClient node = cluster.connect();
                NodeClients nodes = new NodeClients(node, node::at)) {
            takenMillis = Backup.take(nodes, cluster.ownLogs(), Set.of(), writer, BackupListener.SILENT)
                    .getTakenMs();
        }
        topicsLeftOut = writer.leftOut().size();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
