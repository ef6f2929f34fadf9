package akkord.persistence.tier;

import akkord.persistence.log.file.LogFiles;
import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreException;
import akkord.persistence.tier.SegmentIndex.Chunk;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.transaction.TransactionNumber;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One partition as a restore finds it in the store. It follows the links from the manifest through the indexes. Where one of those
 * is lost, it goes by the names of the objects, and builds the index anew from the batches.
 */
final class SourcePartition {

    private static final Pattern SEGMENT = Pattern.compile("0(\\d{19})-(\\p{XDigit}{16})\\.(log|index)");

    /** Longer lists of commits are read again when they are needed. */
    private static final int COMMITS_KEPT_MAX = 32;

    private static final long NO_UPLOAD = -1;

    private record Name(long baseOffset, long id) {}

    /** @param commits null if they are to be read from the trailer */
    record Segment(
            RemoteSegment remote,
            SegmentIndex index,
            @Nullable List<Commit> commits) {}

    final TierKey key;

    /** Null if the partition has none that can be read. */
    final @Nullable Manifest manifest;

    /** Null if no node has reported on the manifest's version. */
    final UploadProgress.@Nullable Partition progress;

    private final ObjectStore store;
    private final Set<String> objects = new HashSet<>();

    SourcePartition(ObjectStore store, TierKey key, List<UploadProgress> reports) throws IOException {
        this.store = store;
        this.key = key;
        store.list(key.folder(), objects::add);
        String latest = Manifest.latestAmong(objects, key);
        this.manifest = latest == null ? null : readable(store, latest);
        this.progress = reports.stream()
                .flatMap(report -> Stream.ofNullable(report.partitions().get(key.catalogId())))
                .filter(one ->
                        manifest != null && key.manifest(one.catalogVersion()).equals(latest))
                .findAny()
                .orElse(null);
    }

    private static @Nullable Manifest readable(ObjectStore store, String object) throws IOException {
        try {
            return Manifest.fetch(store, object);
        } catch (StoreException failed) {
            if (failed.kind() != StoreException.Kind.BAD_OBJECT) throw failed;
            LogFiles.LOG.warn("the restore does without a manifest: {}", failed.getMessage());
            return null;
        }
    }

    boolean has(String object) {
        return objects.contains(object);
    }

    /** The store has every record that was appended before this time; 0 if that is unknown. */
    long completeUntilMillis() {
        long uploaded = progress != null && progress.isUploaded() ? progress.seenMillis() : 0;
        return Math.max(uploaded, manifest == null ? 0 : manifest.completeUntilMillis());
    }

    /** Oldest first. */
    List<Segment> segments(StoreRequests requests) throws IOException {
        List<Name> names = names();
        Map<Name, Segment> indexed = new HashMap<>();
        requests.each(names, this::indexed, found -> found.ifPresent(one -> indexed.put(nameOf(one.remote()), one)));
        long start = manifest != null
                ? manifest.startOffset()
                : names.isEmpty() ? 0 : names.get(0).baseOffset();
        Deque<Segment> segments = new ArrayDeque<>();
        RemoteSegment next = manifest != null ? manifest.lastSegment() : before(Long.MAX_VALUE, start, names, indexed);
        while (next != null && next.endOffset() > start) {
            Segment found = indexed.get(nameOf(next));
            if (found != null) {
                segments.addFirst(new Segment(next, found.index(), found.commits()));
                next = found.index().previous();
            } else {
                Segment rebuilt = requests.one(next, lacking -> rebuilt(lacking, segments.peekFirst()));
                if (!rebuilt.index().chunks().isEmpty()) segments.addFirst(rebuilt);
                next = before(next.baseOffset(), start, names, indexed);
            }
        }
        return List.copyOf(segments);
    }

    List<Commit> commits(Segment segment) throws IOException {
        return segment.commits() != null
                ? segment.commits()
                : SegmentTrailer.fetch(store, key, segment.remote()).commits();
    }

    /** By offset, and then the later upload last. */
    private List<Name> names() {
        return objects.stream()
                .map(object -> SEGMENT.matcher(object.substring(key.folder().length())))
                .filter(Matcher::matches)
                .map(name -> new Name(Long.parseUnsignedLong(name.group(1)), Long.parseUnsignedLong(name.group(2), 16)))
                .distinct()
                .sorted(Comparator.comparingLong(Name::baseOffset).thenComparingLong(Name::id))
                .toList();
    }

