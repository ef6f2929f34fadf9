package akkord.protocol.offsets;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** A set of offsets as a paged bitmap: ten million take 1.5 MB, however they are scattered. Not thread-safe. */
public final class OffsetSet {

    public static final long NONE = -1;

    private static final int PAGE_SHIFT = 12;
    private static final int PAGE_BITS = 1 << PAGE_SHIFT;

    /** Replaces the length of a page in which all bits are set. */
    private static final int FULL = -1;

    /** By page number. No page is empty. Most sets of a queue never get an offset, and share one empty map. */
    private NavigableMap<Long, BitSet> pages = Collections.emptyNavigableMap();

    private long size;

    public long size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public boolean contains(long offset) {
        BitSet page = pages.get(offset >> PAGE_SHIFT);
        return page != null && page.get(bit(offset));
    }

    /** False if the set had it already. */
    public boolean add(long offset) {
        BitSet page = page(offset >> PAGE_SHIFT);
        if (page.get(bit(offset))) return false;
        page.set(bit(offset));
        size++;
        return true;
    }

    public void add(Span span) {
        long from = span.first();
        while (from < span.end()) {
            int bits = (int) Math.min(span.end() - from, PAGE_BITS - bit(from));
            BitSet page = page(from >> PAGE_SHIFT);
            size -= page.cardinality();
            page.set(bit(from), bit(from) + bits);
            size += page.cardinality();
            from += bits;
        }
    }

    public void addAll(OffsetSet other) {
        other.pages.forEach((number, added) -> {
            BitSet page = page(number);
            size -= page.cardinality();
            page.or(added);
            size += page.cardinality();
        });
    }

    /** False if the set did not have it. */
    public boolean remove(long offset) {
        BitSet page = pages.get(offset >> PAGE_SHIFT);
        if (page == null || !page.get(bit(offset))) return false;
        page.clear(bit(offset));
        if (page.isEmpty()) pages.remove(offset >> PAGE_SHIFT);
        size--;
        return true;
    }

    public void removeAll(OffsetSet other) {
        if (isEmpty()) return;
        other.pages.forEach((number, removed) -> {
            BitSet page = pages.get(number);
            if (page == null) return;
            size -= page.cardinality();
            page.andNot(removed);
            size += page.cardinality();
            if (page.isEmpty()) pages.remove(number);
        });
    }

    public void removeBelow(long offset) {
        if (!isEmpty()) removeAll(between(0, offset));
    }

    /** A copy of the offsets from {@code from} to {@code below}, exclusive. */
    public OffsetSet between(long from, long below) {
        OffsetSet copy = new OffsetSet();
        if (from >= below) return copy;
        pages.subMap(from >> PAGE_SHIFT, true, below >> PAGE_SHIFT, true).forEach((number, page) -> {
            BitSet part = (BitSet) page.clone();
            if (number == from >> PAGE_SHIFT) part.clear(0, bit(from));
            if (number == below >> PAGE_SHIFT) part.clear(bit(below), PAGE_BITS);
            if (!part.isEmpty()) copy.put(number, part);
        });
        return copy;
    }

    /** The lowest offset that is at least {@code from}, or {@link #NONE}. */
    public long next(long from) {
        Map.Entry<Long, BitSet> page = pages.ceilingEntry(from >> PAGE_SHIFT);
        if (page != null && page.getKey() == from >> PAGE_SHIFT) {
            int found = page.getValue().nextSetBit(bit(from));
            if (found >= 0) return (page.getKey() << PAGE_SHIFT) + found;
            page = pages.higherEntry(page.getKey());
        }
        return page == null
                ? NONE
                : (page.getKey() << PAGE_SHIFT) + page.getValue().nextSetBit(0);
    }

    /** The lowest offset, or {@link #NONE}. */
    public long first() {
        return next(0);
    }

    /** In ascending order. The action may change the set. */
    public void forEach(LongConsumer action) {
        for (long offset = first(); offset != NONE; offset = next(offset + 1)) action.accept(offset);
    }

    /** The stored form: for each page its number, its length or {@link #FULL}, and its bytes. */
    public byte[] toBytes() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        pages.forEach((number, page) -> {
            Varints.write(out, number);
            if (page.nextClearBit(0) == PAGE_BITS) Varints.write(out, FULL);
            else {
                byte[] bytes = page.toByteArray();
                Varints.write(out, bytes.length);
                out.writeBytes(bytes);
            }
        });
        return out.toByteArray();
    }

    public static OffsetSet fromBytes(byte[] stored) {
        OffsetSet set = new OffsetSet();
        ByteBuffer in = ByteBuffer.wrap(stored);
        while (in.hasRemaining()) {
            long number = Varints.read(in);
            int length = (int) Varints.read(in);
            if (length == FULL) set.add(new Span(number << PAGE_SHIFT, PAGE_BITS));
            else {
                set.put(number, BitSet.valueOf(in.slice().limit(length)));
                in.position(in.position() + length);
            }
        }
        return set;
    }

    private void put(long number, BitSet page) {
        writablePages().put(number, page);
        size += page.cardinality();
    }

    private BitSet page(long number) {
        return writablePages().computeIfAbsent(number, absent -> new BitSet());
    }

    private Map<Long, BitSet> writablePages() {
        if (!(pages instanceof TreeMap)) pages = new TreeMap<>();
        return pages;
    }

    private static int bit(long offset) {
        return (int) (offset & (PAGE_BITS - 1));
    }
}
