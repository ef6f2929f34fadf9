package akkord.actors.partition;

import akkord.actors.partition.append.JoiningProducers;
import akkord.actors.partition.append.PendingAppend;
import akkord.actors.partition.core.Preparation;
import akkord.actors.partition.storage.LogTurn;
import akkord.protocol.controller.ControllerCommand.IsrChanged;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.FetchPosition;
import org.jspecify.annotations.Nullable;

/**
 * What a replica tells itself, or is told by the node's housekeeping. {@code PartitionCommand} is sealed and the
 * public protocol; the actor takes both.
 */
sealed interface OwnMessage {

    /** Stands in the mailbox behind every append that came before it: write them all. */
    enum WriteNow implements OwnMessage {
        WRITE_NOW
    }

    /** A flush is over: one of this replica's, or a failed one of whoever. @param opening which opening of the log it belongs to; @param failure null if it went well */
    record FlushDone(int opening, long offset, @Nullable Throwable failure) implements OwnMessage {}

    /** An append whose batches had to be prepared can be written now, or not at all. */
    record Prepared(PendingAppend append, Preparation.Outcome outcome) implements OwnMessage {}

    /**
     * The word of a producer's coordinator.
     *
     * @param transaction that the partition is part of, by its number
     * @param why null if it is
     */
    record Joined(
            JoiningProducers.Question question,
            int transaction,
            @Nullable Refusal why) implements OwnMessage {}

    /** A producer's deadline has come. */
    enum Wake implements OwnMessage {
        WAKE
    }

    /** A follower could not write what it was given; its pause is over. */
    record FollowAgain(FetchPosition position) implements OwnMessage {}

    /**
     * The controller's word on other in-sync replicas; {@code outcome} is null when there was none.
     *
     * @param minInsyncReplicas what was committed by when it was asked
     */
    record IsrAnswered(
            int partitionEpoch,
            int minInsyncReplicas,
            @Nullable IsrChanged outcome) implements OwnMessage {}

    /**
     * The controller's word on a log that was opened again; {@code image} is null when it said no, or nothing.
     *
     * @param opening which opening of the log it belongs to: it knows of no later losses
     */
    record ReturnAnswered(int opening, @Nullable PartitionImage image) implements OwnMessage {}

    /** A copy of the log in another folder has come so far that its owner is to look after it. @param opening which opening of the log it is a copy of */
    record LogCopied(int opening) implements OwnMessage {}

    /** There may be room again for what could not be written. */
    enum LookForSpace implements OwnMessage {
        LOOK_FOR_SPACE
    }

    /** The controller's word on a log that is damaged; {@code decided} is null when it said no, or nothing. */
    record DamageAnswered(@Nullable PartitionImage decided) implements OwnMessage {}

    /** Look after the log. */
    enum Sweep implements OwnMessage {
        /** Retention, rolling by age; open it again if it could not be opened. */
        SEGMENTS,
        /** Forget producers that have not written for long. */
        PRODUCERS,
        /** Write down what is known of the producers. */
        PRODUCERS_CHECKPOINT,
        /** Report the log's compaction progress to the other replicas. */
        COMPACTION_PROGRESS
    }

    /** A thread in the background waits for its turn with the log. */
    record Background(LogTurn<?> turn) implements OwnMessage {}

    /** The node's defaults are not what they were. */
    enum SettingsChanged implements OwnMessage {
        SETTINGS_CHANGED
    }

    /** The first of the {@link BlockingMessages} may have its turn. */
    enum BlockingTurn implements OwnMessage {
        BLOCKING_TURN
    }

    /** Nobody should know this replica any more. */
    enum LingerOver implements OwnMessage {
        LINGER_OVER
    }
}
