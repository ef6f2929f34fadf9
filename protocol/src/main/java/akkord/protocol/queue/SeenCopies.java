package akkord.protocol.queue;

import akkord.protocol.offsets.OffsetSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The copies that a queue has received, at about one bit each, until their source has finished them. Not thread-safe. */
public final class SeenCopies {

    /** Above it, the source that has been silent for longest is forgotten. */
    private static final int SOURCES_MAX = 1_000;

    /** @param numbers the stored form of an {@link OffsetSet} */
    @SuppressWarnings("ArrayRecordComponent")
    public record Stored(String source, long doneBelow, byte[] numbers) {}

    private record Seen(long doneBelow, OffsetSet numbers) {}

    /** The source of the latest copy is last. */
    private final Map<String, Seen> bySource = new LinkedHashMap<>(0);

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
}
