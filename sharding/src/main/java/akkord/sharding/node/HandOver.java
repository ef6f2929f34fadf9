package akkord.sharding.node;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.pattern.StatusReply;
import akkord.persistence.journal.ReplicatedJournal;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand.ReportNodeStatus;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.sharding.settings.NodeSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The first step of a graceful stop. Partition leadership moves to other nodes, producers follow, and then the
 * journal's leadership and the controller move. The node keeps serving meanwhile, so that clients do not stall.
 */
final class HandOver {

    private static final Duration LOOK_INTERVAL = Duration.ofMillis(10);

    private final ActorSystem<?> system;
    private final NodeImage self;
    private final ControllerAccess controller;
    private final MetadataCache cache;
    private final Duration atMost;
    private final Duration farewell;

    HandOver(
            ActorSystem<?> system,
            NodeImage self,
            ControllerAccess controller,
            MetadataCache cache,
            NodeSettings.Bounds bounds) {
        this.system = system;
        this.self = self;
        this.controller = controller;
        this.cache = cache;
        this.atMost = bounds.handOverTimeout();
        this.farewell = bounds.stopFarewell();
    }

    /** Fails with a timeout if no node takes over in time; the node stops anyway. */
    CompletionStage<?> run() {
        if (successor(cache.image().nodes().keySet()).isEmpty())
            return CompletableFuture.completedFuture(Done.getInstance());
        return controller
                .<StatusReply<Done>>ask(
                        replyTo -> new ReportNodeStatus(self.id(), self.incarnation(), NodeStatus.LEAVING, 0, replyTo))
                .thenCompose(told -> cache.await(image -> !showsUp(image), atMost))
                .thenCompose(othersLead -> after(farewell))
                .thenCompose(producersHaveGone -> handOverJournal())
                .toCompletableFuture()
                .orTimeout(atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** With two voters, waits until the other has removed this node's vote, which needs this node's agreement. */
    CompletionStage<?> giveUpVote() {
        return whenVoteIsGivenUp(ReplicatedJournal.get(system), System.nanoTime() + atMost.toNanos());
    }

    private CompletableFuture<Void> whenVoteIsGivenUp(ReplicatedJournal journal, long deadlineNanos) {
        Set<Integer> voters = journal.voters();
        boolean isAwaited = voters.size() == 2
                && voters.contains(self.id())
                && journal.currentLeader().isPresent()
                && System.nanoTime() < deadlineNanos;
        return isAwaited
                ? after(LOOK_INTERVAL).thenCompose(later -> whenVoteIsGivenUp(journal, deadlineNanos))
                : CompletableFuture.completedFuture(null);
    }

    private static CompletableFuture<Void> after(Duration delay) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Runs last, so that the controller moves only when no client is waiting for a new leader. */
    private CompletionStage<Void> handOverJournal() {
        ReplicatedJournal journal = ReplicatedJournal.get(system);
        return successor(journal.voters())
                .map(journal::handOver)
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** The image that marks this node as leaving also moves its partitions to other leaders, where possible. */
    private boolean showsUp(MetadataImage image) {
        NodeImage shown = image.nodes().get(self.id());
        return shown == null || shown.status() == NodeStatus.UP;
    }

    private Optional<Integer> successor(Set<Integer> among) {
        return JournalSuccessor.of(cache.image(), self.id(), among);
    }
}
