package akkord.protocol.controller;

import akkord.protocol.controller.MetadataUpdate.Delta;
import akkord.protocol.controller.MetadataUpdate.Part;
import akkord.protocol.controller.MetadataUpdate.Whole;
import akkord.protocol.metadata.ImageBytes;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.SecurityImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Splits an update that is too large for one message, such as an image of a hundred thousand topics, and joins it
 * again. A lost part leaves its update incomplete, which shows as a gap in the versions. Not thread-safe.
 */
public final class UpdateParts {

    /** The limit on a part's size, which is overestimated: half the default size of a large frame. */
    public static final int PART_BYTES_MAX = 1 << 20;

    /** A topic is split into runs of this many partitions. */
    private static final int PARTITIONS_TOGETHER = 2_000;

    private List<Delta> parts = new ArrayList<>();
    private @Nullable Part latest;

    /** Splits an update into parts, or returns the update itself if it is small enough. */
    public static List<MetadataUpdate> cut(MetadataUpdate update, int partBytesMax) {
        if (update instanceof Part) return List.of(update);
        String clusterId = update instanceof Whole whole ? whole.image().clusterId() : null;
        Cutting cutting = new Cutting(partBytesMax);
        if (update instanceof Whole whole) cutting.add(whole.image());
        else cutting.add((Delta) update);
        List<Delta> deltas = cutting.finished();
        if (deltas.size() == 1) return List.of(update);
        List<MetadataUpdate> parts = new ArrayList<>(deltas.size());
        for (int number = 0; number < deltas.size(); number++)
            parts.add(new Part(number, number == deltas.size() - 1, clusterId, deltas.get(number)));
        return parts;
    }

    /** The whole update, when this is the last part of it and none is missing. */
    public @Nullable MetadataUpdate join(Part part) {
        if (part.number() == 0) parts = new ArrayList<>();
        else if (!follows(part)) {
            // A part is missing: ignore the remaining parts of this update.
            latest = null;
            return null;
        }
        latest = part;
        parts.add(part.delta());
        if (!part.last()) return null;
        Delta all = joined(parts);
        parts = new ArrayList<>();
        latest = null;
        return part.clusterId() == null ? all : new Whole(image(part.clusterId(), all));
    }

    private boolean follows(Part part) {
        Part before = latest;
        return before != null
                && part.number() == before.number() + 1
                && part.delta().version() == before.delta().version()
                && part.delta().controllerNode() == before.delta().controllerNode()
                && Objects.equals(part.clusterId(), before.clusterId());
    }

    private static Delta joined(List<Delta> parts) {
        Map<String, List<PartitionImage>> partitions = new HashMap<>();
        Map<String, TopicImage> topics = new LinkedHashMap<>();
        List<String> deletedTopics = new ArrayList<>();
        List<NodeImage> nodes = new ArrayList<>();
        List<Integer> removedNodes = new ArrayList<>();
        Map<Integer, Map<String, String>> nodeConfig = new HashMap<>();
        Map<String, Map<String, String>> groupConfig = new HashMap<>();
        for (Delta part : parts) {
            for (TopicImage topic : part.topics()) {
                TopicImage begun = topics.putIfAbsent(topic.name(), topic);
                if (begun == null) continue;
                partitions
                        .computeIfAbsent(topic.name(), name -> new ArrayList<>(begun.partitions()))
                        .addAll(topic.partitions());
            }
            deletedTopics.addAll(part.deletedTopics());
            nodes.addAll(part.nodes());
            removedNodes.addAll(part.removedNodes());
            nodeConfig.putAll(part.nodeConfig());
            groupConfig.putAll(part.groupConfig());
        }
        partitions.forEach((name, all) -> topics.computeIfPresent(name, (same, topic) -> topic.withPartitions(all)));
        Delta last = parts.get(parts.size() - 1);
        return new Delta(
                last.version(),
                last.controllerNode(),
                List.copyOf(topics.values()),
                deletedTopics,
                nodes,
                removedNodes,
                nodeConfig,
                groupConfig,
                SecurityChange.join(parts.stream().map(Delta::security).toList()),
                parts.stream().flatMap(part -> part.mirrors().stream()).toList());
    }

