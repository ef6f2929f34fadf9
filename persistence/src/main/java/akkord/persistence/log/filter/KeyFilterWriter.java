package akkord.persistence.log.filter;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Builds a segment's filter from its records, in order. Keeps the keys of one section in memory. */
public final class KeyFilterWriter {

    /** A section ends after this many keys, however small its records are. */
    private static final int KEYS_MAX = 1 << 19;

    /** One section in a thousand is read needlessly. That takes 15 bits per key. */
    private static final double FALSE_POSITIVES = 0.001;

    private final FileChannel file;
    private final int sectionBytes;
    private final List<FilterSection> sections = new ArrayList<>();
    private long[] keys = new long[1024];
    private int keyCount;
    private long earliest = Long.MAX_VALUE;
    private long latest = Long.MIN_VALUE;
    private boolean isKnown = true;
    private long bytes;

    /**
     * @param file an empty file
     * @param sectionBytes the log bytes that share one Bloom filter
     */
    public KeyFilterWriter(FileChannel file, int sectionBytes) {
        this.file = file;
        this.sectionBytes = sectionBytes;
    }

    /** Starts with the sections of an existing filter. Call it before adding records. */
    public void takeOver(KeyFilter former) throws IOException {
        former.copyFilters(file);
        sections.addAll(former.sections());
    }

    public void record(@Nullable ByteString key, long timestampMillis) {
        earliest = Math.min(earliest, timestampMillis);
        latest = Math.max(latest, timestampMillis);
        if (key == null) return;
        if (keyCount == keys.length) keys = Arrays.copyOf(keys, 2 * keyCount);
        keys[keyCount++] = KeyHash.of(key);
    }

    /** Marks the current section as possibly holding anything, because a batch could not be read. */
    public void unreadable() {
        isKnown = false;
    }

    /**
     * Call after the last record of each batch.
     *
     * @param endOffset the offset after the batch
     */
    public void batchEnds(long endOffset, int batchBytes) throws IOException {
        bytes += batchBytes;
        if (bytes >= sectionBytes || keyCount >= KEYS_MAX) endSection(endOffset);
    }

    private void endSection(long endOffset) throws IOException {
        int position = Math.toIntExact(file.position());
        byte[] filter = isKnown ? filter() : new byte[0];
        write(ByteBuffer.wrap(filter));
        sections.add(new FilterSection(endOffset, earliest, latest, position, filter.length, crc(filter), isKnown));
        keyCount = 0;
        earliest = Long.MAX_VALUE;
        latest = Long.MIN_VALUE;
        isKnown = true;
        bytes = 0;
    }

    /** Builds a Bloom filter sized for the number of distinct keys. */
    private byte[] filter() throws IOException {
        if (keyCount == 0) return new byte[0];
        Arrays.sort(keys, 0, keyCount);
        int different = 1;
        for (int i = 1; i < keyCount; i++) if (keys[i] != keys[i - 1]) different++;
        BloomFilter<Long> filter = BloomFilter.create(Funnels.longFunnel(), different, FALSE_POSITIVES);
        for (int i = 0; i < keyCount; i++) if (i == 0 || keys[i] != keys[i - 1]) filter.put(keys[i]);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        filter.writeTo(out);
        return out.toByteArray();
    }

    /**
     * Completes the file.
     *
     * @param stamp identifies the segment contents that were added
     */
    public void end(SegmentStamp stamp) throws IOException {
        if (bytes > 0) endSection(stamp.endOffset());
        ByteBuffer table = ByteBuffer.allocate(
                sections.size() * FilterSection.BYTES + SegmentStamp.BYTES + KeyFilter.FOOTER_BYTES);
        sections.forEach(section -> section.putTo(table));
        stamp.putTo(table);
        table.putInt(sections.size()).putInt(KeyFilter.MAGIC);
        table.putInt(crc(Arrays.copyOf(table.array(), table.position())));
        write(table.flip());
    }

    private void write(ByteBuffer some) throws IOException {
        while (some.hasRemaining()) file.write(some);
    }

    static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
