package akkord.protocol.queue;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.offsets.OffsetSet;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The copies that a queue or topic has received, at about one bit each, until their source has finished them. Not thread-safe. */
public final class SeenCopies {

    /** So many of the latest sources in each existing partition are never forgotten: those of a leader and of its predecessor. */
    private static final int SOURCES_PER_PARTITION = 2;

    /** So many other sources are kept, such as deleted queues, whose copies a frozen node may still send. So are as many messages of redrives. */
    private static final int OTHER_SOURCES = 1_000;

    private static final int NEW_SOURCES_PER_SEARCH = 100;
    private static final int FORGOTTEN_AT_ONCE_MAX = 1_000;

    /** Bounds the heap if a client writes made-up ids into a queue's topic. The source that has been silent for longest goes first. */
    private static final int SOURCES_MAX = 20_000;

    private static final long SOURCE_BYTES = 350;

    /** @param numbers the stored form of an {@link OffsetSet} */
    @SuppressWarnings("ArrayRecordComponent")
    public record Stored(String source, long doneBelow, byte[] numbers) {}

    private record Seen(long doneBelow, OffsetSet numbers) {}

    /** The source of the latest copy is last. */
    private final Map<String, Seen> bySource = new LinkedHashMap<>(0);

    /** The number of sources at which {@link #sourcesToForget} searches again. */
    private int searchAtSize = OTHER_SOURCES + NEW_SOURCES_PER_SEARCH;

    public static SeenCopies of(List<Stored> stored) {
        SeenCopies copies = new SeenCopies();
        for (Stored each : stored)
            copies.bySource.put(each.source, new Seen(each.doneBelow, OffsetSet.fromBytes(each.numbers)));
        return copies;
    }

    public List<Stored> stored() {
        List<Stored> stored = new ArrayList<>(bySource.size());
        bySource.forEach((source, seen) -> stored.add(new Stored(source, seen.doneBelow, seen.numbers.toBytes())));
        return stored;
    }

    public boolean contains(CopyId copy) {
        Seen seen = bySource.get(copy.source());
        return seen != null && (copy.number() < seen.doneBelow || seen.numbers.contains(copy.number()));
    }

    /** Returns false if the copy is a repetition. */
    public boolean add(CopyId copy) {
        if (contains(copy)) return false;
        Seen seen = bySource.remove(copy.source());
        if (seen == null) seen = new Seen(copy.doneBelow(), new OffsetSet());
        if (seen.doneBelow < copy.doneBelow())
            seen = new Seen(copy.doneBelow(), seen.numbers.between(copy.doneBelow(), Long.MAX_VALUE));
        seen.numbers.add(copy.number());
        bySource.put(copy.source(), seen);
        if (bySource.size() > SOURCES_MAX)
            bySource.remove(bySource.keySet().iterator().next());
        return true;
    }

    /** Returns the sources for {@link #forget}. It costs nothing unless many sources are new. */
    public List<String> sourcesToForget(Predicate<TopicId> exists) {
        if (bySource.size() < searchAtSize) return List.of();
        Map<TopicIdPartition, Integer> counts = new HashMap<>();
        List<String> others = new ArrayList<>();
        List<String> redriven = new ArrayList<>();
        for (String source : Lists.reverse(List.copyOf(bySource.keySet()))) {
            TopicIdPartition partition = CopyId.partitionOf(source).orElse(null);
            if (source.startsWith(CopyId.REDRIVE)) redriven.add(source);
            else if (partition == null
                    || !exists.test(partition.topic())
                    || counts.merge(partition, 1, Integer::sum) > SOURCES_PER_PARTITION) others.add(source);
        }
        List<String> excess = Stream.of(others, redriven)
                .flatMap(newestFirst -> newestFirst.stream().skip(OTHER_SOURCES))
                .toList();
        searchAtSize = bySource.size() - excess.size() + NEW_SOURCES_PER_SEARCH;
        return List.copyOf(Lists.reverse(excess).subList(0, Math.min(excess.size(), FORGOTTEN_AT_ONCE_MAX)));
    }

    public void forget(List<String> sources) {
        sources.forEach(bySource::remove);
    }

    public long heapBytes() {
        return SOURCE_BYTES * bySource.size();
    }
}
