package akkord.actors.schema.core;

import java.util.ArrayList;
import java.util.List;

/** Collects the entries of a reply until they would no longer fit a message between nodes, or take much memory once inflated. */
final class Page<T> {

    private static final int BYTES_MAX = 128 << 10;

    private final List<T> entries = new ArrayList<>();
    private long bytes;
    private boolean isFull;

    /** False if the entry belongs to the next page. The first entry is always taken. */
    boolean add(T entry, int entryBytes) {
        isFull = isFull || (!entries.isEmpty() && bytes + entryBytes > BYTES_MAX);
        if (isFull) return false;
        entries.add(entry);
        bytes += entryBytes;
        return true;
    }

    List<T> entries() {
        return entries;
    }

    /** Whether an entry was left for the next page. */
    boolean hasMore() {
        return isFull;
    }
}
