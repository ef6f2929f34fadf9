package akkord.actors.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.consumer.ConsumerCore;
import akkord.protocol.queue.keeper.CommitId;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.queue.keeper.Sync;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** A real {@link ConsumerCore} with a door that settles, pulls, changes its prefetch, freezes and closes at random. */
final class SimulatedConsumer {

    private static final long RETRY_MILLIS = 300;

    private final SimulatedQueue world;
    private final Random random;
    private final ConsumerCore<Runnable> core;
    final String process;

    /** For each held message, an object that stands for its present delivery. */
    private final Map<Long, Object> held = new HashMap<>();

    /** Tell the keeper the outcome of a commit, until it has answered. */
    private final Map<CommitId, Runnable> unresolved = new LinkedHashMap<>();

    private List<Offer> reading = List.of();
    private Sync last;
    private long sentMillis;
    private long frozenUntilMillis;
    private int prefetch;
    private final boolean onlyPulls;
    private boolean isPulling;
    private boolean isOver;

    SimulatedConsumer(SimulatedQueue world, String id, int prefetch) {
        this.world = world;
        this.random = world.random;
        this.process = "process-of-" + id;
        this.prefetch = prefetch;
        this.core = new ConsumerCore<>(
                id,
                process,
                prefetch,
                false,
                prefetch == 0 ? Sync.ONLY_PULLS : random.nextInt(4) == 0 ? 1 : 0,
                () -> {});
        this.onlyPulls = prefetch == 0;
    }

    boolean isOver() {
        return isOver;
    }

    /** Does the shell's work, and one thing that a door might do. */
    void step() {
        if (isOver || world.now < frozenUntilMillis) return;
        if (!reading.isEmpty() && random.nextInt(3) > 0) endRead();
        if (onlyPulls && !isPulling && !core.isClosing()) {
            isPulling = true;
            if (random.nextInt(5) > 0) core.pullFirst(() -> isPulling = false);
            else core.pull(() -> isPulling = false);
        }
        if (!core.isClosing()) {
            if (world.isHealed) settleSome(true);
            else actAtRandom();
        }
        if (random.nextInt(3) == 0) unresolved.values().forEach(Runnable::run);
        Sync next = core.nextSync(world.now);
        if (next != null) send(next);
        else if (last != null && core.awaits(last) && world.now >= sentMillis + RETRY_MILLIS) send(last);
        if (reading.isEmpty()) reading = core.beginRead(world.now);
    }

    private void actAtRandom() {
        int choice = random.nextInt(world.isSteady ? 2_000 : 400);
        if (choice >= 400) {
            if (choice < 600) settleSome(true);
            return;
        }
        if (choice < 160) settleSome(false);
        else if (choice < 180 && onlyPulls) return;
        else if (choice < 170) {
            prefetch = random.nextInt(12);
            core.prefetch(prefetch, () -> {});
        } else if (choice < 180) core.pull(() -> {});
        else if (choice < 182) {
            held.clear();
            core.close(() -> isOver = true);
        } else if (choice < 184) frozenUntilMillis = world.now + random.nextInt(3 * SimulatedQueue.LEASE_MILLIS);
        else if (choice >= (onlyPulls ? 397 : 380)) commitSome();
        else if (choice < 185) {
            end();
            if (random.nextBoolean()) world.endedProcesses.add(process);
        }
    }

    private void settleSome(boolean acceptsAll) {
        if (acceptsAll && prefetch == 0 && !onlyPulls) core.prefetch(prefetch = 10, () -> {});
        List<Long> some = new ArrayList<>(held.keySet());
        some.removeIf(offset -> !acceptsAll && random.nextBoolean());
        if (some.isEmpty()) return;
        Outcome outcome = acceptsAll || random.nextBoolean()
                ? Outcome.ACK
                : List.of(Outcome.REQUEUE, Outcome.REQUEUE, Outcome.RELEASE, Outcome.REJECT)
                        .get(random.nextInt(4));
        held.keySet().removeAll(some);
        List<Runnable> confirmations = some.stream()
                .map(offset -> world.facts.settling(
                        offset, outcome, core.hasLease(world.now) && !world.facts.isFirstDelivery(offset), world.now))
                .toList();
        if (outcome == Outcome.ACK && random.nextBoolean()) core.acknowledge(some);
        else
            assertThat(core.settle(some, outcome, () -> confirmations.forEach(Runnable::run)))
                    .isTrue();
    }

    /** Acknowledges in a transaction. The consumer may die at any step, and the keeper may abort the transaction. */
    private void commitSome() {
        List<Long> some = new ArrayList<>(held.keySet());
        some.removeIf(offset -> random.nextBoolean());
        if (some.isEmpty()) return;
        CommitId commit = new CommitId(process, world.now, (short) random.nextInt());
        Map<Long, Object> deliveries = new HashMap<>();
        some.forEach(offset -> deliveries.put(offset, held.remove(offset)));
        Runnable prepared = () -> {
            boolean isCommitted = world.end(commit, random.nextInt(3) > 0);
            if (isCommitted)
                some.forEach(offset -> world.facts
                        .settling(offset, Outcome.ACK, true, world.now)
                        .run());
            if (random.nextInt(10) == 0) end();
            else resolve(commit, isCommitted, deliveries);
        };
        assertThat(core.settle(some, Outcome.ACK, commit, prepared)).isTrue();
    }

    private void resolve(CommitId commit, boolean isCommitted, Map<Long, Object> deliveries) {
        unresolved.put(
                commit,
                () -> world.ask(new KeeperRequest.Resolve(commit, isCommitted), done -> {
                    if (unresolved.remove(commit) == null || isCommitted || core.isClosing()) return;
                    core.holdAgain(List.copyOf(deliveries.keySet()));
                    held.putAll(deliveries);
                }));
    }

    private void endRead() {
        List<Offer> offers = core.endRead(random.nextInt(reading.size() + 1), offset -> true, world.now);
        reading = List.of();
        offers.forEach(this::take);
        if (!offers.isEmpty()) assertThat(held.size()).as("held messages").isLessThanOrEqualTo(prefetch);
    }

    private void take(Offer offer) {
        Object delivery = new Object();
        long offset = offer.first();
        world.facts.delivered(offer, now -> held.get(offset) == delivery && core.hasLease(now), world.now);
        held.put(offset, delivery);
    }

    private void send(Sync sync) {
        last = sync;
        sentMillis = world.now;
        world.ask(new KeeperRequest.Consume(sync), reply -> onReply(sync, reply));
    }

    private void onReply(Sync sync, KeeperReply reply) {
        if (isOver || !core.awaits(sync)) return;
        if (world.now < frozenUntilMillis) world.later(() -> onReply(sync, reply));
        else if (reply instanceof KeeperReply.Synced synced) onSynced(sync, synced);
        else if (((KeeperReply.Refused) reply).why().code() != ErrorCode.COORDINATOR_NOT_AVAILABLE) end();
    }

    private void onSynced(Sync sync, KeeperReply.Synced reply) {
        KeeperReply.Synced seen = world.fault == QueueFault.IGNORES_THE_LEASE
                ? new KeeperReply.Synced(reply.grant(), reply.offers(), Integer.MAX_VALUE)
                : reply;
        for (var complete : core.answered(sync, seen, world.now)) {
            if (complete.pulled() != null && !core.isClosing()) take(complete.pulled());
            complete.call().run();
        }
    }

    private void end() {
        isOver = true;
        held.clear();
        core.end();
    }
}
