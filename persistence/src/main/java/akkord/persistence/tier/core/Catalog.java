package akkord.persistence.tier.core;

/**
 * The journal's record of one tiered partition: where its log starts, and which segments are in the object store. Segments never
 * overlap. Only an unclean election can leave a gap between them.
 *
 * @param version grows with every attachment and change. A change names the version that it builds on, so a late or repeated
 *     one is refused
 * @param leaderEpoch of the last leader that attached; earlier leaders are fenced
 * @param startEpoch the leader epoch in which {@code startOffset} was set
 */
public record Catalog(long version, int leaderEpoch, long startOffset, int startEpoch, SegmentList segments) {

    public static final Catalog EMPTY = new Catalog(0, -1, 0, -1, SegmentList.EMPTY);

    /** Every record below this offset is in the store or deleted. */
    public long endOffset() {
        return segments.isEmpty() ? startOffset : segments.last().endOffset();
    }

    public boolean mayAttach(int epoch) {
        return epoch >= leaderEpoch;
    }

    public Catalog attached(int epoch) {
        return new Catalog(version + 1, epoch, startOffset, startEpoch, segments);
    }

    public boolean mayChange(int epoch, long basedOnVersion) {
        return epoch == leaderEpoch && basedOnVersion == version;
    }

    public Catalog changed(CatalogChange change) {
        long start = change.startOffset();
        SegmentList all =
                segments.slice(0, segments.indexOf(change.keepBelow())).plus(change.added());
        return new Catalog(
                version + 1,
                leaderEpoch,
                start,
                start == startOffset ? startEpoch : leaderEpoch,
                all.slice(all.indexOf(start), all.size()));
    }

    public Catalog withSegments(SegmentList others) {
        return new Catalog(version, leaderEpoch, startOffset, startEpoch, others);
    }

    /**
     * Whether the leader that has this version may delete the upload. An upload from this or an earlier version that is not listed
     * now will never be, unless that same leader is about to add it.
     */
    public boolean isOrphan(long baseOffset, long id) {
        return RemoteSegment.catalogVersion(id) <= version && !segments.contains(baseOffset, id);
    }
}
