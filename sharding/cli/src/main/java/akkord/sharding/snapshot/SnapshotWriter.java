package akkord.sharding.snapshot;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupPiece;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.time.SteadyTime;
import akkord.sharding.backup.BackupDestination;
import akkord.sharding.backup.BackupFiles;
import akkord.sharding.backup.StateKind;
import akkord.sharding.backup.cluster.BackupException;
import akkord.sharding.backup.cluster.BatchSource;
import akkord.sharding.client.AkkordClient;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Writes one snapshot after the other into the same place, each on top of the last. One snapshot at a time. */
public final class SnapshotWriter implements BackupDestination {

    private static final int PIECE_BYTES_MAX = 4 << 20;
    private static final int PARTITIONS_AT_A_TIME_MAX = 8;
    private static final long HEAP_BYTES_PER_PARTITION = 128 << 20;

    /** A batch is in memory several times on its way, outside the memory budget. */
    private static final int HEAP_SHARE_OF_BATCHES = 32;

    /**
     * @param clusterId another cluster is refused
     * @param isKeptElsewhere whether a plain topic's records are tiered or mirrored
     * @param topicBytesMax the total size of the other plain topics whose records are copied; the largest are left out
     * @param deleteDelay how long a file stays after the manifest has dropped it, for readers and for a writer on another node
     */
    public record Rules(
            String clusterId, Predicate<BackupTopic> isKeptElsewhere, long topicBytesMax, Duration deleteDelay) {}

    private final SnapshotStorage files;
    private final Rules rules;
    private final long heapBytes = Runtime.getRuntime().maxMemory();
    private final Map<String, BackupTopic> earlierById = new HashMap<>();
    private final Map<String, String> tooLargeById = new ConcurrentHashMap<>();
    private final Map<String, Long> unusedSinceMillis = new HashMap<>();
    private final Set<String> present = new HashSet<>();
    private final Set<String> used = new HashSet<>();
    private List<String> leftOut = List.of();

    public SnapshotWriter(SnapshotStorage files, Rules rules) {
        this.files = files;
        this.rules = rules;
    }

    /** Returns the manifest of the stored snapshot, if there is a readable one. */
    Optional<BackupContents> stored() throws IOException {
        for (String name : SnapshotManifest.FILES) {
            Optional<BackupContents> contents = SnapshotManifest.decode(
                    files.read(name, 0, SnapshotManifest.BYTES_MAX).orElse(ByteString.EMPTY));
            if (contents.isPresent()) return contents;
        }
        return Optional.empty();
    }

    /** The topics whose records the last snapshot lacks although nothing else keeps them, each with the reason. */
    List<String> leftOut() {
        return leftOut;
    }

    @Override
    public int partitionsAtATime() {
        return (int) Math.max(1, Math.min(PARTITIONS_AT_A_TIME_MAX, heapBytes / HEAP_BYTES_PER_PARTITION));
    }

    @Override
    public int batchBytesMax() {
        return (int) Math.min(AkkordClient.ANSWER_BYTES_MAX / 2, heapBytes / HEAP_SHARE_OF_BATCHES);
    }

    @Override
    public BackupContents begin(BackupContents cut) throws IOException {
        if (!cut.getClusterId().equals(rules.clusterId()))
            throw new BackupException(
                    "the address leads to cluster " + cut.getClusterId() + " instead of " + rules.clusterId());
        earlierById.clear();
        tooLargeById.clear();
        present.clear();
        used.clear();
        present.addAll(files.names());
        Optional<BackupContents> earlier = stored();
        earlier.ifPresent(contents -> contents.getTopicsList().forEach(topic -> earlierById.put(topic.getId(), topic)));
        verifyOnePiece();
        BackupContents.Builder chosen = cut.toBuilder();
        long room = rules.topicBytesMax();
        for (BackupTopic.Builder topic : chosen.getTopicsBuilderList().stream()
                .sorted(Comparator.comparingLong(SnapshotWriter::logBytes))
                .toList()) {
            if (!StateKind.isPlain(topic.build())) continue;
            if (rules.isKeptElsewhere().test(topic.build())) topic.setKeptElsewhere(true);
            else if (logBytes(topic) <= room) room -= logBytes(topic);
            else topic.setLeftOut("it is not tiered, and does not fit akkord.store.snapshot-size-max");
        }
        return chosen.build();
    }

