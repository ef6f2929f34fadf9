package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.core.ReplicaState;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.actors.tier.Tiers;
import akkord.persistence.log.producers.ProducerSnapshot;
import akkord.persistence.tier.RemoteLog;
import akkord.persistence.tier.TieredLog;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionCommand.DeleteRecords;
import akkord.protocol.partition.PartitionCommand.DeleteRecordsResult;
import akkord.protocol.partition.PartitionMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives the leader of a tiered partition a {@link TieredLog} for each of its epochs, and connects it to the node's {@link Tiers}.
 * Followers replicate the leader's local log and its local start as for any topic. Only used on the replica's actor.
 */
final class ReplicaTier {

    private static final long DISCARD_SECONDS_MAX = 30;

    private final PartitionContext context;
    private final ActorRef<PartitionMessage> self;

    /** Null unless the topic is tiered. */
    private @Nullable TopicSettings settings;

    private @Nullable Term term;

    /** The controller's last decision while the topic was tiered. */
    private @Nullable PartitionImage decision;

    /** Whether another leader may have uploaded records that this replica lacks. */
    private boolean mayLackUploads;

    ReplicaTier(PartitionContext context, ActorRef<PartitionMessage> self) {
        this.context = context;
        this.self = self;
    }

    /** Applies from the next {@link #reader}. */
    void configure(TopicSettings latest) {
        settings = latest.tiering().enabled() ? latest : null;
        if (term != null && settings != null) term.settings = latest;
    }

    boolean isEnabled() {
        return settings != null;
    }

    /** Null unless the replica leads a tiered partition. */
    @Nullable
    Term term() {
        return term;
    }

    /**
     * Whether the replica leads with an empty log or after an election that may have been unclean, and has not loaded the catalog.
     * Unless the partition is new, the store may hold records that the log lacks. A write would replace them, and readers would take
     * the short log for a truncation, so the leader serves neither.
     */
    boolean awaitsCatalog(long logEndOffset) {
        return term != null && (logEndOffset == 0 || mayLackUploads) && term.leaderEpoch > 0 && !term.log.isLoaded();
    }

    /**
     * A decision does not say whether its election was unclean. Such an election leaves one in-sync replica, so a replica that is
     * alone in sync trusts its log only if it has seen every decision since it last knew the log to be complete. That also holds for
     * an only replica: the election may have completed a move, or a power failure may have cut off uploaded records.
     */
    private void observe(PartitionImage latest) {
        List<Integer> inSync = latest.inSyncReplicas();
        boolean missedDecisions = decision == null || latest.partitionEpoch() > decision.partitionEpoch() + 1;
        if (!inSync.contains(context.nodeId())) mayLackUploads = true;
        else if (inSync.size() > 1) mayLackUploads = false;
        else if (missedDecisions) mayLackUploads = true;
        if (term != null && term.log.isLoaded()) mayLackUploads = false;
        decision = latest;
    }

    /** The log to publish in the next view. Ends the term when leadership, the log or tiering has ended. */
    @Nullable
    LogReader reader(ReplicaState state, TopicId topicId, LocalPartition partition, @Nullable ReplicaLog log) {
        boolean isDue = settings != null && log != null && state.leads();
        if (term != null
                && (log == null
                        || !isDue
                        || term.leaderEpoch != state.leaderEpoch()
                        || term.log.local() != log.reader())) endTerm();
        if (settings != null) observe(state.image());
        if (log == null) return null;
        if (settings == null || !isDue) return log.reader();
        if (term == null)
            term = new Term(topicId, state.leaderEpoch(), new TieredLog(log.reader()), partition, settings);
        return term.log;
    }

    /** Call after the view has been published, which the node's tiering reads. */
    void published() {
        if (term != null && term.session == null) term.session = context.tiers().lead(term);
    }

    void endTerm() {
        Term ended = term;
        if (ended == null) return;
        term = null;
        ended.log.close();
        Refusal why = new Refusal(
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                "the leader or the tiering of " + ended.partition.view().partition()
                        + " has changed; refresh the metadata");
        for (DeleteRecords delete : ended.deletions)
            Replies.send(delete.replyTo(), new DeleteRecordsResult(ended.log.logStartOffset(), why));
        ended.deletions.clear();
    }

    /** One leader epoch of a tiered partition. The methods of {@link Tiers.Leader} are called on other threads. */
    final class Term implements Tiers.Leader {

        /** Requests that wait until the journal has the new log start offset. */
        final List<DeleteRecords> deletions = new ArrayList<>(0);

        private final TopicId topicId;
        private final int leaderEpoch;
        private final TieredLog log;
        private final LocalPartition partition;
        private volatile TopicSettings settings;
        private Tiers.@Nullable Session session;
        private @Nullable CompletableFuture<Long> discarded;
        private long discardedFrom;

        private Term(
                TopicId topicId, int leaderEpoch, TieredLog log, LocalPartition partition, TopicSettings settings) {
            this.topicId = topicId;
            this.leaderEpoch = leaderEpoch;
            this.log = log;
            this.partition = partition;
            this.settings = settings;
        }

        void deleteBelow(long offset) {
            Objects.requireNonNull(session, "the term has not been published").deleteBelow(offset);
        }

        /** See {@link Tiers.Session#discardFrom}. Returns the same stage for the same offset, unless that has failed. */
        CompletableFuture<Long> discardFrom(long offset) {
            if (discarded == null || discarded.isCompletedExceptionally() || discardedFrom != offset) {
                discardedFrom = offset;
                discarded = Objects.requireNonNull(session, "the term has not been published")
                        .discardFrom(offset)
                        .toCompletableFuture()
                        .orTimeout(DISCARD_SECONDS_MAX, TimeUnit.SECONDS);
            }
            return discarded;
        }

        @Override
        public TopicId topicId() {
            return topicId;
        }

        @Override
        public int leaderEpoch() {
            return leaderEpoch;
        }

        @Override
        public TieredLog log() {
            return log;
        }

        @Override
        public LocalPartition partition() {
            return partition;
        }

        @Override
        public TopicSettings settings() {
            return settings;
        }

        @Override
        public void publish(RemoteLog remote, long localStartOffset) {
            self.tell(new OwnMessage.Tier.CatalogChanged(log, remote, localStartOffset));
        }

        @Override
        public void roll(long baseOffset) {
            self.tell(new OwnMessage.Tier.Roll(log, baseOffset));
        }

        @Override
        public void reopen() {
            if (!log.isClosed()) self.tell(new OwnMessage.Tier.Reopen(log));
        }

        @Override
        public CompletionStage<Void> continueAt(long logEndOffset, long offset, ProducerSnapshot producers) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            self.tell(new OwnMessage.Tier.ContinueAt(log, logEndOffset, offset, producers, done));
            return done;
        }
    }
}
