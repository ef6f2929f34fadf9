package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.PartitionDescription;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.PartitionEnds;
import akkord.sharding.cli.StartingPoint;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.client.Servers;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads partitions of a topic, directly or as a group member. If the node goes away, reading resumes at the same
 * positions on another node.
 */
final class TopicReader {

    private static final Duration GONE_AT_MOST = Duration.ofSeconds(10);

    private final String topic;
    private final List<Integer> partitions;
    private final StartingPoint start;
    private final boolean follow;
    private final RecordPrinter printer;
    private final Consumer<TopicDescription> onFound;
    private final boolean uncommitted;
    private final Map<Integer, Start> starts = new HashMap<>();
    private boolean begun;
    private boolean isOutOfRange;
    private boolean isGone;
    private long goneSince;
    private @Nullable String topicId;
    private @Nullable AnswerStream<?, ?> open;
    private boolean closed;

    /**
     * @param partitions if empty, all partitions
     * @param start where to begin, unless the group has a committed offset
     * @param uncommitted whether to read records of open and aborted transactions
     */
    TopicReader(
            String topic,
            List<Integer> partitions,
            StartingPoint start,
            boolean follow,
            boolean uncommitted,
            RecordPrinter printer,
            Consumer<TopicDescription> onFound) {
        this.onFound = onFound;
        this.topic = topic;
        this.partitions = partitions;
        this.start = start;
        this.follow = follow;
        this.uncommitted = uncommitted;
        this.printer = printer;
    }

    /** As {@link Servers.Conversation#with}. */
    @Nullable
    String read(AkkordClient client) throws InterruptedException {
        FetchRequest request;
        try {
            request = request(client);
            isGone = false;
        } catch (ServerRefusedException refused) {
            if (!begun || refused.code() != Status.Code.NOT_FOUND || isGoneForGood()) throw refused;
            return "";
        }
        RestartReason interruption;
        try (AnswerStream<FetchRequest, FetchResponse> answers = client.fetchBatches(request)) {
            opened(answers);
            interruption = printer.printAll(answers);
        } catch (ServerRefusedException refused) {
            boolean isKnown = !printer.positions().isEmpty();
            if (!follow || !RestartReason.isRecoverable(refused.code(), isKnown)) throw refused;
            interruption = new RestartReason(refused.code(), String.valueOf(refused.getMessage()));
        }
        if (interruption == null || isClosed()) return null;
        isOutOfRange = interruption.code() == Status.Code.OUT_OF_RANGE;
        return isOutOfRange ? "" : interruption.message();
    }

    /**
     * Whether the topic has been missing for too long. A short absence is normal: users empty a topic by recreating it.
     */
    private boolean isGoneForGood() {
        if (!isGone) goneSince = System.nanoTime();
        isGone = true;
        return System.nanoTime() - goneSince > GONE_AT_MOST.toNanos();
    }

    /**
     * Reads as a member of a group.
     *
     * @param reader creates the member that reads the stream
     */
    @Nullable
    String readAs(
            AkkordClient client,
            JoinConsumers join,
            Function<AnswerStream<ConsumeRequest, ConsumeResponse>, Member> reader)
            throws InterruptedException {
        described(client);
        try (AnswerStream<ConsumeRequest, ConsumeResponse> stream = client.consume(join)) {
            opened(stream);
            return reader.apply(stream).readAll() || isClosed() ? null : "";
        }
    }

    /** A group member that reads one stream. */
    interface Member {
        /** @return true if enough records were printed, false if the stream ended first */
        boolean readAll() throws InterruptedException;
    }

    private synchronized void opened(AnswerStream<?, ?> stream) {
        open = stream;
        if (closed) stream.close();
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Ends reading. Thread-safe. */
    synchronized void close() {
        closed = true;
        if (open != null) open.close();
    }

    /** Describes the topic. If it was recreated under the same name, reading restarts at its beginning. */
    private TopicDescription described(AkkordClient client) throws InterruptedException {
        TopicDescription described = client.call(
                        TopicsMethods.DESCRIBE,
                        DescribeTopicRequest.newBuilder().setName(topic).build())
                .getTopic();
        if (topicId != null && !topicId.equals(described.getId())) {
            printer.forgetPositions();
            starts.clear();
            for (PartitionDescription partition : described.getPartitionsList())
                starts.put(partition.getPartition(), StartingPoint.EARLIEST.of(partition));
        }
        if (topicId == null) onFound.accept(described);
        topicId = described.getId();
        return described;
    }

    private FetchRequest request(AkkordClient client) throws InterruptedException {
        List<PartitionDescription> all = described(client).getPartitionsList();
        for (int wanted : partitions) {
            if (wanted < 0 || wanted >= all.size())
                throw new CommandFailedException("Topic " + topic + " has no partition " + wanted + ": it has "
                        + all.size() + ", numbered from 0.");
        }
        PartitionEnds ends = new PartitionEnds(topic, client::at);
        if (!begun && start.countsFromTheEnd()) all = ends.of(client, all);
        else if (follow && (!begun || isOutOfRange)) all = ends.asFarAsKnown(client, all);
        FetchRequest.Builder request = FetchRequest.newBuilder()
                .setMaxBytes(ConsumeCommand.ANSWER_BYTES)
                .setUncommitted(uncommitted)
                .setUntilEnd(!follow);
        for (PartitionDescription partition : all) {
            if (partitions.isEmpty() || partitions.contains(partition.getPartition()))
                request.addPartitions(PartitionFetch.newBuilder()
                        .setTopic(topic)
                        .setPartition(partition.getPartition())
                        .setStart(withEpoch(startOf(partition), partition.getPartition())));
        }
        begun = true;
        return request.build();
    }

    /** Partitions that were added while following are read from their beginning. */
    private Start startOf(PartitionDescription partition) {
        int number = partition.getPartition();
        Long next = printer.positions().get(number);
        if (next != null) return at(isOutOfRange ? within(partition, next) : next);
        StartingPoint first = begun ? StartingPoint.EARLIEST : start;
        Start from = starts.computeIfAbsent(
                number,
                any -> first.of(
                        uncommitted
                                ? partition.toBuilder().clearLastStableOffset().build()
                                : partition));
        // remember a valid start offset, so that the reader can skip ahead if it is deleted later
        if (follow && from.hasOffset() && isIn(partition, from.getOffset()))
            printer.positions().put(number, from.getOffset());
        return from;
    }

    /** A reader that follows passes its leader epoch, so that it skips nothing if the log loses records and grows again. */
    private Start withEpoch(Start from, int partition) {
        return follow
                ? from.toBuilder()
                        .setLeaderEpoch(printer.leaderEpoch(partition))
                        .build()
                : from;
    }

    private static Start at(long offset) {
        return Start.newBuilder().setOffset(offset).build();
    }

    private static boolean isIn(PartitionDescription partition, long offset) {
        return partition.hasHighWatermark()
                && partition.getLogStartOffset() <= offset
                && offset <= partition.getHighWatermark();
    }

    /** Returns the partition's offset nearest to {@code next}, and reports the missing records. */
    private long within(PartitionDescription partition, long next) {
        if (!partition.hasHighWatermark() || isIn(partition, next)) return next;
        long start = partition.getLogStartOffset();
        long nearest = next < start ? start : partition.getHighWatermark();
        printer.tell(
                partition.getPartition(),
                next < start
                        ? "the records from offset " + next + " to " + (start - 1)
                                + " were deleted before they were read."
                        : "it ends at offset " + nearest + " now, and was read up to " + next
                                + ": records were lost. Going on at its end.");
        printer.positions().put(partition.getPartition(), nearest);
        return nearest;
    }
}
