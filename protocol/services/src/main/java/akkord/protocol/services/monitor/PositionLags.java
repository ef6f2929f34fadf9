package akkord.protocol.services.monitor;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.ReadPosition;
import akkord.protocol.grpc.v1.ReadPositions;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionView;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How far positions are behind the ends of their partitions, in offsets and in time. Each is measured by its leader. */
final class PositionLags {

    private static final Logger LOG = LoggerFactory.getLogger(PositionLags.class);

    /** Keeps a call well below the message size limit, even with the longest topic names. */
    private static final int POSITIONS_A_CALL = 2000;

    private static final int TIMES_REMEMBERED_MAX = 50_000;
    private static final int MARKERS_PASSED_MAX = 16;

    private final MonitorContext context;

    /** Caches timestamps, so that a stalled group does not cause repeated reads of an old segment. */
    private final Cache<Place, Long> times = CacheBuilder.newBuilder()
            .maximumSize(TIMES_REMEMBERED_MAX)
            .expireAfterAccess(Duration.ofMinutes(2))
            .build();

    private record Place(TopicId topic, int partition, long offset) {}

    PositionLags(MonitorContext context) {
        this.context = context;
    }

    /** Maps each position to its measurement. Omits positions whose leader does not respond. */
    CompletableFuture<Map<ReadPosition, ReadPosition>> everywhere(Set<ReadPosition> positions) {
        MetadataImage image = context.metadata().image();
        Map<ReadPosition, ReadPosition> measured = new ConcurrentHashMap<>();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        positions.stream()
                .collect(Collectors.groupingBy(position -> leader(image, position)))
                .forEach((leader, all) -> {
                    for (List<ReadPosition> some : Lists.partition(all, POSITIONS_A_CALL))
                        calls.add(at(image, leader, some)
                                .thenAccept(answer -> answer.ifPresent(found -> {
                                    for (int i = 0; i < some.size(); i++)
                                        measured.put(some.get(i), found.getPositions(i));
                                })));
                });
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> measured);
    }

    private static int leader(MetadataImage image, ReadPosition position) {
        return image.partition(new TopicPartition(position.getTopic(), position.getPartition()))
                .map(PartitionImage::leader)
                .orElse(PartitionImage.NO_LEADER);
    }

    private CompletableFuture<Optional<ReadPositions>> at(
            MetadataImage image, int leader, List<ReadPosition> positions) {
        ReadPositions request =
                ReadPositions.newBuilder().addAllPositions(positions).build();
        return leader == context.nodeId()
                ? CompletableFuture.supplyAsync(() -> Optional.of(here(request)), context.thread())
                : context.ask(image.nodes().get(leader), peer -> peer.measurePositions(request));
    }

    ReadPositions here(ReadPositions request) {
        ReadPositions.Builder answer = ReadPositions.newBuilder();
        for (ReadPosition position : request.getPositionsList())
            answer.addPositions(LocalReplica.led(context, position.getTopic(), position.getPartition())
                    .map(replica -> measured(position, replica.view()))
                    .orElse(position));
        return answer.build();
    }

    private ReadPosition measured(ReadPosition position, PartitionView view) {
        long from = Math.max(position.getOffset(), view.logStartOffset());
        long lag = Math.max(0, view.highWatermark() - from - position.getDone());
        long writtenMillis = lag == 0 ? RecordBatch.NO_TIMESTAMP : timeAt(view, from);
        return position.toBuilder()
                .setEndOffset(view.highWatermark())
                .setLag(lag)
                .setWaiting(Math.min(lag, view.highWatermark() - view.lastStableOffset()))
                .setLagMs(writtenMillis < 0 ? 0 : Math.max(0, System.currentTimeMillis() - writtenMillis))
                .build();
    }

    private long timeAt(PartitionView view, long offset) {
        Place place = new Place(view.topicId(), view.partition().partition(), offset);
        Long known = times.getIfPresent(place);
        if (known != null) return known;
        LogReader log = view.log();
        try {
            long millis = log == null ? RecordBatch.NO_TIMESTAMP : firstTime(log, offset, view.highWatermark());
            if (millis >= 0) times.put(place, millis);
            return millis;
        } catch (IOException unreadable) {
            LOG.debug("the time at offset {} of {} is not known", offset, view.partition(), unreadable);
            return RecordBatch.NO_TIMESTAMP;
        }
    }

    /**
     * Reads only headers. Skips transaction markers, because a consumer that has read a whole transaction often stands
     * before its marker.
     */
    private static long firstTime(LogReader log, long from, long below) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
        long offset = from;
        for (int markers = 0; offset < below && markers < MARKERS_PASSED_MAX; markers++) {
            try (LogSlice slice = log.read(offset, below, 0, true)) {
                if (slice.length() == 0 || slice.channel().read(header.clear(), slice.position()) < header.capacity())
                    break;
            }
            if (!RecordBatch.isControl(header, 0)) return RecordBatch.maxTimestamp(header, 0);
            offset = RecordBatch.lastOffset(header, 0) + 1;
        }
        return RecordBatch.NO_TIMESTAMP;
    }
}