    private static MetadataImage image(String clusterId, Delta all) {
        Map<Integer, NodeImage> nodes = new HashMap<>();
        all.nodes().forEach(node -> nodes.put(node.id(), node));
        Map<String, TopicImage> topics = new HashMap<>();
        all.topics().forEach(topic -> topics.put(topic.name(), topic));
        return MetadataImage.of(
                all.version(),
                clusterId,
                all.controllerNode(),
                nodes,
                topics,
                all.nodeConfig(),
                all.groupConfig(),
                SecurityImage.of(all.security()),
                all.mirrors().stream().collect(Collectors.toUnmodifiableMap(MirrorImage::name, mirror -> mirror)));
    }

    /** Splits one update into parts. */
    private static final class Cutting {

        private final int partBytesMax;
        private final List<Delta> finished = new ArrayList<>();
        private long version;
        private int controllerNode;
        private List<TopicImage> topics = new ArrayList<>();
        private List<String> deletedTopics = new ArrayList<>();
        private List<NodeImage> nodes = new ArrayList<>();
        private List<Integer> removedNodes = new ArrayList<>();
        private Map<Integer, Map<String, String>> nodeConfig = new HashMap<>();
        private Map<String, Map<String, String>> groupConfig = new HashMap<>();
        private final List<SecurityChange> security = new ArrayList<>();
        private List<MirrorImage> mirrors = new ArrayList<>();
        private long bytes;

        Cutting(int partBytesMax) {
            this.partBytesMax = partBytesMax;
        }

        void add(MetadataImage image) {
            add(new Delta(
                    image.version(),
                    image.controllerNode(),
                    List.copyOf(image.topics().values()),
                    List.of(),
                    List.copyOf(image.nodes().values()),
                    List.of(),
                    image.nodeConfig(),
                    image.groupConfig(),
                    image.security().whole(),
                    List.copyOf(image.mirrors().values())));
        }

        void add(Delta delta) {
            version = delta.version();
            controllerNode = delta.controllerNode();
            for (int node : delta.removedNodes()) removedNodes.add(node);
            for (NodeImage node : delta.nodes()) {
                makeRoom(500);
                nodes.add(node);
            }
            delta.nodeConfig().forEach((node, config) -> {
                makeRoom(ImageBytes.of(config));
                nodeConfig.put(node, config);
            });
            delta.groupConfig().forEach((group, config) -> {
                makeRoom(ImageBytes.of(config) + group.length());
                groupConfig.put(group, config);
            });
            for (SecurityChange one : delta.security().split()) {
                makeRoom(one.estimatedBytes());
                security.add(one);
            }
            for (MirrorImage mirror : delta.mirrors()) {
                makeRoom(mirror.estimatedBytes());
                mirrors.add(mirror);
            }
            for (String name : delta.deletedTopics()) {
                makeRoom(10 + name.length());
                deletedTopics.add(name);
            }
            for (TopicImage topic : delta.topics()) add(topic);
        }

        private void add(TopicImage topic) {
            List<PartitionImage> partitions = topic.partitions();
            int from = 0;
            do {
                int to = Math.min(from + PARTITIONS_TOGETHER, partitions.size());
                TopicImage some =
                        to - from == partitions.size() ? topic : topic.withPartitions(partitions.subList(from, to));
                makeRoom(ImageBytes.of(some));
                topics.add(some);
                from = to;
            } while (from < partitions.size());
        }

        private void makeRoom(long more) {
            if (bytes > 0 && bytes + more > partBytesMax) finish();
            bytes += more;
        }

        List<Delta> finished() {
            finish();
            return finished;
        }

        private void finish() {
            finished.add(new Delta(
                    version,
                    controllerNode,
                    topics,
                    deletedTopics,
                    nodes,
                    removedNodes,
                    nodeConfig,
                    groupConfig,
                    SecurityChange.join(security),
                    mirrors));
            mirrors = new ArrayList<>();
            security.clear();
            topics = new ArrayList<>();
            deletedTopics = new ArrayList<>();
            nodes = new ArrayList<>();
            removedNodes = new ArrayList<>();
            nodeConfig = new HashMap<>();
            groupConfig = new HashMap<>();
            bytes = 0;
        }
    }
}
