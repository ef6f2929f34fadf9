package akkord.persistence.tier.core;

/**
 * A range of a partition's offsets in the object store.
 *
 * @param endOffset the offset after its last record
 * @param id distinguishes uploads of the same range; see {@link #id(long, int)}
 * @param bytes the size of its batches
 * @param indexBytes the size of its index, without the trailer that follows it
 * @param maxTimestamp the largest timestamp of its records; -1 if they have none
 * @param latestMillis the time from which retention counts its age
 * @param firstEpoch the leader epoch of its first batch
 * @param lastEpoch the leader epoch of its last batch
 */
public record RemoteSegment(
        long baseOffset,
        long endOffset,
        long id,
        int bytes,
        int indexBytes,
        long maxTimestamp,
        long latestMillis,
        int firstEpoch,
        int lastEpoch) {

    private static final int RANDOM_BITS = 24;

    /** An id has the catalog's version at the upload, so that a deposed leader does not take later uploads for orphans. */
    public static long id(long catalogVersion, int random) {
        return catalogVersion << RANDOM_BITS | random >>> (Integer.SIZE - RANDOM_BITS);
    }

    static long catalogVersion(long id) {
        return id >>> RANDOM_BITS;
    }
}
