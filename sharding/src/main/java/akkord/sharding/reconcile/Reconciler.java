package akkord.sharding.reconcile;

import akkord.protocol.config.LiveSettings;
import akkord.protocol.config.MinInSync;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.PartitionCommand.Assign;
import akkord.sharding.allocation.ReplicaId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares this node's replicas in the metadata with the assignments already sent, and returns the difference as
 * actions. A replica's files are deleted when its topic id is gone from the metadata, or when a later partition epoch
 * has moved the partition to other nodes.
 */
final class Reconciler {

    /** An action on one replica. */
    sealed interface Action {

        record AssignReplica(ReplicaId replica, Assign assign) implements Action {}

        record CloseReplica(ReplicaId replica, TopicPartition partition, boolean deleteFiles) implements Action {}
    }

    private final int nodeId;
    private final int openingMax;
    private final int minInSync;
    private final Map<ReplicaId, Assign> sent = new HashMap<>();
    /** Assignments not sent yet, because no slot is free or the folder is still in use. */
    private final Map<ReplicaId, Assign> waiting = new LinkedHashMap<>();
    /** The replicas in {@link #sent} that hold a slot until they are open. */
    private final Set<ReplicaId> opening = new HashSet<>();
    /**
     * Replicas that are closing. A folder is named by topic and partition, so a new replica must wait for the old one.
     */
    private final Map<TopicPartition, Action.CloseReplica> closing = new HashMap<>();

    /** The image whose replicas are in {@link #sent} and {@link #waiting}. */
    private MetadataImage reconciled = MetadataImage.EMPTY;

    /**
     * @param openingMax how many replicas may be opening at a time; the others wait
     * @param minInSync {@code min.insync.replicas} from this node's config file, or {@link MinInSync#UNSET}
     */
    Reconciler(int nodeId, int openingMax, int minInSync) {
        this.minInSync = minInSync;
        this.nodeId = nodeId;
        this.openingMax = openingMax;
    }

    /**
     * The actions that bring the replicas in line with {@code image}; repeated calls return only new ones. Assignments
     * without a free slot are returned later by {@link #opened}. An update of an assigned replica needs no slot.
     */
    List<Action> reconcile(MetadataImage image) {
        boolean changesAll = minInSync(image) != minInSync(reconciled);
        Map<ReplicaId, Assign> before = wanted(reconciled, changesAll ? MetadataImage.EMPTY : image);
        Map<ReplicaId, Assign> wanted = wanted(image, changesAll ? MetadataImage.EMPTY : reconciled);
        reconciled = image;
        List<Action> actions = new ArrayList<>();
        for (ReplicaId replica : before.keySet()) {
            waiting.remove(replica);
            Assign assign = sent.get(replica);
            if (assign != null && !wanted.containsKey(replica)) actions.add(close(replica, assign, image));
        }
        wanted.forEach((replica, assign) -> {
            if (!sent.containsKey(replica)) waiting.put(replica, assign);
            else if (!assign.equals(sent.put(replica, assign))) actions.add(new Action.AssignReplica(replica, assign));
        });
        fillSlots(actions);
        return actions;
    }

    /**
     * Passes the slots of the replicas that are {@code open} on to waiting ones, first to those that were requested.
     *
     * @param requested returns the next one, or null if there is none; asked only while a slot is free
     */
    List<Action> opened(Predicate<TopicPartition> open, Supplier<@Nullable ReplicaId> requested) {
        opening.removeIf(replica -> {
            Assign assign = sent.get(replica);
            return assign == null || open.test(assign.partition());
        });
        List<Action> actions = new ArrayList<>();
        while (opening.size() < openingMax && !waiting.isEmpty()) {
            ReplicaId replica = requested.get();
            if (replica == null) break;
            Assign assign = waiting.get(replica);
            if (assign == null || closing.containsKey(assign.partition())) continue;
            waiting.remove(replica);
            actions.add(takeSlot(replica, assign));
        }
        fillSlots(actions);
        return actions;
    }

    /** The actions to resend: unconfirmed assignments and closes, whose messages may have been lost. */
    List<Action> repeat(Predicate<TopicPartition> open) {
        List<Action> actions = new ArrayList<>(closing.values());
        sent.forEach((replica, assign) -> {
            if (!open.test(assign.partition())) actions.add(new Action.AssignReplica(replica, assign));
        });
        return actions;
    }

    /** Notes that a replica has closed. The next {@link #reconcile} assigns a replica that waits for its folder. */
    void closed(ReplicaId replica) {
        closing.values().removeIf(close -> close.replica().equals(replica));
    }

