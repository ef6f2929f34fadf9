package akkord.actors.partition;

import akkord.actors.partition.append.JoiningProducers;
import akkord.actors.partition.append.PendingAppend;
import akkord.actors.partition.core.Preparation;
import akkord.actors.partition.storage.LogTurn;
import akkord.persistence.log.producers.ProducerSnapshot;
import akkord.persistence.tier.RemoteLog;
import akkord.persistence.tier.TieredLog;
import akkord.protocol.controller.ControllerCommand.IsrChanged;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionMessage;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Messages that a replica's actor gets from itself, or from the node's housekeeping and compactor. They never leave the
 * node.
 */
sealed interface OwnMessage extends PartitionMessage.Internal {

    /** Writes the queued appends. Arrives after every append that was already in the mailbox. */
    enum WriteNow implements OwnMessage {
        WRITE_NOW
    }

    /**
     * A flush requested by this replica has ended, or any flush of its log has failed.
     *
     * @param opening see {@link CurrentLog#opening}
     * @param failure null on success
     */
    record FlushDone(int opening, long offset, @Nullable Throwable failure) implements OwnMessage {}

    /** The preparation of an append's batches has succeeded or failed. */
    record Prepared(PendingAppend append, Preparation.Outcome outcome) implements OwnMessage {}

    /**
     * The transaction coordinator's response to adding this partition to a transaction.
     *
     * @param transaction the number of that transaction
     * @param why null on success
     */
    record Joined(
            JoiningProducers.JoinRequest join,
            int transaction,
            @Nullable Refusal why) implements OwnMessage {}

    /** The {@link WakeTimer} has fired. */
    enum Wake implements OwnMessage {
        WAKE
    }

    /** A follower's backoff after a failed write is over. */
    record FollowAgain(FetchPosition position) implements OwnMessage {}

    /**
     * The controller's response to a proposal of in-sync replicas; {@code outcome} is null if there was no response.
     *
     * @param minInsyncReplicas the value in effect when the proposal was sent
     */
    record IsrAnswered(
            int partitionEpoch,
            int minInsyncReplicas,
            @Nullable IsrChanged outcome) implements OwnMessage {}

    /**
     * The controller's response to the report that the log was reopened; {@code image} is null after a refusal or
     * without a response.
     *
     * @param opening the opening that was reported; the response does not cover later losses
     */
    record ReturnAnswered(int opening, @Nullable PartitionImage image) implements OwnMessage {}

    /**
     * The copy of the log in another folder is ready for the actor's next step.
     *
     * @param opening the opening of the log that is being copied
     */
    record LogCopied(int opening) implements OwnMessage {}

    /** Checks whether the disk has space again. */
    enum LookForSpace implements OwnMessage {
        LOOK_FOR_SPACE
    }

    /**
     * The controller's response to a report of damage; {@code decided} is null after a refusal or without a response.
     */
    record DamageAnswered(@Nullable PartitionImage decided) implements OwnMessage {}

    /** Periodic work on the log. */
    enum Sweep implements OwnMessage {
        /** Applies retention and rolls by age; retries a log that could not be opened. */
        SEGMENTS,
        /** Applies retention again, after {@link UnreportedCopies} has released records. */
        COPIES_REPORTED,
        /** Expires idle producers. */
        PRODUCERS,
        /** Checkpoints the producer state. */
        PRODUCERS_CHECKPOINT,
        /** Reports the log's compaction progress to the other replicas. */
        COMPACTION_PROGRESS
    }

    /** A background thread needs the actor to run a step on the log. */
    record Background(LogTurn<?> turn) implements OwnMessage {}

    /** News for a tiered partition. Those with a {@code log} are for the leader epoch that has it. See {@link Tiers.Leader}. */
    sealed interface Tier extends OwnMessage {

        record CatalogChanged(TieredLog log, RemoteLog remote, long localStartOffset) implements Tier {}

        record ContinueAt(
                TieredLog log, long logEndOffset, long offset, ProducerSnapshot producers, CompletableFuture<Void> done)
                implements Tier {}

        record Reopen(TieredLog log) implements Tier {}

        record Roll(TieredLog log, long baseOffset) implements Tier {}

        /** A request to delete records may have timed out. */
        record DeletionTimeout() implements Tier {}

        /** A follower has the producer state for the offset at which its log must restart. */
        record ProducersLoaded(PartitionCommand.OutOfRange range, ProducerSnapshot producers) implements Tier {}
    }

    /** The node's default settings have changed. */
    enum SettingsChanged implements OwnMessage {
        SETTINGS_CHANGED
    }

    /** Handles the first message that {@link BlockingMessages} has deferred. */
    enum BlockingTurn implements OwnMessage {
        BLOCKING_TURN
    }

    /** The linger time of {@link Closing} is over. */
    enum LingerOver implements OwnMessage {
        LINGER_OVER
    }
}
