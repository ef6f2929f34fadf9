package akkord.actors.partition.replication;

import akka.actor.typed.ActorRef;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.AlterPartitions;
import akkord.protocol.controller.ControllerCommand.AlterPartitionsResult;
import akkord.protocol.controller.ControllerCommand.InSyncMember;
import akkord.protocol.controller.ControllerCommand.IsrChange;
import akkord.protocol.controller.ControllerCommand.IsrChanged;
import akkord.protocol.controller.ControllerCommand.ReplicaReport;
import akkord.protocol.controller.ControllerCommand.ReportReplicas;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Batches a node's requests to the controller, with one request of each kind in flight. When a follower fails, all its
 * partitions propose at once; proposals that arrive during a request share the next one. The queues are bounded, since
 * a replica has one request pending at a time.
 */
public final class BatchedChannel implements ControllerChannel {

    private final ControllerAccess controller;
    private final int changesPerRequestMax;
    private final Predicate<InSyncMember> mayJoin;
    private final RequestQueue<IsrChange> proposals;
    private final RequestQueue<ReplicaReport> reports;

    /**
     * @param nodeEpoch the epoch that the controller gave this process
     * @param mayJoin whether the controller would accept a joining replica, as far as this node knows
     * @param changesPerRequestMax keeps requests and responses within the frame size between nodes
     */
    public BatchedChannel(
            int nodeId,
            LongSupplier nodeEpoch,
            Predicate<InSyncMember> mayJoin,
            ControllerAccess controller,
            int changesPerRequestMax) {
        this.controller = controller;
        this.changesPerRequestMax = changesPerRequestMax;
        this.mayJoin = mayJoin;
        this.proposals = new RequestQueue<>(
                (changes, replyTo) -> new AlterPartitions(nodeId, nodeEpoch.getAsLong(), changes, replyTo));
        this.reports =
                new RequestQueue<>((news, replyTo) -> new ReportReplicas(nodeId, nodeEpoch.getAsLong(), news, replyTo));
    }

    /** Leaves out joining replicas that the controller would refuse, so that they do not delay the others. */
    @Override
    public CompletionStage<IsrChanged> propose(IsrChange change) {
        List<InSyncMember> named = change.newInSyncReplicas();
        List<InSyncMember> fit = named.stream()
                .filter(member -> !joins(member) || mayJoin.test(member))
                .toList();
        if (fit.size() == named.size()) return proposals.ask(change);
        return fit.stream().anyMatch(BatchedChannel::joins) ? proposals.ask(change.of(fit)) : refusedHere(change);
    }

    @Override
    public CompletionStage<IsrChanged> report(ReplicaReport report) {
        return reports.ask(report);
    }

    private static boolean joins(InSyncMember member) {
        return member.epoch() >= 0;
    }

    /**
     * Refuses as the controller would, but at once and even without a controller. A node that is shutting down still
     * fetches, and a pending proposal would make commits wait for it.
     */
    private static CompletionStage<IsrChanged> refusedHere(IsrChange change) {
        Refusal why = new Refusal(ErrorCode.INELIGIBLE_REPLICA, "a node that would join is not up");
        return CompletableFuture.completedFuture(new IsrChanged(change.topic(), change.partition(), null, why));
    }

    private record Pending<T>(T what, CompletableFuture<IsrChanged> answer) {}

    private final class RequestQueue<T> {
        private final BiFunction<List<T>, ActorRef<AlterPartitionsResult>, ControllerCommand> command;
        private final List<Pending<T>> waiting = new ArrayList<>();
        private boolean asking;

        RequestQueue(BiFunction<List<T>, ActorRef<AlterPartitionsResult>, ControllerCommand> command) {
            this.command = command;
        }

        CompletionStage<IsrChanged> ask(T what) {
            CompletableFuture<IsrChanged> answer = new CompletableFuture<>();
            synchronized (this) {
                waiting.add(new Pending<>(what, answer));
            }
            askNext();
            return answer;
        }

        private void askNext() {
            List<Pending<T>> together = take();
            if (together.isEmpty()) return;
            List<T> all = together.stream().map(Pending::what).toList();
            controller
                    .<AlterPartitionsResult>ask(replyTo -> command.apply(all, replyTo))
                    .whenComplete((result, failure) -> {
                        answer(together, result, failure);
                        answered();
                        askNext();
                    });
        }

        private synchronized List<Pending<T>> take() {
            if (asking || waiting.isEmpty()) return List.of();
            asking = true;
            List<Pending<T>> next = waiting.subList(0, Math.min(waiting.size(), changesPerRequestMax));
            List<Pending<T>> taken = List.copyOf(next);
            next.clear();
            return taken;
        }

        private synchronized void answered() {
            asking = false;
        }
    }

    private static <T> void answer(
            List<Pending<T>> asked, @Nullable AlterPartitionsResult result, @Nullable Throwable failure) {
        List<IsrChanged> outcomes = result == null ? List.of() : result.results();
        for (int i = 0; i < asked.size(); i++) {
            CompletableFuture<IsrChanged> answer = asked.get(i).answer();
            if (i < outcomes.size()) answer.complete(outcomes.get(i));
            else
                answer.completeExceptionally(
                        failure != null ? failure : new IllegalStateException("the controller left out an answer"));
        }
    }
}
