package akkord.actors.group.core.streams;

import akkord.protocol.group.streams.InternalTopic;
import akkord.protocol.group.streams.StreamsStatus;
import akkord.protocol.group.streams.StreamsStatus.Kind;
import akkord.protocol.group.streams.Subtopology;
import akkord.protocol.group.streams.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The partition counts that a topology's topics need, and the resulting task counts. Internal topics get the same
 * counts as on Apache Kafka, because the application's state is partitioned by them.
 *
 * @param tasks the task count by subtopology; empty while source topics are missing or partition counts do not fit
 * @param missing the internal topics to create
 * @param problem why the application cannot run yet; null if all topics exist
 */
public record PartitionPlan(
        SortedMap<String, Integer> tasks,
        List<InternalTopic> missing,
        @Nullable StreamsStatus problem) {

    private static final int ANY = 1;

    private static final class Unfit extends Exception {
        private static final long serialVersionUID = 1;

        Unfit(String why) {
            super(why);
        }
    }

    /** Why the topology is invalid regardless of the existing topics; null if it is valid. */
    public static @Nullable String flaw(Topology topology) {
        Map<String, Integer> counts = new TreeMap<>();
        for (Subtopology each : topology.subtopologies()) each.sources().forEach(topic -> counts.put(topic, ANY));
        decideRepartitions(topology, counts);
        Set<String> open = new TreeSet<>();
        for (Subtopology each : topology.subtopologies()) {
            if (each.reads().isEmpty()) return "subtopology " + each.id() + " reads nothing";
            open.addAll(each.reads());
        }
        open.removeAll(counts.keySet());
        return open.isEmpty()
                ? null
                : "it reads its own topics " + String.join(", ", open)
                        + ", but nothing that comes from other topics is written to them";
    }

    /** @param existing the partition counts of the cluster's topics, by name */
    public static PartitionPlan of(Topology topology, Map<String, Integer> existing) {
        Set<String> unread = new TreeSet<>();
        for (Subtopology each : topology.subtopologies()) unread.addAll(each.sources());
        unread.removeAll(existing.keySet());
        if (!unread.isEmpty())
            return none(
                    Kind.MISSING_SOURCE_TOPICS,
                    "the application reads topics that are not there: " + String.join(", ", unread));
        try {
            return decided(topology, existing);
        } catch (Unfit unfit) {
            return none(Kind.INCORRECTLY_PARTITIONED_TOPICS, String.valueOf(unfit.getMessage()));
        }
    }

    private static PartitionPlan none(Kind kind, String detail) {
        return new PartitionPlan(new TreeMap<>(), List.of(), new StreamsStatus(kind, detail));
    }

    private static PartitionPlan decided(Topology topology, Map<String, Integer> existing) throws Unfit {
        Map<String, Integer> counts = new TreeMap<>();
        for (Subtopology each : topology.subtopologies())
            each.sources().forEach(topic -> counts.put(topic, existing.getOrDefault(topic, 0)));
        decideRepartitions(topology, counts);
        for (Subtopology each : topology.subtopologies())
            for (List<String> together : each.copartitioned()) align(together, repartitions(topology), counts);
        SortedMap<String, Integer> tasks = new TreeMap<>();
        Map<String, InternalTopic> own = new TreeMap<>();
        for (Subtopology each : topology.subtopologies()) {
            int most = most(each, counts);
            tasks.put(each.id(), most);
            for (InternalTopic topic : each.changelogs()) own.put(topic.name(), topic.withPartitions(most));
        }
        repartitions(topology)
                .forEach((name, topic) -> own.put(name, topic.withPartitions(counts.getOrDefault(name, 0))));
        return whatIsMissing(tasks, own, existing);
    }

    private static PartitionPlan whatIsMissing(
            SortedMap<String, Integer> tasks, Map<String, InternalTopic> own, Map<String, Integer> existing)
            throws Unfit {
        List<InternalTopic> missing = new ArrayList<>();
        for (InternalTopic topic : own.values()) {
            Integer partitions = existing.get(topic.name());
            if (partitions == null) missing.add(topic);
            else if (partitions != topic.partitions())
                throw new Unfit("topic " + topic.name() + " has " + partitions
                        + " partitions, and the application needs " + topic.partitions());
        }
        if (missing.isEmpty()) return new PartitionPlan(tasks, missing, null);
        String names = missing.stream().map(InternalTopic::name).collect(Collectors.joining(", "));
        return new PartitionPlan(
                tasks,
                missing,
                new StreamsStatus(Kind.MISSING_INTERNAL_TOPICS, "topics of the application are being made: " + names));
    }

    /**
     * A repartition topic without a fixed count gets that of the largest input topic of the subtopology that writes it.
     */
    private static void decideRepartitions(Topology topology, Map<String, Integer> counts) {
        repartitions(topology).forEach((name, topic) -> {
            if (topic.partitions() > 0) counts.put(name, topic.partitions());
        });
        boolean found = true;
        while (found) {
            found = false;
            for (Subtopology writer : topology.subtopologies()) {
                int most = most(writer, counts);
                if (most > 0)
                    for (String sink : writer.repartitionSinks()) found |= counts.putIfAbsent(sink, most) == null;
            }
        }
    }

    private static Map<String, InternalTopic> repartitions(Topology topology) {
        Map<String, InternalTopic> all = new TreeMap<>();
        for (Subtopology each : topology.subtopologies())
            each.repartitionSources().forEach(topic -> all.put(topic.name(), topic));
        return all;
    }

    /** The largest partition count of the subtopology's input topics; zero if none is known. */
    private static int most(Subtopology subtopology, Map<String, Integer> counts) {
        return subtopology.reads().stream()
                .mapToInt(topic -> counts.getOrDefault(topic, 0))
                .max()
                .orElse(0);
    }

    /** Gives co-partitioned topics the same count: that of the topics with a fixed count, or else the largest. */
    private static void align(
            List<String> together, Map<String, InternalTopic> repartitions, Map<String, Integer> counts) throws Unfit {
        SortedMap<String, Integer> given = new TreeMap<>();
        for (String topic : together) {
            InternalTopic own = repartitions.get(topic);
            if (own == null || own.partitions() > 0) given.put(topic, counts.getOrDefault(topic, 0));
        }
        if (Set.copyOf(given.values()).size() > 1)
            throw new Unfit("topics that are joined must have equally many partitions: " + given);
        int all = given.isEmpty()
                ? together.stream()
                        .mapToInt(topic -> counts.getOrDefault(topic, 0))
                        .max()
                        .orElse(0)
                : given.values().iterator().next();
        together.forEach(topic -> counts.put(topic, all));
    }
}
