package akkord.protocol.door.http.follow;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.japi.pf.PFBuilder;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.door.http.topic.TopicCalls;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionDescription;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.TopicDescription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Reads a topic for one client without an end, by one FetchStream after the other: the next begins when a partition was refused or
 * the topic has other leaders or more partitions. The position moves only as an event is handed on, so whatever a fetch has read
 * beyond is read again by the next, and nothing else is.
 */
final class TopicTail {

    private record Located(TopicPartition partition, FetchedRecord record) {}

    private final TopicCalls topics;
    private final FollowSettings settings;
    private final String name;
    private final Set<Integer> chosen;
    private final RecordFormat format;
    private final StreamPosition position;
    private volatile boolean isIncomplete;
    private volatile boolean isOutOfRange;

    /** @param chosen partitions; none: all, also those that are added */
    TopicTail(
            TopicCalls topics,
            FollowSettings settings,
            String name,
            Set<Integer> chosen,
            RecordFormat format,
            StreamPosition position) {
        this.topics = topics;
        this.settings = settings;
        this.name = name;
        this.chosen = chosen;
        this.format = format;
        this.position = position;
    }

    /** The events from the topic's present end on. */
    CompletionStage<Source<StreamEvent, NotUsed>> fromEnd(TopicDescription topic) {
        return topics.allBounds(partitions(topic)).thenApply(all -> {
            all.forEach((partition, bounds) -> position.move(partition.partition(), bounds.end()));
            return events(List.of());
        });
    }

    /** The events from the position on. Fails if they cannot be read for good, but not for want of a leader: browsers would give up. */
    CompletionStage<Source<StreamEvent, NotUsed>> fromPosition(TopicDescription topic) {
        return skipDeleted(topic).thenApply(this::events);
    }

    private Source<StreamEvent, NotUsed> events(List<StreamEvent> gaps) {
        Source<StreamEvent, NotUsed> fetches = Source.single(Duration.ZERO)
                .concat(Source.repeat(settings.retryAfter()))
                .flatMapConcat(pause -> Source.single(name)
                        .initialDelay(pause)
                        .mapAsync(1, topics::describe)
                        .flatMapConcat(this::resume));
        return Source.from(gaps)
                .concat(Source.single(StreamEvent.start(position)))
                .concatLazy(fetches);
    }

    private Source<StreamEvent, NotUsed> resume(TopicDescription topic) {
        position.checkIsIn(topic);
        CompletionStage<List<StreamEvent>> gaps = isOutOfRange ? skipDeleted(topic) : completedFuture(List.of());
        isOutOfRange = false;
        isIncomplete = false;
        return Source.completionStage(gaps)
                .flatMapConcat(told -> Source.from(told).concatLazy(fetch(topic)));
    }

    private Source<StreamEvent, ?> fetch(TopicDescription topic) {
        FetchRequest.Builder request = FetchRequest.newBuilder().setMaxBytes(settings.fetchBytes());
        for (TopicPartition partition : partitions(topic))
            request.addPartitions(TopicCalls.from(
                    partition,
                    position.offset(partition.partition()).map(TopicCalls::at).orElse(TopicCalls.EARLIEST)));
        return Source.lazySource(() -> topics.services().service(Fetch.class).fetchStream(request.build()))
                .recover(new PFBuilder<Throwable, FetchResponse>()
                        .matchAny(this::failed)
                        .build())
                .merge(untilOutdated(topic), true)
                .mapConcat(FetchResponse::getPartitionsList)
                .mapConcat(this::records)
                .map(this::event);
    }

    /** Gives nothing. Until it ends, the partitions that can be read are read on. */
    private Source<FetchResponse, ?> untilOutdated(TopicDescription topic) {
        List<Integer> leaders = leaders(topic);
        return Source.tick(settings.checkInterval(), settings.checkInterval(), name)
                .mapAsync(1, topics::describe)
                .takeWhile(now -> !isIncomplete && leaders(now).equals(leaders))
                .mapConcat(same -> List.<FetchResponse>of());
    }

    private List<Located> records(PartitionRecords answer) {
        if (answer.hasError()) refused(HttpError.of(answer.getError()));
        TopicPartition partition = TopicCalls.partition(answer);
        return answer.getRecordsList().stream()
                .map(record -> new Located(partition, record))
                .toList();
    }

    private StreamEvent event(Located next) {
        position.move(next.partition().partition(), next.record().getOffset() + 1);
        return StreamEvent.record(position, format, next.partition(), next.record());
    }

    private FetchResponse failed(Throwable failure) {
        refused(HttpError.of(failure));
        return FetchResponse.getDefaultInstance();
    }

    private void refused(HttpError why) {
        if (!TopicCalls.isRecoverable(why)) throw why;
        isIncomplete = true;
        if (why.status() == 416) isOutOfRange = true;
    }

    private CompletionStage<List<StreamEvent>> skipDeleted(TopicDescription topic) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition partition : partitions(topic))
            offsets.put(partition, position.offset(partition.partition()).orElse(0L));
        return topics.outOfRange(offsets).thenApply(outside -> {
            List<StreamEvent> gaps = new ArrayList<>();
            outside.forEach((partition, bounds) -> position.offset(partition.partition())
                    .ifPresent(offset -> gaps.add(skip(partition, offset, bounds))));
            return gaps;
        });
    }

    private StreamEvent skip(TopicPartition partition, long offset, TopicCalls.Bounds bounds) {
        if (offset > bounds.start())
            throw new HttpError(416, partition + " ends at offset " + bounds.highWatermark() + ", before " + offset);
        position.move(partition.partition(), bounds.start());
        return StreamEvent.gap(position, partition.partition(), offset, bounds.start());
    }

    private List<TopicPartition> partitions(TopicDescription topic) {
        List<TopicPartition> partitions = IntStream.range(0, topic.getPartitionsCount())
                .filter(number -> chosen.isEmpty() || chosen.contains(number))
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
        if (partitions.size() > settings.partitionsMax())
            throw new HttpError(
                    422,
                    "a stream follows at most " + settings.partitionsMax()
                            + " partitions; choose some, as in ?partitions=0,1,2");
        return partitions;
    }

    private static List<Integer> leaders(TopicDescription topic) {
        return topic.getPartitionsList().stream()
                .map(PartitionDescription::getLeader)
                .toList();
    }
}
