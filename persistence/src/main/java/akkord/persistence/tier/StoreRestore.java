package akkord.persistence.tier;

import akkord.persistence.store.Content;
import akkord.persistence.store.ObjectStore;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.persistence.tier.core.SegmentList;
import akkord.protocol.backup.StoredTopics;
import akkord.protocol.backup.StoredTopics.Cut;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.transaction.TransactionNumber;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads tiered topics from the store alone, and copies their segments into another cluster's folder. It never changes the source.
 * All methods block.
 */
public record StoreRestore(ObjectStore store) {

    private static final Pattern CLUSTER_ID = Pattern.compile("[\\w-]+");

    /** @param clusterId empty for all clusters */
    public List<StoredTopics.Topic> list(String clusterId) throws IOException {
        List<StoredTopics.Topic> topics = new ArrayList<>();
        for (String cluster : store.folders("")) {
            if (!CLUSTER_ID.matcher(cluster).matches() || !(clusterId.isEmpty() || clusterId.equals(cluster))) continue;
            for (String name : store.folders(cluster + "/")) {
                TierKey key = TierKey.ofTopicFolder(cluster, name);
                StoredTopics.Topic topic = key == null ? null : describe(key);
                if (topic != null) topics.add(topic);
            }
        }
        return topics;
    }

