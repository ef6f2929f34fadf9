package akkord.persistence.tier.core;

/** An input of {@link TierCore}: a request, or the result of a {@link TierEffect}. */
public sealed interface TierEvent {

    /** The journal has fenced earlier leaders and earlier changes. */
    record Attached(Catalog catalog) implements TierEvent {}

    /** The journal has persisted the pending change. */
    record Changed() implements TierEvent {}

    /** The attachment or change was refused or got no response. A change may have been persisted all the same. */
    record JournalFailed() implements TierEvent {}

    /** {@link TierEffect.ContinueFromStore} is over, whether or not the log was emptied. */
    record Continued() implements TierEvent {}

    /** The store has confirmed the checksums of the segment's objects. */
    record Uploaded(RemoteSegment segment) implements TierEvent {}

    /** {@link TierEffect.Tidy} has succeeded. */
    record Tidied() implements TierEvent {}

    /** An upload or a tidying has failed. Its objects may exist all the same. */
    record StoreFailed() implements TierEvent {}

    /** The topic's settings or its number of partitions have changed. The manifest has both. */
    record TopicChanged() implements TierEvent {}

    /** A request to drop the segments that end above {@code offset}. Uploads and retention end for this leader epoch. */
    record DiscardFrom(long offset) implements TierEvent {}

    /** A request to delete the records below a committed offset. */
    record DeleteBelow(long offset) implements TierEvent {}
}
