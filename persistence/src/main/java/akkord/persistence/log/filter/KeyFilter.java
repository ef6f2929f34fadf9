package akkord.persistence.log.filter;

import akkord.protocol.partition.LogPart;
import akkord.protocol.partition.Sought;
import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a segment's filter file: the sections' Bloom filters, then the section table, then the {@link SegmentStamp}.
 * Bloom filters are read on demand. A damaged file is ignored.
 */
public final class KeyFilter {

    /** AKF1. */
    static final int MAGIC = 0x414b4631;

    /** The number of sections, the magic number, and a checksum from the section table on. */
    static final int FOOTER_BYTES = 3 * Integer.BYTES;

    private static final int TAIL_BYTES = SegmentStamp.BYTES + FOOTER_BYTES;

    private final FileChannel file;
    private final SegmentStamp stamp;
    private final List<FilterSection> sections;

    private KeyFilter(FileChannel file, SegmentStamp stamp, List<FilterSection> sections) {
        this.file = file;
        this.stamp = stamp;
        this.sections = sections;
    }

    /** Null if the file is damaged or incomplete. */
    public static @Nullable KeyFilter read(FileChannel file) throws IOException {
        long size = file.size();
        if (size < TAIL_BYTES) return null;
        ByteBuffer tail = read(file, size - FOOTER_BYTES, FOOTER_BYTES);
        int count = tail.getInt();
        long tableBytes = (long) count * FilterSection.BYTES + TAIL_BYTES;
        if (tail.getInt() != MAGIC || count < 0 || tableBytes > size) return null;
        ByteBuffer table = read(file, size - tableBytes, (int) tableBytes);
        byte[] checked = Arrays.copyOf(table.array(), (int) tableBytes - Integer.BYTES);
        if (KeyFilterWriter.crc(checked) != tail.getInt()) return null;
        List<FilterSection> sections = new ArrayList<>(count);
        for (int i = 0; i < count; i++) sections.add(FilterSection.from(table));
        return new KeyFilter(file, SegmentStamp.from(table), sections);
    }

    /** Copies the sections' Bloom filters to {@code target}. */
    void copyFilters(FileChannel target) throws IOException {
        long end = file.size() - TAIL_BYTES - (long) sections.size() * FilterSection.BYTES;
        for (long position = 0; position < end; ) position += file.transferTo(position, end - position, target);
    }

    List<FilterSection> sections() {
        return sections;
    }

    /** Identifies the segment contents that the filter covers. */
    public SegmentStamp stamp() {
        return stamp;
    }

    /**
     * Returns the section that holds {@code offset} if it may contain a match. Otherwise returns the run of sections,
     * from that one in the direction of the search, that cannot contain one.
     */
    public LogPart part(long offset, Sought sought) throws IOException {
        int first = 0;
        while (first < sections.size() - 1 && sections.get(first).below() <= offset) first++;
        if (mayHold(first, sought))
            return new LogPart(from(first), sections.get(first).below(), true);
        int step = sought.isNewestFirst() ? -1 : 1;
        int last = first;
        while (last + step >= 0 && last + step < sections.size() && !mayHold(last + step, sought)) last += step;
        return new LogPart(
                from(Math.min(first, last)), sections.get(Math.max(first, last)).below(), false);
    }

    private long from(int section) {
        return section == 0 ? stamp.baseOffset() : sections.get(section - 1).below();
    }

    private boolean mayHold(int number, Sought sought) throws IOException {
        FilterSection section = sections.get(number);
        if (!section.mayHold(sought.sinceMillis(), sought.untilMillis())) return false;
        if (sought.keys().isEmpty() || !section.isKnown()) return true;
        if (section.length() == 0) return false;
        byte[] bytes = read(file, section.position(), section.length()).array();
        if (KeyFilterWriter.crc(bytes) != section.crc()) return true;
        BloomFilter<Long> filter = BloomFilter.readFrom(new ByteArrayInputStream(bytes), Funnels.longFunnel());
        return sought.keys().stream().anyMatch(key -> filter.mightContain(KeyHash.of(key)));
    }

    private static ByteBuffer read(FileChannel file, long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining())
            if (file.read(bytes, position + bytes.position()) < 0) throw new IOException("the file has become shorter");
        return bytes.flip();
    }
}
