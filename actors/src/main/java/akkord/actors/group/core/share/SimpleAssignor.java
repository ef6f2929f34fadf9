package akkord.actors.group.core.share;

import akkord.actors.group.core.consumer.AssignmentTask;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The deterministic, sticky assignor of share groups. Every partition gets at least one member and every member at
 * least one subscribed partition, so surplus members share partitions. With identical subscriptions, the members'
 * partition counts differ by at most one; otherwise this holds for each topic among its subscribers.
 */
public final class SimpleAssignor {

    /** The name in descriptions of a group. */
    public static final String NAME = "simple";

    private SimpleAssignor() {}

    /** @return the partitions of every member, by member id */
    public static Map<String, SortedSet<TopicIdPartition>> assign(AssignmentTask task) {
        Map<String, SortedSet<TopicIdPartition>> given = new TreeMap<>();
        task.members().keySet().forEach(id -> given.put(id, new TreeSet<>()));
        if (given.isEmpty()) return given;
        if (task.uniform()) {
            Set<TopicId> topics = task.members().values().iterator().next().topics();
            share(task, given.keySet(), topics, given);
        } else
            for (TopicId topic : task.partitions().keySet()) {
                List<String> readers = new ArrayList<>();
                task.members().forEach((id, member) -> {
                    if (member.topics().contains(topic)) readers.add(id);
                });
                share(task, readers, Set.of(topic), given);
            }
        return given;
    }

    /** Assigns all partitions of these topics to these members, which all subscribe to them. */
    private static void share(
            AssignmentTask task,
            Iterable<String> readers,
            Set<TopicId> topics,
            Map<String, SortedSet<TopicIdPartition>> given) {
        Pool pool = new Pool(task, topics);
        List<Reader> sharers = new ArrayList<>();
        for (String id : readers) sharers.add(new Reader(id, pool.of(task, id)));
        if (sharers.isEmpty() || pool.isEmpty()) return;
        // the members with the most partitions keep the extra ones, which minimizes moves
        sharers.sort(
                Comparator.comparing((Reader reader) -> -reader.had().size()).thenComparing(Reader::id));
        int sharing = (pool.size() + sharers.size() - 1) / pool.size();
        int slots = pool.size() * sharing;
        for (int place = 0; place < sharers.size(); place++) {
            int quota = quota(slots, sharers.size(), place);
            pool.keep(sharers.get(place), quota, sharing);
        }
        for (int place = 0; place < sharers.size(); place++)
            pool.fill(sharers.get(place), quota(slots, sharers.size(), place));
        for (Reader reader : sharers)
            given.getOrDefault(reader.id(), new TreeSet<>()).addAll(reader.gets());
    }

    private static int quota(int slots, int members, int place) {
        return slots / members + (place < slots % members ? 1 : 0);
    }

    private record Reader(String id, SortedSet<TopicIdPartition> had, SortedSet<TopicIdPartition> gets) {

        Reader(String id, SortedSet<TopicIdPartition> had) {
            this(id, had, new TreeSet<>());
        }
    }

    /** Partitions sorted by their number of readers, fewest first. */
    private static final class Pool {

        private record Place(int readers, TopicIdPartition partition) {}

        private final Map<TopicIdPartition, Integer> readers = new HashMap<>();
        private final SortedSet<Place> byReaders =
                new TreeSet<>(Comparator.comparingInt(Place::readers).thenComparing(Place::partition));

        Pool(AssignmentTask task, Set<TopicId> topics) {
            for (TopicIdPartition each : task.all()) {
                if (!topics.contains(each.topic())) continue;
                readers.put(each, 0);
                byReaders.add(new Place(0, each));
            }
        }

        boolean isEmpty() {
            return readers.isEmpty();
        }

        int size() {
            return readers.size();
        }

        /** The member's previous partitions in this pool. */
        SortedSet<TopicIdPartition> of(AssignmentTask task, String id) {
            SortedSet<TopicIdPartition> had =
                    new TreeSet<>(Objects.requireNonNull(task.members().get(id), "readers are members")
                            .has());
            had.removeIf(each -> !readers.containsKey(each));
            return had;
        }

        /** Lets the reader keep previous partitions, those with the fewest readers first. */
        void keep(Reader reader, int quota, int sharing) {
            reader.had().stream()
                    .filter(each -> readers.getOrDefault(each, 0) < sharing)
                    .sorted(Comparator.<TopicIdPartition>comparingInt(each -> readers.getOrDefault(each, 0))
                            .thenComparing(Comparator.naturalOrder()))
                    .limit(quota)
                    .toList()
                    .forEach(each -> give(each, reader));
        }

        /** Fills the reader's quota. That always succeeds, because no quota exceeds the number of partitions. */
        void fill(Reader reader, int quota) {
            while (reader.gets().size() < quota) {
                Place least = byReaders.stream()
                        .filter(place -> !reader.gets().contains(place.partition()))
                        .findFirst()
                        .orElseThrow();
                give(least.partition(), reader);
            }
        }

        private void give(TopicIdPartition partition, Reader reader) {
            int before = readers.getOrDefault(partition, 0);
            byReaders.remove(new Place(before, partition));
            byReaders.add(new Place(before + 1, partition));
            readers.put(partition, before + 1);
            reader.gets().add(partition);
        }
    }
}
