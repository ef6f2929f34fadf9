package akkord.protocol.services.security;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.security.authorization.AuditLog;
import akkord.protocol.time.Stages;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves a node's audit events from its spool to the audit topic as JSON, one batch at a time. No request waits for the topic. */
public final class AuditWriter {

    private static final Logger LOG = LoggerFactory.getLogger(AuditWriter.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration STOP_WITHIN = Duration.ofSeconds(2);
    private static final long WAITING_BYTES_PER_KIND_MAX = 1 << 20;

    private final int nodeId;
    private final AuditTopic topic;
    private final AuditSpool spool;
    private final Executor executor;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile boolean isFailing;
    private volatile boolean isStopping;

    /** @param folder keeps the events until they are in the topic, also across restarts */
    public AuditWriter(int nodeId, AuditTopic topic, Path folder, Executor executor) throws IOException {
        this.nodeId = nodeId;
        this.topic = topic;
        this.spool = new AuditSpool(folder, WAITING_BYTES_PER_KIND_MAX);
        this.executor = executor;
    }

    public void start() {
        AuditLog.copyTo(event -> {
            long now = System.currentTimeMillis();
            if (!spool.add(event, now))
                LOG.info("not in the audit topic: {}", json(new AuditSpool.Counted(event, now, 1)));
        });
        writeLater();
    }

    /** Writes the waiting events. Those that remain, and later ones, are written after the next start. */
    public CompletionStage<Void> stop() {
        isStopping = true;
        return stopped.completeOnTimeout(null, STOP_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void writeLater() {
        Stages.after(INTERVAL, executor).thenRun(this::write);
    }

    private void write() {
        if (stopped.isDone()) return;
        List<AuditSpool.Counted> batch = spool.oldest();
        if (!batch.isEmpty())
            completedFuture(batch)
                    .thenCompose(events ->
                            topic.append(events.stream().map(this::record).toList()))
                    .whenCompleteAsync((offset, failure) -> written(failure), executor);
        else if (isStopping) stopped.complete(null);
        else writeLater();
    }

    private void written(@Nullable Throwable failure) {
        if (failure != null && !isFailing)
            LOG.warn(
                    "audit events wait in the data folder, because their topic cannot be written: {}",
                    Stages.cause(failure).getMessage());
        if (failure == null && isFailing) LOG.info("the audit topic is written again");
        isFailing = failure != null;
        if (!isFailing) spool.removeOldest();
        if (!isFailing && (spool.hasBacklog() || isStopping)) write();
        else writeLater();
    }

    private LogRecord record(AuditSpool.Counted counted) {
        return new LogRecord(
                LogRecord.UNSET, counted.millis(), null, ByteString.copyFromUtf8(json(counted)), List.of());
    }

    private String json(AuditSpool.Counted counted) {
        ObjectNode fields = JSON.valueToTree(counted.event());
        return fields.put("time", Instant.ofEpochMilli(counted.millis()).toString())
                .put("node", nodeId)
                .put("times", counted.count())
                .toString();
    }
}
