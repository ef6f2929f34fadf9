package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.PartitionHash;
import akkord.protocol.config.RoutingSettings;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.state.Routes;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.fanout.core.Ordering;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Orders a new message after the records of all other partitions that may have older values of its MQTT topic (decision 113). Any thread. */
final class OlderValues {

    private final KnownOffsets known;
    private final int partitionsMax;
    private final Function<String, @Nullable TopicImage> topics;
    private final Supplier<Routes> routes;
    private final IntFunction<IntStream> formerCounts;

    /**
     * @param partitionsMax in a larger topic, a message follows only the partitions of its MQTT topic and of its client; 0 orders nothing
     * @param formerCounts gives the numbers of partitions that a topic may have had before its present number
     */
    OlderValues(
            KnownOffsets known,
            int partitionsMax,
            Function<String, @Nullable TopicImage> topics,
            Supplier<Routes> routes,
            IntFunction<IntStream> formerCounts) {
        this.known = known;
        this.partitionsMax = partitionsMax;
        this.topics = topics;
        this.routes = routes;
        this.formerCounts = formerCounts;
    }

    /**
     * Adds the header that names the record's predecessors. Await the {@link ReadIndex} first.
     *
     * @param own the earlier records of the publisher's connection
     */
    LogRecord follow(LogRecord record, String name, String publisher, TopicPartition to, List<Predecessor> own) {
        LogRecord ordered = withPredecessors(record, name, publisher, to, own);
        // Subscribers would take a record without the header for one that a Kafka client has written.
        return partitionsMax > 0 && PublisherOrder.lacksHeader(ordered)
                ? ordered.withHeader(PublisherOrder.NO_PREDECESSORS)
                : ordered;
    }

    /** Returns the ends for the records that the node had read before the last {@link ReadIndex#awaitAll}. The result is not thread-safe. */
    Ordering.Ends ends() {
        Map<List<String>, List<Predecessor>> byTopics = new HashMap<>();
        return direct -> {
            List<String> possible = routes.get()
                    .possibleTopicsOf(
                            MessageRecords.topic(direct.topic(), direct.record().keyOrEmpty()));
            // Newer messages do not name a record in any other topic, so it must not let them go first.
            boolean isNamed = possible.contains(direct.topic()) && orderedTopic(direct.topic()) != null;
            return isNamed ? byTopics.computeIfAbsent(possible, this::lastRecords) : List.of();
        };
    }

    private List<Predecessor> lastRecords(List<String> names) {
        List<Predecessor> all = new ArrayList<>();
        for (String name : names) {
            TopicImage topic = orderedTopic(name);
            if (topic == null) continue;
            for (int number = 0; number < topic.partitions().size(); number++) addLastRecord(all, topic, number);
        }
        return all;
    }

    private @Nullable TopicImage orderedTopic(String name) {
        TopicImage topic = topics.apply(name);
        return topic != null && topic.partitions().size() <= partitionsMax ? topic : null;
    }

    private LogRecord withPredecessors(
            LogRecord record, String name, String publisher, TopicPartition to, List<Predecessor> own) {
        TopicImage target = topics.apply(to.topic());
        if (partitionsMax == 0 || target == null) return record;
        List<String> possible = routes.get().possibleTopicsOf(name);
        if (own.isEmpty()
                && possible.size() == 1
                && target.partitions().size() <= partitionsMax
                && knowsAllLeaders(target)) return known.afterAllOthers(target.id(), to.partition(), record);

        List<Predecessor> all = new ArrayList<>();
        for (String each : possible) {
            TopicImage topic = topics.apply(each);
            if (topic == null) continue;
            boolean isTarget = each.equals(to.topic());
            partitions(topic, name, publisher, MessageRecords.isRetained(record))
                    .forEach(number -> {
                        if (!isTarget || number != to.partition()) addLastRecord(all, topic, number);
                    });
        }
        for (Predecessor each : own) if (!includes(all, each)) all.add(0, each);
        return PublisherOrder.after(all.subList(0, Math.min(all.size(), PublisherOrder.PREDECESSORS_MAX)), record);
    }

    private void addLastRecord(List<Predecessor> all, TopicImage topic, int number) {
        TopicIdPartition partition = new TopicIdPartition(topic.id(), number);
        // A former leader may have acknowledged records that this node has not read.
        if (!knowsLeader(topic, number))
            all.add(Predecessor.endOfEpoch(
                    partition, topic.partitions().get(number).leaderEpoch() - 1));

        long offset = known.last(partition);
        if (offset >= 0) all.add(new Predecessor(partition, offset));
    }

    private static boolean includes(List<Predecessor> all, Predecessor own) {
        for (Predecessor each : all)
            if (each.partition().equals(own.partition())
                    && each.lastEpoch() == own.lastEpoch()
                    && each.offset() >= own.offset()) return true;
        return false;
    }

    private boolean knowsAllLeaders(TopicImage topic) {
        for (int number = 0; number < topic.partitions().size(); number++)
            if (!knowsLeader(topic, number)) return false;
        return true;
    }

    /** Losing the leader also begins a new epoch. */
    private boolean knowsLeader(TopicImage topic, int number) {
        int epoch = topic.partitions().get(number).leaderEpoch();
        return epoch == 0 || epoch <= known.epoch(topic.id(), number);
    }

    private IntStream partitions(TopicImage topic, String name, String publisher, boolean isRetained) {
        int count = topic.partitions().size();
        // A routing rule may have put the older retained value into any partition.
        if (count <= partitionsMax || (isRetained && RoutingSettings.areSet(topic.config())))
            return IntStream.range(0, count);

        byte[] key = name.getBytes(StandardCharsets.UTF_8);
        IntStream current = IntStream.of(
                PartitionHash.partition(key, count),
                PartitionHash.partition(publisher.getBytes(StandardCharsets.UTF_8), count));
        if (!isRetained) return current;
        return IntStream.concat(current, formerCounts.apply(count).map(former -> PartitionHash.partition(key, former)))
                .distinct();
    }
}
