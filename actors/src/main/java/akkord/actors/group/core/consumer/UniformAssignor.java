package akkord.actors.group.core.consumer;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A balanced and sticky assignor. With identical subscriptions, the members' partition counts differ by at most one;
 * otherwise no single move can bring two counts closer. Members preferably get partitions with a replica on their rack,
 * and give up the others first. A partition is never moved only because of racks.
 */
final class UniformAssignor implements Assignor {

    @Override
    public String name() {
        return "uniform";
    }

    @Override
    public Map<String, SortedSet<TopicIdPartition>> assign(AssignmentTask task) {
        Set<TopicId> wanted = new HashSet<>();
        task.members().values().forEach(member -> wanted.addAll(member.topics()));
        SortedSet<TopicIdPartition> free = task.all();
        free.removeIf(each -> !wanted.contains(each.topic()));
        Map<String, SortedSet<TopicIdPartition>> given = new TreeMap<>();
        task.members().forEach((id, member) -> {
            SortedSet<TopicIdPartition> own = new TreeSet<>();
            for (TopicIdPartition each : new TreeSet<>(member.has()))
                if (member.topics().contains(each.topic()) && free.remove(each)) own.add(each);
            given.put(id, own);
        });
        if (given.isEmpty()) return given;
        if (task.uniform()) byQuota(task.racks(), given, free);
        else byLoad(task, given, free);
        return given;
    }

    /** For identical subscriptions. The members with the most partitions keep the extra ones of an uneven division. */
    private static void byQuota(
            Racks racks, Map<String, SortedSet<TopicIdPartition>> given, SortedSet<TopicIdPartition> free) {
        int total = free.size() + given.values().stream().mapToInt(Set::size).sum();
        int least = total / given.size();
        int over = total % given.size();
        List<Map.Entry<String, SortedSet<TopicIdPartition>>> richFirst = new ArrayList<>(given.entrySet());
        richFirst.sort(Comparator.comparing(each -> -each.getValue().size()));
        for (Map.Entry<String, SortedSet<TopicIdPartition>> rich : richFirst) {
            SortedSet<TopicIdPartition> own = rich.getValue();
            int most = own.size() > least && over > 0 ? least + 1 : least;
            if (most > least) over--;
            if (own.size() <= most) continue;
            List<TopicIdPartition> tooMuch = farFirst(racks, rich.getKey(), own).subList(0, own.size() - most);
            tooMuch.forEach(own::remove);
            free.addAll(tooMuch);
        }
        for (int enough = least; enough <= least + 1; enough++) {
            if (racks.areKnown()) dealNear(racks, given, free, enough);
            deal(given, free, enough);
        }
    }

    /**
     * The order of revocation: partitions without a replica on the member's rack first, starting with those on another
     * member's rack. Ties are in descending order.
     */
    private static List<TopicIdPartition> farFirst(Racks racks, String member, SortedSet<TopicIdPartition> own) {
        List<TopicIdPartition> order = new ArrayList<>(own);
        Collections.reverse(order);
        if (racks.areKnown())
            order.sort(Comparator.<TopicIdPartition, Boolean>comparing(each -> racks.isNear(member, each))
                    .thenComparing(each -> !racks.isNearAnybody(each)));
        return order;
    }

    /**
     * Gives each partition to the least loaded member on one of its racks, up to {@code enough} each. Partitions with
     * the fewest such members go first.
     */
    private static void dealNear(
            Racks racks, Map<String, SortedSet<TopicIdPartition>> given, SortedSet<TopicIdPartition> free, int enough) {
        Map<TopicIdPartition, List<String>> near = new TreeMap<>(free.comparator());
        for (TopicIdPartition each : free)
            near.put(
                    each,
                    given.keySet().stream()
                            .filter(member -> racks.isNear(member, each))
                            .toList());
        List<TopicIdPartition> scarceFirst = new ArrayList<>(free);
        scarceFirst.sort(Comparator.comparingInt(
                each -> near.getOrDefault(each, List.of()).size()));
        for (TopicIdPartition each : scarceFirst) {
            SortedSet<TopicIdPartition> poorest = poorest(near.get(each), given);
            if (poorest == null || poorest.size() >= enough) continue;
            poorest.add(each);
            free.remove(each);
        }
    }

    /** Assigns round-robin, up to {@code enough} each, so that a topic is spread over the members. */
    private static void deal(
            Map<String, SortedSet<TopicIdPartition>> given, SortedSet<TopicIdPartition> free, int enough) {
        Queue<SortedSet<TopicIdPartition>> needy = new ArrayDeque<>();
        for (SortedSet<TopicIdPartition> own : given.values()) if (own.size() < enough) needy.add(own);
        while (!free.isEmpty() && !needy.isEmpty()) {
            SortedSet<TopicIdPartition> own = needy.remove();
            TopicIdPartition first = free.first();
            free.remove(first);
            own.add(first);
            if (own.size() < enough) needy.add(own);
        }
    }

    private static void byLoad(
            AssignmentTask task, Map<String, SortedSet<TopicIdPartition>> given, SortedSet<TopicIdPartition> free) {
        Map<TopicId, List<String>> readers = new TreeMap<>(task.partitions().comparator());
        task.members().forEach((id, member) -> member.topics()
                .forEach(topic -> readers.computeIfAbsent(topic, none -> new ArrayList<>())
                        .add(id)));
        List<TopicIdPartition> rareFirst = new ArrayList<>(free);
        rareFirst.sort(Comparator.comparing(
                each -> readers.getOrDefault(each.topic(), List.of()).size()));
        for (TopicIdPartition each : rareFirst) {
            List<String> nearFirst = new ArrayList<>(readers.getOrDefault(each.topic(), List.of()));
            // the sort is stable, and the first of equally loaded members is chosen
            nearFirst.sort(Comparator.comparing(member -> !task.racks().isNear(member, each)));
            SortedSet<TopicIdPartition> poorest = poorest(nearFirst, given);
            if (poorest != null) poorest.add(each);
        }
        // terminates because each move brings two partition counts closer
        boolean moved = true;
        while (moved) moved = moveOne(given, readers);
    }

    private static boolean moveOne(Map<String, SortedSet<TopicIdPartition>> given, Map<TopicId, List<String>> readers) {
        List<SortedSet<TopicIdPartition>> richFirst = new ArrayList<>(given.values());
        richFirst.sort(Comparator.comparing((SortedSet<TopicIdPartition> own) -> -own.size()));
        for (SortedSet<TopicIdPartition> own : richFirst) {
            for (TopicId topic :
                    own.stream().map(TopicIdPartition::topic).distinct().toList()) {
                SortedSet<TopicIdPartition> other = poorest(readers.get(topic), given);
                if (other == null || own.size() - other.size() < 2) continue;
                TopicIdPartition last = own.stream()
                        .filter(each -> each.topic().equals(topic))
                        .reduce((former, later) -> later)
                        .orElseThrow();
                own.remove(last);
                other.add(last);
                return true;
            }
        }
        return false;
    }

    private static @Nullable SortedSet<TopicIdPartition> poorest(
            @Nullable List<String> readers, Map<String, SortedSet<TopicIdPartition>> given) {
        if (readers == null) return null;
        return readers.stream()
                .map(given::get)
                .min(Comparator.comparingInt(Set::size))
                .orElse(null);
    }
}
