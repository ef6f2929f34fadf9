package akkord.persistence.tier;

import akkord.persistence.store.ObjectStore;
import akkord.persistence.tier.SourcePartition.Segment;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.persistence.tier.core.SegmentList;
import akkord.protocol.backup.StoredTopics;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads tiered topics from the store alone, and copies their segments into another cluster's folder. It never changes the source.
 * All methods block.
 */
public final class StoreRestore {

    private static final Pattern CLUSTER_ID = Pattern.compile("[\\w-]+");

    private final ObjectStore store;
    private final StoreRequests requests;

    /** @param threads for the requests to the store; the caller must not be one of them */
    public StoreRestore(ObjectStore store, ExecutorService threads) {
        this.store = store;
        this.requests = new StoreRequests(threads);
    }

    /** @param clusterId empty for all clusters */
    public List<StoredTopics.Topic> list(String clusterId) throws IOException {
        List<StoredTopics.Topic> topics = new ArrayList<>();
        for (String cluster : requests.one("", store::folders)) {
            if (!CLUSTER_ID.matcher(cluster).matches() || !(clusterId.isEmpty() || clusterId.equals(cluster))) continue;
            List<UploadProgress> reports = reports(cluster);
            for (String name : requests.one(cluster + "/", store::folders)) {
                TierKey key = TierKey.ofTopicFolder(cluster, name);
                if (key != null) topics.add(describe(key, partitions(key, reports)));
            }
        }
        return topics;
    }

    private List<UploadProgress> reports(String clusterId) throws IOException {
        return requests.one(clusterId, cluster -> UploadProgress.fetchAll(store, cluster));
    }

    /** As many as the latest manifest names, also those without any object. */
    private List<SourcePartition> partitions(TierKey topic, List<UploadProgress> reports) throws IOException {
        List<Integer> stored = requests.one(topic.topicFolder(), store::folders).stream()
                .filter(name -> name.matches("\\d{1,9}"))
                .map(Integer::valueOf)
                .toList();
        StoreRequests.Step<Integer, SourcePartition> read =
                number -> new SourcePartition(store, topic.withPartition(number), reports);
        List<SourcePartition> partitions = new ArrayList<>(requests.all(stored, read));
        int count = manifests(partitions).mapToInt(Manifest::partitions).max().orElse(0);
        Set<Integer> found = Set.copyOf(stored);
        partitions.addAll(requests.all(
                IntStream.range(0, count)
                        .boxed()
                        .filter(number -> !found.contains(number))
                        .toList(),
                read));
        partitions.removeIf(partition -> partition.key.partition() >= count);
        return partitions;
    }

    private static Stream<Manifest> manifests(List<SourcePartition> partitions) {
        return partitions.stream().flatMap(partition -> Stream.ofNullable(partition.manifest));
    }

    /** Takes the settings from the manifest that is complete for longest. */
    private static StoredTopics.Topic describe(TierKey key, List<SourcePartition> partitions) {
        Manifest latest = manifests(partitions)
                .max(Comparator.comparingLong(Manifest::completeUntilMillis))
                .orElse(null);
        if (latest == null)
            return new StoredTopics.Topic(key.clusterId(), key.topicFolder(), "", 0, 0, Map.of(), Map.of(), 0);
        return new StoredTopics.Topic(
                key.clusterId(),
                key.topicFolder(),
                latest.topic(),
                partitions.size(),
                latest.replicationFactor(),
                latest.config(),
                Objects.requireNonNullElse(latest.inherited(), Map.of()),
                partitions.stream()
                        .mapToLong(SourcePartition::completeUntilMillis)
                        .min()
                        .orElseThrow());
    }

    /** @throws RefusedException {@code folder} is not one that {@link #list} returns */
    private static TierKey keyOf(String folder) {
        String[] parts = folder.split("/", -1);
        TierKey key = parts.length == 3 && CLUSTER_ID.matcher(parts[0]).matches()
                ? TierKey.ofTopicFolder(parts[0], parts[1])
                : null;
        if (key == null)
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST, "\"" + folder + "\" is not the folder of a topic in the store");
        return key;
    }

    public StoredTopics.Survey survey(List<String> folders) throws IOException {
        Map<String, List<UploadProgress>> reports = new HashMap<>();
        List<SourcePartition> partitions = new ArrayList<>();
        for (String folder : folders) {
            TierKey key = keyOf(folder);
            if (!reports.containsKey(key.clusterId())) reports.put(key.clusterId(), reports(key.clusterId()));
            if (!partitions.addAll(partitions(key, reports.getOrDefault(key.clusterId(), List.of()))))
                throw new RefusedException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the store has no topic in " + folder);
        }
        WholeTransactions whole = new WholeTransactions(partitions);
        Map<String, StoredTopics.Extent> extents = new HashMap<>();
        for (SourcePartition partition : partitions) {
            List<Segment> segments = partition.segments(requests);
            requests.each(
                    segments,
                    partition::commits,
                    commits -> commits.forEach(commit -> whole.add(partition.key, commit)));
            if (segments.isEmpty()) continue;
            long bytes = segments.stream()
                    .skip(1)
                    .mapToLong(segment -> segment.remote().bytes())
                    .sum();
            extents.merge(
                    partition.key.topicFolder(),
                    new StoredTopics.Extent(segments.get(0).remote().latestMillis(), bytes),
                    StoredTopics.Extent::and);
        }
        return new StoredTopics.Survey(whole.cut(), extents, whole.doubtful());
    }

    /** The result of {@link #copy}; see {@link StoredTopics.Restored}. */
    public record Copy(
            long startOffset,
            SegmentList segments,
            int abortedTransactions,
            List<StoredTopics.Loss> lost,
            boolean hasManifest) {}

    /** @param progress gets each source segment that is copied, on any thread */
    public Copy copy(StoredTopics.Order order, TierKey target, Consumer<RemoteSegment> progress) throws IOException {
        SourcePartition source = requests.one(
                keyOf(order.folder()).withPartition(target.partition()),
                key -> new SourcePartition(store, key, List.of()));
        return new PartitionRestore(store, requests, source, target, order).run(progress);
    }
}
