package akkord.client;

import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionDescription;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.client.Servers;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed records of a topic without a group: each once and in the order of its partition, whichever node goes away.
 * Used by one thread; interrupt it to end a poll.
 */
public final class TopicConsumer implements AutoCloseable {

    /** How often the stream is reopened to discover added partitions. */
    private static final Duration REFRESH_EVERY = Duration.ofSeconds(30);

    /** A partition without a leader drops out of the stream. The stream is reopened after this delay. */
    private static final Duration LEADER_RETRY_AFTER = Duration.ofMillis(500);

    /** Asks for leader epochs in the responses, by which a later fetch skips nothing in a log that has lost records. */
    private static final int UNKNOWN_EPOCH = -1;

    private final Failover cluster;
    private final DescribeTopicRequest topic;
    private final String topicId;
    private final boolean readsAllPartitions;
    private final Map<Integer, Start> positions = new TreeMap<>();
    private @Nullable AnswerStream<FetchRequest, FetchResponse> stream;
    private Deadline refresh = Deadline.after(REFRESH_EVERY);
    private int streams;

    /** @param starts by partition; if there are none, all partitions are read from {@code otherwise} */
    TopicConsumer(Failover cluster, String name, Map<Integer, From> starts, From otherwise)
            throws InterruptedException {
        this.cluster = cluster;
        topic = DescribeTopicRequest.newBuilder().setName(name).build();
        readsAllPartitions = starts.isEmpty();
        TopicDescription description =
                cluster.call(TopicsMethods.DESCRIBE, topic).getTopic();
        topicId = description.getId();
        starts.forEach((partition, from) -> positions.put(partition, from.start()));
        addPartitions(description, otherwise);
        resolveEnds();
    }

    /**
     * Returns the next records, or none on timeout.
     *
     * @throws ServerRefusedException {@code NOT_FOUND} if the topic was deleted; {@code OUT_OF_RANGE} if a position is
     *     not in the log, for instance because retention deleted it (use {@link #seek} to continue)
     */
    public List<ConsumerRecord> poll(Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        do {
            cluster.refreshNodes();
            try {
                if (stream == null) stream = openStream();
                FetchResponse answer = Failover.pollAnswer(stream, Math.min(deadline.leftNanos(), refresh.leftNanos()));
                List<ConsumerRecord> records = answer == null ? List.of() : take(answer);
                if (!records.isEmpty()) takeMore(records);
                if (refresh.isOver()) endStream();
                if (!records.isEmpty()) return records;
            } catch (ServerRefusedException refused) {
                endStream();
                cluster.failed(refused);
            }
        } while (!deadline.isOver());
        return List.of();
    }

    /** Sets the position from which the next poll reads the partition. */
    public void seek(int partition, From from) throws InterruptedException {
        if (!positions.containsKey(partition))
            throw new IllegalArgumentException(
                    "This consumer reads the partitions " + positions.keySet() + ", not " + partition + ".");
        endStream();
        positions.put(partition, from.start());
        resolveEnds();
    }

    private AnswerStream<FetchRequest, FetchResponse> openStream() throws InterruptedException {
        TopicDescription description =
                cluster.node().call(TopicsMethods.DESCRIBE, topic).getTopic();
        cluster.succeeded();
        if (!description.getId().equals(topicId))
            throw new ServerRefusedException(
                    Status.Code.NOT_FOUND,
                    "Topic " + topic.getName() + " was deleted and created anew: open another consumer.");
        addPartitions(description, From.earliest());
        refresh = Deadline.after(REFRESH_EVERY);
        List<PartitionFetch> partitions = fetches(any -> true);
        // rotate for fairness: the first partition may fill a response, and a slow reader takes few responses per
        // stream
        Collections.rotate(partitions, streams++);
        return cluster.node()
                .fetchBatches(
                        FetchRequest.newBuilder().addAllPartitions(partitions).build());
    }

    private void addPartitions(TopicDescription description, From from) {
        if (!readsAllPartitions) return;
        for (PartitionDescription partition : description.getPartitionsList())
            positions.putIfAbsent(partition.getPartition(), from.start());
    }

    private void takeMore(List<ConsumerRecord> records) {
        FurtherAnswers further = new FurtherAnswers();
        try {
            for (var more = further.next(stream); more != null; more = further.next(stream)) records.addAll(take(more));
        } catch (ServerRefusedException refused) {
            // the next poll fetches from the same positions and gets the error again
            endStream();
        }
    }

    /** No position moves if this throws. */
    private List<ConsumerRecord> take(FetchResponse answer) {
        for (PartitionRecords part : answer.getPartitionsList()) {
            if (!part.hasError()) continue;
            ServerRefusedException refusal = ServerRefusedException.of(part.getError());
            if (!Servers.isAway(refusal)) throw refusal;
            refresh = Deadline.after(LEADER_RETRY_AFTER);
        }
        List<ConsumerRecord> records = new ArrayList<>();
        for (PartitionRecords part : answer.getPartitionsList()) {
            if (part.hasError()) continue;
            records.addAll(ConsumerRecord.of(part));
            advance(part);
        }
        return records;
    }

    /**
     * Resolves "latest" to offsets. Sending "latest" again after a failover would skip the records written in between.
     */
    private void resolveEnds() throws InterruptedException {
        while (!fetches(Start::hasLatest).isEmpty()) {
            FetchRequest request = FetchRequest.newBuilder()
                    .addAllPartitions(fetches(Start::hasLatest))
                    .setUntilEnd(true)
                    .setExactEnd(true)
                    .build();
            try (AnswerStream<FetchRequest, FetchResponse> ends = cluster.node().fetchStream(request)) {
                for (PartitionRecords part : Failover.awaitAnswer(ends).getPartitionsList()) {
                    if (part.hasError()) throw ServerRefusedException.of(part.getError());
                    advance(part);
                }
                cluster.succeeded();
            } catch (ServerRefusedException refused) {
                cluster.failed(refused);
            }
        }
    }

    private void advance(PartitionRecords part) {
        Start.Builder next = Start.newBuilder().setOffset(part.getNextOffset());
        if (part.hasLeaderEpoch()) next.setLeaderEpoch(part.getLeaderEpoch());
        positions.put(part.getPartition(), next.build());
    }

    private List<PartitionFetch> fetches(Predicate<Start> wanted) {
        List<PartitionFetch> fetches = new ArrayList<>();
        positions.forEach((partition, start) -> {
            if (wanted.test(start))
                fetches.add(PartitionFetch.newBuilder()
                        .setTopic(topic.getName())
                        .setPartition(partition)
                        .setStart(
                                start.hasLeaderEpoch()
                                        ? start
                                        : start.toBuilder()
                                                .setLeaderEpoch(UNKNOWN_EPOCH)
                                                .build())
                        .build());
        });
        return fetches;
    }

    private void endStream() {
        if (stream != null) stream.close();
        stream = null;
    }

    @Override
    public void close() {
        endStream();
        cluster.close();
    }
}