    /** Takes the settings from the manifest that is complete for longest. Null if there is no manifest. */
    private StoredTopics.@Nullable Topic describe(TierKey key) throws IOException {
        List<Manifest> manifests = new ArrayList<>();
        for (String name : store.folders(key.topicFolder())) {
            Manifest manifest = name.matches("\\d{1,9}")
                    ? Manifest.fetchLatest(store, key.withPartition(Integer.parseInt(name)))
                    : null;
            if (manifest != null) manifests.add(manifest);
        }
        if (manifests.isEmpty()) return null;
        manifests.sort(Comparator.comparingLong(Manifest::completeUntilMillis));
        Manifest latest = manifests.get(manifests.size() - 1);
        int partitions = manifests.stream().mapToInt(Manifest::partitions).max().orElseThrow();
        long completeUntil =
                manifests.size() < partitions ? 0 : manifests.get(0).completeUntilMillis();
        return new StoredTopics.Topic(
                key.clusterId(),
                key.topicFolder(),
                latest.topic(),
                partitions,
                latest.replicationFactor(),
                latest.config(),
                completeUntil);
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

    public Cut cut(List<String> folders) throws IOException {
        List<TierKey> partitions = new ArrayList<>();
        long until = Long.MAX_VALUE;
        for (String folder : folders) {
            StoredTopics.Topic topic = describe(keyOf(folder));
            if (topic == null)
                throw new RefusedException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the store has no topic in " + folder);
            until = Math.min(until, topic.completeUntilMillis());
            for (int partition = 0; partition < topic.partitions(); partition++)
                partitions.add(keyOf(folder).withPartition(partition));
        }
        Map<Long, Integer> lastBefore = new HashMap<>();
        Map<Long, Integer> firstAfter = new HashMap<>();
        for (TierKey key : partitions)
            for (RemoteSegment segment : segments(key, Manifest.fetchLatest(store, key)))
                for (Commit commit : SegmentTrailer.fetch(store, key, segment).commits()) {
                    if (commit.markerMillis() < until)
                        lastBefore.merge(
                                commit.producerId(),
                                commit.number(),
                                (one, other) -> TransactionNumber.isAfter(one, other) ? one : other);
                    else
                        firstAfter.merge(
                                commit.producerId(),
                                commit.number(),
                                (one, other) -> TransactionNumber.isAfter(one, other) ? other : one);
                }
        lastBefore
                .entrySet()
                .removeIf(last -> !firstAfter.containsKey(last.getKey())
                        || TransactionNumber.isAfter(firstAfter.get(last.getKey()), last.getValue()));
        return new Cut(until, lastBefore);
    }

    private static boolean isWhole(Commit commit, Cut cut) {
        Integer last = cut.lastWhole().get(commit.producerId());
        return commit.markerMillis() < cut.untilMillis()
                || (last != null && !TransactionNumber.isAfter(commit.number(), last));
    }

    /** Follows the links from the manifest's last segment back to the log start. Returns the oldest first. */
    private List<RemoteSegment> segments(TierKey key, @Nullable Manifest manifest) throws IOException {
        List<RemoteSegment> segments = new ArrayList<>();
        if (manifest == null) return segments;
        RemoteSegment segment = manifest.lastSegment();
        while (segment != null && segment.endOffset() > manifest.startOffset()) {
            segments.add(segment);
            segment = SegmentIndex.fetch(store, key, segment).previous();
        }
        Collections.reverse(segments);
        return segments;
    }

    /** @param abortedTransactions the number of committed transactions that are not known to be whole */
    public record Copy(long startOffset, SegmentList segments, int abortedTransactions) {}

    /**
     * Copies one partition. The copies have leader epoch 0 and no producer state, since epochs and producer ids begin anew in
     * another cluster. Backups go by the markers, so a transaction that is restored as aborted gets an abort marker, and one
     * whose marker was not uploaded gets one after the last record.
     *
     * @param catalogVersion the version of the target's catalog, to which the caller is attached
     */
    public Copy copy(String folder, TierKey target, long catalogVersion, Cut cut) throws IOException {
        TierKey source = keyOf(folder).withPartition(target.partition());
        Manifest manifest = Manifest.fetchLatest(store, source);
        long startOffset = manifest == null ? 0 : manifest.startOffset();
        List<RemoteSegment> segments = segments(source, manifest);
        if (segments.isEmpty()) return new Copy(startOffset, SegmentList.EMPTY, 0);
        RemoteSegment last = segments.get(segments.size() - 1);
        ClosingMarkers closing = new ClosingMarkers(last);
        List<RemoteSegment> copies = new ArrayList<>();
        Set<Long> abortedAt = new HashSet<>();
        for (RemoteSegment segment : segments) {
            SegmentIndex index = SegmentIndex.fetch(store, source, segment);
            List<AbortedTransaction> aborted = new ArrayList<>(index.aborted());
            Set<Long> markers = new HashSet<>();
            for (Commit commit : SegmentTrailer.fetch(store, source, segment).commits()) {
                if (isWhole(commit, cut)) {
                    closing.commit(commit);
                    continue;
                }
                aborted.add(new AbortedTransaction(commit.producerId(), commit.firstOffset(), commit.markerOffset()));
                abortedAt.add(commit.markerOffset());
                if (commit.markerOffset() < segment.endOffset()) markers.add(commit.markerOffset());
            }
            aborted.forEach(closing::abort);
            AbortingCopy rewritten =
                    markers.isEmpty() ? null : new AbortingCopy(store, source, segment, index.chunks(), markers);
            SegmentIndex newIndex = new SegmentIndex(
                    copies.isEmpty() ? null : copies.get(copies.size() - 1),
                    rewritten == null ? index.chunks() : rewritten.chunks(),
                    aborted);
            RemoteSegment copy = restored(newIndex, segment.baseOffset(), segment.endOffset(), segment, catalogVersion);
            if (rewritten == null) store.copy(source.batches(segment), target.batches(copy));
            else store.put(target.batches(copy), rewritten);
            store.put(target.index(copy), Content.of(newIndex.encode(copy, SegmentTrailer.EMPTY)));
            copies.add(copy);
        }
        if (closing.count() > 0) {
            byte[] markers =
                    closing.encode(SegmentTrailer.fetch(store, source, last).producers());
            copies.add(append(markers, closing.count(), target, copies.get(copies.size() - 1), catalogVersion));
        }
        return new Copy(startOffset, SegmentList.of(copies), abortedAt.size());
    }

    /** Stores the markers as a segment of their own. */
    private RemoteSegment append(byte[] markers, int count, TierKey target, RemoteSegment last, long catalogVersion)
            throws IOException {
        long from = last.endOffset();
        SegmentIndex.Chunk chunk = new SegmentIndex.Chunk(
                from, from + count, last.maxTimestamp(), 0, markers.length, SegmentIndex.crc(markers, markers.length));
        SegmentIndex index = new SegmentIndex(last, List.of(chunk), List.of());
        RemoteSegment segment = restored(index, from, from + count, last, catalogVersion);
        store.put(target.batches(segment), Content.of(markers));
        store.put(target.index(segment), Content.of(index.encode(segment, SegmentTrailer.EMPTY)));
        return segment;
    }

    private static RemoteSegment restored(
            SegmentIndex index, long baseOffset, long endOffset, RemoteSegment timesOf, long catalogVersion) {
        return new RemoteSegment(
                baseOffset,
                endOffset,
                RemoteSegment.id(catalogVersion, ThreadLocalRandom.current().nextInt()),
                index.chunks().stream().mapToInt(SegmentIndex.Chunk::bytes).sum(),
                index.bytes(),
                timesOf.maxTimestamp(),
                timesOf.latestMillis(),
                0,
                0);
    }
}