    /** Whether any replica has yet to open, as of the last {@link #opened}. */
    boolean isOpening() {
        return !waiting.isEmpty() || !opening.isEmpty();
    }

    /** The partitions this node is to hold, also those that still wait for a slot. */
    Collection<TopicPartition> assigned() {
        return Stream.concat(sent.values().stream(), waiting.values().stream())
                .map(Assign::partition)
                .toList();
    }

    private void fillSlots(List<Action> actions) {
        Iterator<Map.Entry<ReplicaId, Assign>> next = waiting.entrySet().iterator();
        while (opening.size() < openingMax && next.hasNext()) {
            Map.Entry<ReplicaId, Assign> entry = next.next();
            Assign assign = entry.getValue();
            if (closing.containsKey(assign.partition())) continue;
            next.remove();
            actions.add(takeSlot(entry.getKey(), assign));
        }
    }

    private Action takeSlot(ReplicaId replica, Assign assign) {
        sent.put(replica, assign);
        opening.add(replica);
        return new Action.AssignReplica(replica, assign);
    }

    private Action close(ReplicaId replica, Assign sent, MetadataImage image) {
        this.sent.remove(replica);
        opening.remove(replica);
        boolean topicIsGone = !image.topicNames().containsKey(replica.topicId());
        boolean deleteFiles = topicIsGone || hasMoved(sent, image);
        Action.CloseReplica close = new Action.CloseReplica(replica, sent.partition(), deleteFiles);
        closing.put(sent.partition(), close);
        return close;
    }

    private static boolean hasMoved(Assign sent, MetadataImage image) {
        return image.partition(sent.partition())
                .filter(now -> now.partitionEpoch() > sent.image().partitionEpoch())
                .isPresent();
    }

    /** This node's replicas in {@code image}, without the topics that it shares with {@code except}. */
    @SuppressWarnings("ReferenceEquality") // a delta keeps the objects of unchanged topics
    private Map<ReplicaId, Assign> wanted(MetadataImage image, MetadataImage except) {
        Map<ReplicaId, Assign> wanted = new LinkedHashMap<>();
        int ofNode = minInSync(image);
        // By the number of replicas. Most topics have no settings of their own, and then share these maps.
        Map<Integer, Map<String, String>> defaults = new HashMap<>();
        for (TopicImage topic : image.topics().values()) {
            if (except.topics().get(topic.name()) == topic) continue;
            List<PartitionImage> partitions = topic.partitions();
            Map<Integer, Map<String, String>> configs = new HashMap<>();
            for (int number = 0; number < partitions.size(); number++) {
                PartitionImage partition = partitions.get(number);
                if (!partition.replicas().contains(nodeId)) continue;
                Map<String, String> inherited = defaults.computeIfAbsent(
                        partition.replicationFactor(),
                        replicas -> Map.of(MinInSync.KEY, Integer.toString(MinInSync.of(ofNode, replicas))));
                Map<String, String> config = configs.computeIfAbsent(
                        partition.replicationFactor(),
                        replicas -> over(over(inherited, topic.config()), mirror(topic)));
                wanted.put(
                        new ReplicaId(nodeId, topic.id(), number),
                        new Assign(new TopicPartition(topic.name(), number), topic.id(), partition, config));
            }
        }
        return wanted;
    }

    /**
     * The setting travels with each assignment. A leader that applied a lower value before it learned of its successor
     * could commit records that the successor lacks.
     */
    private int minInSync(MetadataImage image) {
        Map<String, String> ofAll = image.nodeConfig().getOrDefault(LiveSettings.ALL_NODES, Map.of());
        String otherwise = ofAll.getOrDefault(MinInSync.KEY, Integer.toString(minInSync));
        return Integer.parseInt(image.nodeConfig()
                .getOrDefault(nodeId, Map.of())
                .getOrDefault(MinInSync.KEY, otherwise)
                .trim());
    }

    private static Map<String, String> mirror(TopicImage topic) {
        MirroredTopic mirrored = topic.mirror();
        if (mirrored == null) return Map.of();
        return switch (mirrored.phase()) {
            case MIRRORING -> Map.of(MirroredTopic.MIRRORING_KEY, mirrored.mirror());
            case PROMOTING -> Map.of(MirroredTopic.PROMOTING_KEY, mirrored.mirror());
            case PROMOTED -> Map.of();
        };
    }

    private static Map<String, String> over(Map<String, String> defaults, Map<String, String> config) {
        if (config.isEmpty()) return defaults;
        Map<String, String> all = new HashMap<>(defaults);
        all.putAll(config);
        return Map.copyOf(all);
    }
}
