package akkord.protocol.door.mqtt.cluster;

import akka.actor.typed.ActorRef;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.Reaper;
import akkord.protocol.door.mqtt.state.StateChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * Deletes the records of earlier connections of this node's clients, in rounds, with one write for many clients. A deletion may be
 * repeated, because a token is never used again. Other tasks and failed writes go to the {@link SessionUpkeep}. Any thread.
 */
final class TakeoverCleanup {

    private static final long PAUSE_MILLIS = 100;
    private static final int DELETIONS_PER_WRITE = 200;

    private final SessionWatches watches;
    private final StateStore state;
    private final IntFunction<Reaper> reapers;
    private final ActorRef<SessionUpkeep.Command> upkeep;
    private final Executor afterPause;
    private Set<String> clientIds = new HashSet<>();
    private boolean hasRound;

    /** @param reapers by shard */
    TakeoverCleanup(
            SessionWatches watches,
            StateStore state,
            IntFunction<Reaper> reapers,
            ActorRef<SessionUpkeep.Command> upkeep,
            Executor executor) {
        this.watches = watches;
        this.state = state;
        this.reapers = reapers;
        this.upkeep = upkeep;
        afterPause = CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, executor);
    }

    synchronized void add(String clientId) {
        clientIds.add(clientId);
        if (!hasRound) scheduleRound();
    }

    private synchronized void scheduleRound() {
        hasRound = !clientIds.isEmpty();
        if (hasRound)
            CompletableFuture.supplyAsync(() -> delete(take()), afterPause)
                    .thenCompose(writes -> writes)
                    .whenComplete((written, failure) -> scheduleRound());
    }

    private synchronized Set<String> take() {
        Set<String> taken = clientIds;
        clientIds = new HashSet<>();
        return taken;
    }

    private CompletableFuture<Void> delete(Set<String> due) {
        Map<Integer, List<StateChange>> byShard = new HashMap<>();
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        for (String clientId : due) {
            SessionWatch watch = watches.find(clientId);
            if (watch == null) {
                handOver(clientId);
                continue;
            }
            List<StateChange> deletions = byShard.computeIfAbsent(watch.shard, first -> new ArrayList<>());
            deletions.addAll(review(watch));
            if (deletions.size() < DELETIONS_PER_WRITE) continue;
            writes.add(write(watch.shard, deletions));
            byShard.remove(watch.shard);
        }
        byShard.forEach((shard, deletions) -> writes.add(write(shard, deletions)));
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new));
    }

    /** Returns the deletions. The connection is checked after the review: while it is open, the reaper has no other task. */
    private List<StateChange> review(SessionWatch watch) {
        Owners owners = watch.owners();
        Reaper.Task task = reapers.apply(watch.shard).review(owners, System.currentTimeMillis());
        Owner current = owners.current();
        if (current != null && current.isOnline() && watches.isOpenHere(current.token()))
            return task == null ? List.of() : task.changes();
        handOver(owners.clientId());
        return List.of();
    }

    private CompletableFuture<Void> write(int shard, List<StateChange> deletions) {
        return state.write(shard, deletions).toCompletableFuture().whenComplete((written, failure) -> {
            if (failure != null) deletions.forEach(each -> handOver(each.key().name()));
        });
    }

    private void handOver(String clientId) {
        upkeep.tell(new SessionUpkeep.Review(clientId));
    }
}
