package akkord.persistence.log.compaction;

import java.util.random.RandomGenerator;
import net.jpountz.xxhash.XXHash64;
import net.jpountz.xxhash.XXHashFactory;

/**
 * The latest offset of each key in a range of a log, in fixed memory: 16 bytes per key, whatever its length. Keys are
 * identified by 88 bits of a hash with random seeds per table, so the chance of a collision among ten million keys is
 * below one in a trillion, and the same collision does not recur. Not thread-safe.
 */
public final class KeyOffsets {

    static final int ENTRY_BYTES = 2 * Long.BYTES;

    private static final int OFFSET_BITS = 40;
    private static final long OFFSET_MASK = (1L << OFFSET_BITS) - 1;

    /** Entries per page of the table. Small pages can be allocated even in a nearly full heap. */
    private static final int PAGE_ENTRIES = 1 << 13;

    private static final XXHash64 HASH = XXHashFactory.fastestJavaInstance().hash64();

    private final long[][] pages;
    private final int slots;
    private final int keysMax;
    private final long firstOffset;
    private final long firstSeed;
    private final long secondSeed;
    private int keys;

    /**
     * @param bytesMax the memory limit
     * @param load the maximum load factor, between 0 and 1
     * @param firstOffset the lowest offset that will be added
     * @param keysExpected an upper bound on the keys; a lower one saves memory
     */
    public KeyOffsets(long bytesMax, double load, long firstOffset, long keysExpected, RandomGenerator random) {
        double share = Math.min(Math.max(load, 0.05), 0.95);
        long wanted = (long) Math.min(keysExpected / share + 2, Integer.MAX_VALUE - PAGE_ENTRIES);
        this.slots = (int) Math.max(2, Math.min(bytesMax / ENTRY_BYTES, wanted));
        this.keysMax = Math.max(1, (int) (slots * share));
        this.pages = new long[(slots + PAGE_ENTRIES - 1) / PAGE_ENTRIES][];
        this.firstOffset = firstOffset;
        this.firstSeed = random.nextLong();
        this.secondSeed = random.nextLong();
    }

    /** Records {@code offset} as the key's latest. Returns false if the table is full. */
    public boolean put(byte[] bytes, int at, int length, long offset) {
        long relative = offset - firstOffset + 1;
        if (relative > OFFSET_MASK) return false;
        long hash = HASH.hash(bytes, at, length, firstSeed);
        long rest = HASH.hash(bytes, at, length, secondSeed) << OFFSET_BITS;
        int slot = slot(hash);
        while (true) {
            long[] page = page(slot);
            int entry = entry(slot);
            long there = page[entry + 1];
            if (there == 0 && ++keys > keysMax) {
                keys--;
                return false;
            }
            if (there == 0 || (page[entry] == hash && (there & ~OFFSET_MASK) == rest)) {
                page[entry] = hash;
                page[entry + 1] = rest | relative;
                return true;
            }
            slot = next(slot);
        }
    }

    /** The latest offset recorded for the key; -1 if there is none. */
    public long latest(byte[] bytes, int at, int length) {
        if (keys == 0) return -1;
        long hash = HASH.hash(bytes, at, length, firstSeed);
        long rest = HASH.hash(bytes, at, length, secondSeed) << OFFSET_BITS;
        for (int slot = slot(hash); ; slot = next(slot)) {
            long[] page = pages[slot / PAGE_ENTRIES];
            if (page == null) return -1;
            int entry = entry(slot);
            long there = page[entry + 1];
            if (there == 0) return -1;
            if (page[entry] == hash && (there & ~OFFSET_MASK) == rest) return firstOffset + (there & OFFSET_MASK) - 1;
        }
    }

    /** How many keys are in it. */
    public int keys() {
        return keys;
    }

    private int slot(long hash) {
        return (int) (((hash >>> 33) * slots) >>> 31);
    }

    private int next(int slot) {
        return slot + 1 == slots ? 0 : slot + 1;
    }

    private long[] page(int slot) {
        int number = slot / PAGE_ENTRIES;
        if (pages[number] == null) pages[number] = new long[2 * PAGE_ENTRIES];
        return pages[number];
    }

    private static int entry(int slot) {
        return 2 * (slot % PAGE_ENTRIES);
    }
}