    private static Name nameOf(RemoteSegment segment) {
        return new Name(segment.baseOffset(), segment.id());
    }

    /** Empty if the index or its trailer is missing or damaged. */
    private Optional<Segment> indexed(Name name) throws IOException {
        String object = key.index(name.baseOffset(), name.id());
        try {
            byte[] bytes = store.get(object, 0, 2 * SegmentTrailer.BYTES_MAX);
            SegmentIndex index = SegmentIndex.decode(bytes, name.baseOffset(), name.id());
            if (index == null) return Optional.empty();
            RemoteSegment remote = described(name, index, -1);
            List<Commit> commits = SegmentTrailer.decode(
                            Arrays.copyOfRange(bytes, index.bytes(), bytes.length),
                            remote.endOffset(),
                            store.nameOf(object))
                    .commits();
            return Optional.of(new Segment(remote, index, commits.size() > COMMITS_KEPT_MAX ? null : commits));
        } catch (StoreException failed) {
            if (failed.kind() != StoreException.Kind.BAD_OBJECT) throw failed;
            return Optional.empty();
        }
    }

    /** @param latestMillis negative if it is unknown */
    private static RemoteSegment described(Name name, SegmentIndex index, long latestMillis) {
        List<Chunk> chunks = index.chunks();
        long maxTimestamp = chunks.stream().mapToLong(Chunk::maxTimestamp).max().orElse(-1);
        long now = System.currentTimeMillis();
        return new RemoteSegment(
                name.baseOffset(),
                chunks.isEmpty()
                        ? name.baseOffset()
                        : chunks.get(chunks.size() - 1).endOffset(),
                name.id(),
                chunks.stream().mapToInt(Chunk::bytes).sum(),
                index.bytes(),
                maxTimestamp,
                latestMillis >= 0 ? latestMillis : maxTimestamp >= 0 ? Math.min(maxTimestamp, now) : now,
                0,
                0);
    }

    /** The segment that ends at {@code offset}, judged by the names. Offsets that no object has are one without an upload. */
    private static @Nullable RemoteSegment before(
            long offset, long start, List<Name> names, Map<Name, Segment> indexed) {
        if (offset <= start) return null;
        for (int i = names.size() - 1; i >= 0; i--) {
            Name name = names.get(i);
            if (name.baseOffset() >= offset) continue;
            Segment found = indexed.get(name);
            if (found == null) return unindexed(name.baseOffset(), offset, name.id());
            long end = found.remote().endOffset();
            if (end == offset || offset == Long.MAX_VALUE) return found.remote();
            // One that reaches further is an upload that was never listed.
            if (end < offset) return unindexed(Math.max(start, end), offset, NO_UPLOAD);
        }
        return offset == Long.MAX_VALUE ? null : unindexed(start, offset, NO_UPLOAD);
    }

    private static RemoteSegment unindexed(long baseOffset, long endOffset, long id) {
        return new RemoteSegment(baseOffset, endOffset, id, 0, 0, -1, -1, 0, 0);
    }

    /** @param successor has the outcome of the transactions that are open at the segment's end */
    private Segment rebuilt(RemoteSegment lacking, @Nullable Segment successor) throws IOException {
        SegmentSalvage salvage = new SegmentSalvage(store, key.batches(lacking));
        List<Chunk> chunks = salvage.run(0, Integer.MAX_VALUE, lacking.baseOffset(), lacking.endOffset());
        long end = chunks.isEmpty()
                ? lacking.baseOffset()
                : chunks.get(chunks.size() - 1).endOffset();
        if (successor != null && !salvage.open.isEmpty()) {
            for (AbortedTransaction aborted : successor.index().aborted())
                if (aborted.firstOffset() < end && salvage.open.remove(aborted.producerId()) != null)
                    salvage.aborted.add(aborted);
            for (Commit commit : commits(successor))
                if (commit.firstOffset() < end && salvage.open.remove(commit.producerId()) != null)
                    salvage.commits.add(commit);
        }
        // The outcome of the others is lost. A marker at the end of time is never known to be whole.
        salvage.open.forEach((producerId, first) ->
                salvage.commits.add(new Commit(producerId, TransactionNumber.NONE, first, end, Long.MAX_VALUE)));
        SegmentIndex index = new SegmentIndex(null, chunks, salvage.aborted);
        return new Segment(described(nameOf(lacking), index, lacking.latestMillis()), index, salvage.commits);
    }
}
