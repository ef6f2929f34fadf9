package akkord.protocol.services.fanout.core;

import akkord.protocol.domain.TopicIdPartition;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tells which parts of the partitions cannot match a subscriber's filters, so that a returning subscriber does not read them. Each section
 * of a partition has a Bloom filter of the levels of its records' names, each with its depth. A filter can match only where all its
 * literal levels occur. The index covers what the node has read since its start, also for other subscribers;
 * at its limit it forgets the oldest sections.
 *
 * <p>Only for a syntax in which the wildcard for many levels is a filter's last level.
 */
public final class NameIndex {

    /** With 16 bits for each level and six probes, about one section in a thousand is read in vain. */
    private static final int SECTION_BITS = 1 << 16;

    private static final int SECTION_LEVELS_MAX = SECTION_BITS / 16;
    private static final int PROBES = 6;
    private static final int SECTION_BYTES = SECTION_BITS / 8 + 128;

    /** Bounds the records that are read for one match. */
    private static final int SECTION_RECORDS_MAX = 8192;

    /** Bounds the work of one look-up. A subscriber with more filters reads the whole log. */
    private static final int FILTERS_MAX = 256;

    private static final class Section {
        final TopicIdPartition partition;
        final long from;
        final long[] bits = new long[SECTION_BITS / 64];
        /** The offset after the last one that the section covers. */
        long to;

        int levels;
        int records;

        Section(TopicIdPartition partition, long from) {
            this.partition = partition;
            this.from = from;
        }

        void add(long level) {
            if (!has(level)) levels++;
            for (int probe = 0; probe < PROBES; probe++) bits[bit(level, probe) >> 6] |= 1L << bit(level, probe);
        }

        boolean has(long level) {
            for (int probe = 0; probe < PROBES; probe++)
                if ((bits[bit(level, probe) >> 6] & (1L << bit(level, probe))) == 0) return false;
            return true;
        }

        boolean hasAll(long[] all) {
            for (long level : all) if (!has(level)) return false;
            return true;
        }

        private static int bit(long level, int probe) {
            return ((int) level + probe * ((int) (level >>> 32) | 1)) & (SECTION_BITS - 1);
        }
    }

    private final FilterSyntax syntax;
    private final long sectionsMax;

    /** By first offset. There are gaps where the node has not read. */
    private final Map<TopicIdPartition, NavigableMap<Long, Section>> byPartition = new HashMap<>();

    private final ArrayDeque<Section> oldestFirst = new ArrayDeque<>();

    public NameIndex(FilterSyntax syntax, long bytesMax) {
        this.syntax = syntax;
        sectionsMax = Math.max(1, bytesMax / SECTION_BYTES);
    }

    long bytes() {
        return (long) oldestFirst.size() * SECTION_BYTES;
    }

    /**
     * Adds a record, unless the index has it.
     *
     * @param unnamedFrom no record from this offset up to the given one has a name
     * @param name null if this record has none either
     * @param isNew false for a scan of older records, which never displace newer ones
     */
    void add(TopicIdPartition partition, long unnamedFrom, long offset, @Nullable String name, boolean isNew) {
        Section section = sectionFor(partition, unnamedFrom, offset, isNew);
        if (section == null) return;
        section.to = offset + 1;
        if (name == null) return;
        section.records++;
        for (int depth = 0, from = 0; from <= name.length(); depth++) {
            int end = name.indexOf(syntax.separator(), from);
            if (end < 0) end = name.length();
            section.add(hash(depth, name, from, end));
            from = end + 1;
        }
    }

    void remove(TopicIdPartition partition) {
        if (byPartition.remove(partition) != null) oldestFirst.removeIf(section -> section.partition.equals(partition));
    }

    /** The first offset from {@code offset} on at which one of the filters may match; the head if there is none. */
    long firstPossible(TopicIdPartition partition, long offset, long head, Collection<String> filters) {
        NavigableMap<Long, Section> sections = byPartition.get(partition);
        Long first = sections == null ? null : sections.floorKey(offset);
        if (sections == null || first == null || offset >= head || filters.size() > FILTERS_MAX) return offset;
        List<long[]> wanted = filters.stream().map(this::literalLevels).toList();
        long next = offset;
        for (Section section : sections.tailMap(first, true).values()) {
            if (section.from > next) break;
            for (long[] levels : wanted) if (section.hasAll(levels)) return next;
            next = Math.max(next, section.to);
        }
        return Math.min(next, head);
    }

    private @Nullable Section sectionFor(TopicIdPartition partition, long from, long offset, boolean isNew) {
        NavigableMap<Long, Section> sections = byPartition.computeIfAbsent(partition, first -> new TreeMap<>());
        Map.Entry<Long, Section> floor = sections.floorEntry(offset);
        Section last = floor == null ? null : floor.getValue();
        if (last != null && offset < last.to) return null;
        if (last != null && last.to >= from && last.levels < SECTION_LEVELS_MAX && last.records < SECTION_RECORDS_MAX)
            return last;
        if (oldestFirst.size() >= sectionsMax) {
            if (!isNew) return null;
            Section oldest = oldestFirst.remove();
            Objects.requireNonNull(byPartition.get(oldest.partition)).remove(oldest.from);
        }
        Section next = new Section(partition, last == null ? from : Math.max(from, last.to));
        sections.put(next.from, next);
        if (isNew) oldestFirst.addLast(next);
        else oldestFirst.addFirst(next);
        return next;
    }

    private long[] literalLevels(String filter) {
        List<String> levels = syntax.levels(filter);
        return IntStream.range(0, levels.size())
                .filter(depth -> !levels.get(depth).equals(syntax.one())
                        && !levels.get(depth).equals(syntax.many()))
                .mapToLong(depth ->
                        hash(depth, levels.get(depth), 0, levels.get(depth).length()))
                .toArray();
    }

    /** Allocates nothing, because it runs for every level of every record. */
    private static long hash(int depth, String text, int from, int end) {
        long hash = (depth + 1) * 0x9E3779B97F4A7C15L;
        for (int at = from; at < end; at++) {
            hash = (hash ^ text.charAt(at)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 29;
        }
        return hash;
    }
}
