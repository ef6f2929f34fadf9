package akkord.actors.controller;

import akkord.actors.controller.ControllerEvent.ConfigsChanged;
import akkord.actors.controller.ControllerEvent.NodeRegistered;
import akkord.actors.controller.ControllerEvent.NodeStatusChanged;
import akkord.actors.controller.ControllerEvent.PartitionsChanged;
import akkord.actors.controller.ControllerEvent.TopicsCreated;
import akkord.protocol.metadata.ImageBytes;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Splits an event that is too large for the journal, such as the loss of a node with a hundred thousand replicas. The
 * cause is in the last part. If the controller stops between parts, its successor therefore decides the rest again.
 */
public final class EventParts {

    /** An estimated size. By default the journal accepts 4 MiB per write. */
    public static final long BYTES_MAX = 1 << 20;

    /** A topic's partitions are split into groups of at most this size. */
    private static final int PARTITIONS_TOGETHER = 2_000;

    private EventParts() {}

    public static List<ControllerEvent> cut(ControllerEvent event, long bytesMax) {
        if (event instanceof TopicsCreated created)
            return cut(created.topics(), ImageBytes::of, bytesMax).stream()
                    .<ControllerEvent>map(TopicsCreated::new)
                    .toList();
        List<PartitionChanges> partitions = partitions(event);
        if (partitions.isEmpty()) return List.of(event);
        List<List<PartitionChanges>> parts = cut(split(partitions), EventParts::bytes, bytesMax);
        if (parts.size() == 1) return List.of(event);
        List<ControllerEvent> events = new ArrayList<>(parts.size());
        for (List<PartitionChanges> part : parts.subList(0, parts.size() - 1))
            events.add(new PartitionsChanged(part, why(event)));
        events.add(last(event, parts.get(parts.size() - 1)));
        return events;
    }

    /** Estimates an event's size. The contents not counted here are bounded by the size of the request. */
    public static long bytes(ControllerEvent event) {
        long bytes = 200;
        if (event instanceof ControllerEvent.SecurityChanged changed)
            bytes += changed.change().estimatedBytes();
        if (event instanceof ControllerEvent.MirrorStored stored)
            bytes += stored.mirror().estimatedBytes();
        if (event instanceof ControllerEvent.MirroredTopicsChanged changed) {
            for (MirroredTopic topic : changed.topics().values())
                bytes += 650 + 50L * topic.stopped().size();
            for (PartitionChanges changes : changed.partitions()) bytes += bytes(changes);
        }
        if (event instanceof TopicsCreated created)
            for (TopicImage topic : created.topics()) bytes += ImageBytes.of(topic);
        for (PartitionChanges changes : partitions(event)) bytes += bytes(changes);
        return bytes;
    }

    private static List<PartitionChanges> partitions(ControllerEvent event) {
        if (event instanceof NodeStatusChanged changed) return changed.partitions();
        if (event instanceof NodeRegistered registered) return registered.partitions();
        if (event instanceof PartitionsChanged changed) return changed.partitions();
        return event instanceof ConfigsChanged changed ? changed.partitions() : List.of();
    }

    private static String why(ControllerEvent event) {
        if (event instanceof NodeStatusChanged changed) return "node " + changed.node() + " is " + changed.status();
        if (event instanceof NodeRegistered registered)
            return "node " + registered.node().id() + " joined";
        return event instanceof PartitionsChanged changed ? changed.why() : "settings changed";
    }

    private static ControllerEvent last(ControllerEvent event, List<PartitionChanges> rest) {
        if (event instanceof NodeStatusChanged changed)
            return new NodeStatusChanged(changed.node(), changed.status(), rest, changed.silentMillis());
        if (event instanceof NodeRegistered registered) return new NodeRegistered(registered.node(), rest);
        if (event instanceof ConfigsChanged changed)
            return new ConfigsChanged(changed.topics(), changed.nodes(), rest, changed.groups());
        return new PartitionsChanged(rest, why(event));
    }

    private static List<PartitionChanges> split(List<PartitionChanges> changes) {
        List<PartitionChanges> split = new ArrayList<>();
        for (PartitionChanges change : changes) {
            Map<Integer, PartitionImage> some = new HashMap<>();
            for (Map.Entry<Integer, PartitionImage> partition :
                    change.partitions().entrySet()) {
                some.put(partition.getKey(), partition.getValue());
                if (some.size() < PARTITIONS_TOGETHER) continue;
                split.add(new PartitionChanges(change.topic(), some));
                some.clear();
            }
            if (!some.isEmpty()) split.add(new PartitionChanges(change.topic(), some));
        }
        return split;
    }

    private static long bytes(PartitionChanges changes) {
        long bytes = 40 + changes.topic().length();
        for (PartitionImage partition : changes.partitions().values()) bytes += 10 + ImageBytes.of(partition);
        return bytes;
    }

    /**
     * Splits {@code things} in order into parts of at most {@code bytesMax}. A larger element gets a part of its own.
     */
    public static <T> List<List<T>> cut(List<T> things, ToLongFunction<T> bytes, long bytesMax) {
        List<List<T>> parts = new ArrayList<>();
        List<T> part = new ArrayList<>();
        long sum = 0;
        for (T thing : things) {
            long more = bytes.applyAsLong(thing);
            if (!part.isEmpty() && sum + more > bytesMax) {
                parts.add(part);
                part = new ArrayList<>();
                sum = 0;
            }
            part.add(thing);
            sum += more;
        }
        parts.add(part);
        return parts;
    }
}