    private static long logBytes(BackupTopic.Builder topic) {
        return topic.getPartitionsList().stream()
                .mapToLong(BackupPartition::getLogBytes)
                .sum();
    }

    /** Checks a file chosen at random. A damaged one counts as missing, so its partition is copied anew. */
    private void verifyOnePiece() throws IOException {
        List<BackupPiece> all = pieces(earlierById.values()).toList();
        if (all.isEmpty()) return;
        BackupPiece piece = all.get(ThreadLocalRandom.current().nextInt(all.size()));
        if (BackupFiles.checksum(
                        files.read(piece.getFile(), 0, (int) piece.getBytes()).orElse(ByteString.EMPTY))
                != piece.getCrc32C()) present.remove(piece.getFile());
    }

    private static Stream<BackupPiece> pieces(Collection<BackupTopic> topics) {
        return topics.stream()
                .flatMap(topic -> topic.getPartitionsList().stream())
                .flatMap(partition -> partition.getEarlierList().stream());
    }

    @Override
    public BackupPartition copy(BatchSource source, BackupTopic topic, BackupPartition cut)
            throws IOException, InterruptedException {
        if (topic.getKeptElsewhere() || !topic.getLeftOut().isEmpty()) return cut;
        try {
            return new PartitionPieces(files, source, topic, cut, Math.min(PIECE_BYTES_MAX, batchBytesMax() / 4))
                    .update(earlier(topic, cut.getPartition()));
        } catch (BatchSource.TooLargeException tooLarge) {
            tooLargeById.put(topic.getId(), String.valueOf(tooLarge.getMessage()));
            return cut;
        }
    }

    private BackupPartition earlier(BackupTopic topic, int partition) {
        BackupTopic before = earlierById.getOrDefault(topic.getId(), BackupTopic.getDefaultInstance());
        boolean isUsable = partition < before.getPartitionsCount()
                && before.getCompacted() == topic.getCompacted()
                && before.getPartitions(partition).getEarlierList().stream()
                        .allMatch(piece -> present.contains(piece.getFile()));
        return isUsable ? before.getPartitions(partition) : BackupPartition.getDefaultInstance();
    }

    /** No manifest will name the topic's files, so a later snapshot deletes them. */
    @Override
    public void discard(BackupTopic topic) {}

    @Override
    public void write(String name, ByteString bytes) throws IOException {
        String file = SnapshotManifest.fileOf(name, BackupFiles.checksum(bytes));
        files.write(file, bytes);
        used.add(file);
    }

    @Override
    public void finish(BackupContents contents) throws IOException {
        BackupContents.Builder manifest = contents.toBuilder();
        for (BackupTopic.Builder topic : manifest.getTopicsBuilderList()) {
            String reason = tooLargeById.get(topic.getId());
            if (reason != null)
                topic.setLeftOut(reason).getPartitionsBuilderList().forEach(BackupPartition.Builder::clearEarlier);
        }
        ByteString bytes = SnapshotManifest.encode(manifest.build());
        for (String name : SnapshotManifest.FILES) files.write(name, bytes);
        leftOut = manifest.getTopicsList().stream()
                .filter(topic -> !topic.getLeftOut().isEmpty())
                .map(topic -> topic.getName() + ": " + topic.getLeftOut())
                .toList();
        used.addAll(SnapshotManifest.FILES);
        pieces(manifest.getTopicsList()).forEach(piece -> used.add(piece.getFile()));
        deleteUnused();
    }

    private void deleteUnused() throws IOException {
        present.removeAll(used);
        unusedSinceMillis.keySet().retainAll(present);
        long nowMillis = SteadyTime.millis();
        for (String name : present)
            if (nowMillis - unusedSinceMillis.computeIfAbsent(name, first -> nowMillis)
                    >= rules.deleteDelay().toMillis()) files.delete(name);
    }
}
