package akkord.sharding.node;

import akkord.persistence.log.removal.StrayLog;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.grpc.v1.Compression;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.services.client.TopicCalls;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the logs of partitions that the metadata has on other nodes, after checking their leaders' logs. Metadata that was restored
 * from a copy may predate a partition's move to this node, whose log is then the only one.
 */
final class MovedLogs {

    private static final Logger LOG = LoggerFactory.getLogger(MovedLogs.class);
    private static final int ATTEMPTS_MAX = 120;
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final long FETCH_TIMEOUT_SECONDS = 10;

    interface Deletion {
        void delete(StrayLog log) throws IOException;
    }

    private final Function<FetchRequest, CompletionStage<FetchResponse>> leaders;

    /** @param leaders fetches stored batches from a partition's leader */
    MovedLogs(Function<FetchRequest, CompletionStage<FetchResponse>> leaders) {
        this.leaders = leaders;
    }

    /** Blocks. A log whose leader does not respond stays until the next start. */
    void deleteCopied(List<StrayLog> logs, Deletion deletion) throws IOException {
        List<StrayLog> left = logs;
        for (int attempt = 0; attempt < ATTEMPTS_MAX && !left.isEmpty(); attempt++) {
            if (attempt > 0) Uninterruptibles.sleepUninterruptibly(RETRY_PAUSE);
            List<StrayLog> unanswered = new ArrayList<>();
            for (StrayLog log : left) {
                try {
                    if (isCopied(log)) deletion.delete(log);
                    else
                        LOG.warn(
                                "{} is kept, because the leader of {} lacks its last records: remove it if they are not needed",
                                log.folder(),
                                log.partition());
                } catch (CompletionException noLeader) {
                    unanswered.add(log);
                }
            }
            left = unanswered;
        }
        for (StrayLog log : left)
            LOG.warn("{} is kept until the next start, because its leader does not respond", log.folder());
    }

    /** Whether the leader has records of the log's last epoch, or has deleted that part. Logs that share an epoch agree up to it. */
    private boolean isCopied(StrayLog log) {
        if (log.lastEpoch() < 0) return true;
        PartitionRecords bounds = fetch(log, TopicCalls.LATEST);
        if (bounds.getLogStartOffset() > log.lastEpochStart()) return true;
        if (bounds.getHighWatermark() <= log.lastEpochStart()) return false;
        PartitionRecords first = fetch(log, TopicCalls.at(log.lastEpochStart()));
        return first.hasBatches()
                && RecordBatch.partitionLeaderEpoch(
                                first.getBatches()
                                        .getBytes()
                                        .asReadOnlyByteBuffer()
                                        .slice(),
                                0)
                        == log.lastEpoch();
    }

    private PartitionRecords fetch(StrayLog log, Start start) {
        FetchRequest request = FetchRequest.newBuilder()
                .addPartitions(TopicCalls.from(log.partition(), start))
                .addAllBatchCodecs(EnumSet.complementOf(EnumSet.of(Compression.UNRECOGNIZED)))
                .setMaxBytes(1)
                .setUncommitted(true)
                .setUntilEnd(true)
                .setExactEnd(true)
                .build();
        return CompletableFuture.completedFuture(request)
                .thenCompose(leaders)
                .thenApply(response -> response.getPartitions(0))
                .orTimeout(FETCH_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
