package akkord.protocol.services.security;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.authorization.AuditLog;
import akkord.protocol.services.client.OwnWrites;
import akkord.protocol.services.topic.TopicCreation;
import akkord.protocol.time.Stages;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a node's audit events to the internal topic as JSON, one batch at a time. No request waits for it, also while the writes fail. */
public final class AuditTopic {
    private static final Logger LOG = LoggerFactory.getLogger(AuditTopic.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final TopicPartition PARTITION = new TopicPartition(TopicName.AUDIT_LOG, 0);
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration STOP_WITHIN = Duration.ofSeconds(2);
    private static final long BATCH_BYTES = 200 << 10;
    private static final long WAITING_BYTES_PER_KIND_MAX = 1 << 20;
    private static final Map<String, String> CONFIG = Map.of(
            "cleanup.policy",
            "delete",
            "retention.ms",
            Long.toString(Duration.ofDays(90).toMillis()),
            "retention.bytes",
            "-1",
            "max.message.bytes",
            "1048588");

    private final int nodeId;
    private final MetadataCache metadata;
    private final TopicCreation creation;
    private final OwnWrites writes;
    private final Executor executor;
    private final AuditBuffer buffer = new AuditBuffer(WAITING_BYTES_PER_KIND_MAX);
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private volatile List<AuditBuffer.Counted> batch = List.of();
    private volatile boolean isFailing;
    private volatile boolean isStopping;

    public AuditTopic(int nodeId, MetadataCache metadata, TopicCreation creation, OwnWrites writes, Executor executor) {
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.creation = creation;
        this.writes = writes;
        this.executor = executor;
    }

    public void start() {
        AuditLog.copyTo(event -> {
            long now = System.currentTimeMillis();
            if (drained.isDone() || !buffer.add(event, now)) logUnwritten(new AuditBuffer.Counted(event, now, 1));
        });
        writeLater();
    }

    /** Writes the waiting events. Those that remain, and later ones, go to the node's log. */
    public CompletionStage<Void> stop() {
        isStopping = true;
        return drained.completeOnTimeout(null, STOP_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(() -> {
                    batch.forEach(this::logUnwritten);
                    buffer.take(Long.MAX_VALUE).forEach(this::logUnwritten);
                });
    }

    private void writeLater() {
        Stages.after(INTERVAL, executor).thenRun(this::write);
    }

    private void write() {
        if (drained.isDone()) return;
        if (batch.isEmpty()) batch = buffer.take(BATCH_BYTES);
        if (!batch.isEmpty())
            completedFuture(batch)
                    .thenCompose(this::append)
                    .whenCompleteAsync((offset, failure) -> written(failure), executor);
        else if (isStopping) drained.complete(null);
        else writeLater();
    }

    private void written(@Nullable Throwable failure) {
        if (failure != null && !isFailing)
            LOG.warn(
                    "audit events wait in memory, because their topic cannot be written: {}",
                    Stages.cause(failure).getMessage());
        if (failure == null && isFailing) LOG.info("the audit topic is written again");
        isFailing = failure != null;
        boolean wasFull = batch.stream()
                        .mapToLong(counted -> counted.event().estimatedBytes())
                        .sum()
                >= BATCH_BYTES;
        if (!isFailing) batch = List.of();
        if (!isFailing && (wasFull || isStopping)) write();
        else writeLater();
    }

    private CompletionStage<Long> append(List<AuditBuffer.Counted> events) {
        CompletionStage<TopicImage> topic =
                metadata.image().topic(TopicName.AUDIT_LOG).isPresent()
                        ? creation.existing(TopicName.AUDIT_LOG)
                        : creation.internal(TopicName.AUDIT_LOG, 1, CONFIG);
        return topic.thenCompose(found -> {
            if (!found.internal())
                throw new RefusedException(
                        ErrorCode.TOPIC_ALREADY_EXISTS,
                        "a client has created " + TopicName.AUDIT_LOG + ": delete that topic");
            return writes.append(
                    PARTITION,
                    events.stream()
                            .map(counted -> new LogRecord(
                                    LogRecord.UNSET,
                                    counted.millis(),
                                    null,
                                    ByteString.copyFromUtf8(json(counted)),
                                    List.of()))
                            .toList());
        });
    }

    private void logUnwritten(AuditBuffer.Counted counted) {
        LOG.info("not in the audit topic: {}", json(counted));
    }

    private String json(AuditBuffer.Counted counted) {
        ObjectNode fields = JSON.valueToTree(counted.event());
        return fields.put("time", Instant.ofEpochMilli(counted.millis()).toString())
                .put("node", nodeId)
                .put("times", counted.count())
                .toString();
    }
}
