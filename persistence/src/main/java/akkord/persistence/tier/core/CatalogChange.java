package akkord.persistence.tier.core;

/**
 * One change of a {@link Catalog}.
 *
 * @param startOffset the new log start offset; segments that end at or below it are removed
 * @param keepBelow segments that end above this offset are removed, before any are added
 */
public record CatalogChange(long startOffset, long keepBelow, SegmentList added) {

    static CatalogChange start(long startOffset) {
        return new CatalogChange(startOffset, Long.MAX_VALUE, SegmentList.EMPTY);
    }

    static CatalogChange add(Catalog catalog, SegmentList segments) {
        return new CatalogChange(catalog.startOffset(), Long.MAX_VALUE, segments);
    }
}
