package akkord.protocol.door.mqtt.state;

import akkord.protocol.codec.PartitionHash;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Divides sessions and retained messages into shards, and the shards among the nodes. A shard's number is that of its partition in both
 * of MQTT's internal topics.
 */
public final class Shards {

    /** The partition of the state that belongs to no shard, such as routes and rules. Every node reads it. */
    public static final int COMMON = 0;

    /** Part of the stored form. It divides evenly among 2, 3, 4 and 6 nodes. */
    public static final int COUNT = 12;

    /** The numbers of all shards. */
    public static final List<Integer> SPREAD =
            IntStream.rangeClosed(1, COUNT).boxed().toList();

    private Shards() {}

    /** @param name a client id or an MQTT topic */
    public static int of(String name) {
        return 1 + PartitionHash.partition(name.getBytes(StandardCharsets.UTF_8), COUNT);
    }

    /**
     * Returns the time until the client's shard has its next turn to store sessions. Each shard has one turn in a period, at the same
     * time on all nodes, so that its checkpoints share their batches.
     */
    public static long nanosUntilTurn(String clientId, long periodNanos, long epochNanos) {
        if (periodNanos == 0) return 0;
        return periodNanos - Math.floorMod(epochNanos - periodNanos / COUNT * of(clientId), periodNanos);
    }

    /**
     * Returns the node of each shard; nothing if no node serves. Only the shards of a node that does not serve move, and a new node with
     * the highest id takes shards from the others without moving any between them.
     */
    public static Map<Integer, Integer> holders(Set<Integer> nodes, Set<Integer> serving) {
        if (serving.isEmpty()) return Map.of();
        Comparator<Deque<Integer>> bySize = Comparator.comparingInt(Deque::size);
        Map<Integer, Deque<Integer>> byNode = new TreeMap<>();
        for (int node : new TreeSet<>(nodes)) {
            Deque<Integer> own = new ArrayDeque<>(byNode.isEmpty() ? SPREAD : List.of());
            while (own.size() < COUNT / (byNode.size() + 1))
                own.add(Collections.max(byNode.values(), bySize).removeLast());
            byNode.put(node, own);
        }
        List<Integer> orphans = new ArrayList<>();
        byNode.forEach((node, shards) -> {
            if (!serving.contains(node)) orphans.addAll(shards);
        });
        byNode.keySet().retainAll(serving);
        for (int shard : orphans) Collections.min(byNode.values(), bySize).add(shard);
        Map<Integer, Integer> holders = new HashMap<>();
        byNode.forEach((node, shards) -> shards.forEach(shard -> holders.put(shard, node)));
        return holders;
    }
}
