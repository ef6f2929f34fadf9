package akkord.protocol.services.mirror;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.VerifyMirrorRequest;
import akkord.protocol.grpc.v1.VerifyMirrorResponse;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.RemoteReadPendingException;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.mirror.core.LogComparison;
import akkord.protocol.services.mirror.core.MirroredLog;
import akkord.protocol.services.mirror.core.SourceRead;
import akkord.protocol.services.mirror.source.SourceCalls;
import akkord.protocol.services.mirror.source.SourceClient;
import akkord.protocol.services.mirror.source.SourceException;
import akkord.protocol.services.mirror.source.SourceMetadata;
import akkord.protocol.services.mirror.source.SourceResult;
import akkord.protocol.time.SteadyTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Compares one stretch of a partition that this node leads with the source, for a few seconds. */
final class Verification {

    private static final long RUN_MILLIS = 3_000;
    private static final int READ_BYTES = 1 << 20;
    private static final int FETCH_WAIT_MILLIS = 100;

    private final MirrorContext context;
    private final MirrorImage mirror;
    private final TopicPartition partition;
    private final int partitions;
    private final MirroredLog log;
    private final LogComparison comparison;

    Verification(MirrorContext context, MirrorImage mirror, TopicImage topic, TopicPartition partition) {
        this.context = context;
        this.mirror = mirror;
        this.partition = partition;
        this.partitions = topic.partitions().size();
        this.log = new LedLog(context.leaders().partition(partition, topic.id()));
        boolean compacted = new TopicConfigs(context.nodeSettings())
                .of(topic)
                .cleanupPolicy()
                .compacts();
        this.comparison =
                new LogComparison(compacted, context.settings().partition().decompressedBytesMax());
    }

    /** @param isPromoted the log here may then be longer than the source's */
    VerifyMirrorResponse run(VerifyMirrorRequest in, boolean isPromoted) throws IOException {
        try (SourceCalls source = context.connect(mirror)) {
            SourceMetadata metadata = source.metadata(List.of(partition.topic()));
            if (metadata.unknownTopics().contains(partition.topic()))
                return VerifyMirrorResponse.newBuilder()
                        .setDone(true)
                        .setPartitions(partitions)
                        .setDifference("the source has deleted the topic")
                        .build();
            // Read before the source's end, so that it is above that only if the source has lost records.
            long localEnd = log.highWatermark();
            long sourceEnd = offset(source, metadata, SourceClient.Bound.HIGH_WATERMARK);
            long below = in.getBelowOffset() > 0 ? in.getBelowOffset() : Math.min(localEnd, sourceEnd);
            long next = Math.max(
                    in.getFromOffset(),
                    Math.max(log.startOffset(), offset(source, metadata, SourceClient.Bound.START)));
            long deadlineMillis = SteadyTime.millis() + RUN_MILLIS;
            while (next < below && !comparison.differs() && SteadyTime.millis() < deadlineMillis)
                next = step(source, metadata, next, below);
            boolean done = next >= below || comparison.differs();
            String difference = comparison.difference();
            if (done && difference.isEmpty() && !isPromoted) difference = lackedRecords(source, metadata);
            if (done && difference.isEmpty() && localEnd > sourceEnd && !isPromoted)
                difference = "the source ends at offset " + sourceEnd + ", and this log at " + localEnd;
            return VerifyMirrorResponse.newBuilder()
                    .setDone(done)
                    .setPartitions(partitions)
                    .setNextOffset(next)
                    .setBelowOffset(below)
                    .setEqualRecords(comparison.equalRecords())
                    .setCompactedRecords(comparison.compactedRecords())
                    .setDifference(difference)
                    .setLagRecords(Math.max(0, sourceEnd - localEnd))
                    .build();
        }
    }

    /** The start here is read first: it follows the source's, so it is above a later reading only if records were lost. */
    private String lackedRecords(SourceCalls source, SourceMetadata metadata) throws SourceException {
        long start = log.startOffset();
        long sourceStart = offset(source, metadata, SourceClient.Bound.START);
        return start > sourceStart
                ? "the offsets from " + sourceStart + " to " + (start - 1) + " are only at the source"
                : "";
    }

    private long offset(SourceCalls source, SourceMetadata metadata, SourceClient.Bound bound) throws SourceException {
        return valueOf(Objects.requireNonNull(
                source.offsets(metadata, List.of(partition), bound).get(partition)));
    }

    /** The source's leader may be changing, so the error is one that the caller retries. */
    private <T> T valueOf(SourceResult<T> result) throws SourceException {
        if (result.value() != null
                || result.kind() == SourceResult.Kind.DENIED
                || result.kind() == SourceResult.Kind.TOO_LARGE) return result.orThrow();
        throw new RefusedException(ErrorCode.LEADER_NOT_AVAILABLE, partition + ": " + result.problem());
    }

    /** Compares as far as one read of each side reaches, and returns that offset. */
    private long step(SourceCalls source, SourceMetadata metadata, long from, long below) throws IOException {
        if (from < log.startOffset()) return log.startOffset();
        int bytesMax = Math.min(READ_BYTES, context.settings().fetch().bytesMax());
        SourceClient.FetchLimits limits = new SourceClient.FetchLimits(FETCH_WAIT_MILLIS, bytesMax, bytesMax);
        SourceResult<SourceRead> result =
                source.fetch(metadata, Map.of(partition, from), limits).get(partition);
        if (result == null) return from;
        if (result.kind() == SourceResult.Kind.OUT_OF_RANGE) {
            long start = offset(source, metadata, SourceClient.Bound.START);
            if (start > from) return start;
        }
        SourceRead read = valueOf(result);
        if (read.beginsWithOldFormat())
            throw new SourceException("the source's records at offset " + from + " have an old message format");
        ByteBuffer theirs = read.wholeBatches();
        if (!theirs.hasRemaining()) return from;
        ByteBuffer ours = readHere(from);
        if (!ours.hasRemaining()) return from;
        long end = Math.min(below, Math.min(RecordBatch.endOffset(ours), RecordBatch.endOffset(theirs)));
        comparison.compare(ours, theirs, from, end);
        return Math.max(from, end);
    }

    private ByteBuffer readHere(long from) throws IOException {
        try {
            return log.read(from, READ_BYTES);
        } catch (RemoteReadPendingException pending) {
            TargetCluster.await(pending.ready());
            return ByteBuffer.allocate(0);
        }
    }
}
