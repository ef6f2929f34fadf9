package akkord.actors.simulation;

import akkord.actors.partition.core.ReplicaEvent;
import akkord.persistence.log.compaction.CompactionState;
import akkord.persistence.log.compaction.KeyOffsets;
import akkord.persistence.log.compaction.Producers;
import akkord.persistence.log.compaction.Survivors;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.RecordSieve;
import akkord.protocol.partition.CompactionProgress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A node's compactor. It runs the real rules ({@link Survivors}, {@link CompactionState}) over the simulated log. */
final class Compacting {

    private static final long DELETE_RETENTION_MILLIS = 40;
    private static final int BYTES_MAX = 1 << 20;

    private final SimulatedNode node;
    private final Simulation simulation;
    private final World world;

    /** How often the log is dirty enough when the compactor looks. On some nodes it never is. */
    private final double dirtyChance;

    Compacting(SimulatedNode node, Simulation simulation) {
        this.node = node;
        this.simulation = simulation;
        this.world = simulation.world;
        this.dirtyChance = simulation.kind != Kind.COMPACTION || world.chance(0.4) ? 0 : 0.4;
    }

    void started() {
        if (simulation.kind == Kind.COMPACTION) lookLater();
    }

    private void lookLater() {
        node.later(world.between(20, 120), () -> {
            if (node.holdsReplica() && !node.mending.isOffline()) look();
            lookLater();
        });
    }

    private void look() {
        simulation.truth.checkLatestValues(node);
        // A pass is reported at the next look. By then the leader has heard of the fetches that it served before the
        // pass.
        if (!progress().equals(node.core().compaction().own())) node.step(new ReplicaEvent.Compacted(progress()));
        if (node.log.hasRot()) return;
        CompactionProgress all = node.core().compaction().all();
        long from = Math.max(node.log.start(), node.log.compaction().dirtyFrom());
        long stable = node.log.lastStableOffset(node.core().state().highWatermark());
        long below = stable > from && world.chance(dirtyChance)
                ? stable
                : node.log.compaction().forcedPassBelow(from, stable, all, world.nowMillis());
        if (below >= 0) compact(from, below, all);
    }

    private CompactionProgress progress() {
        return node.log.compaction().progress(node.log.start(), world.nowMillis());
    }

    private void compact(long from, long below, CompactionProgress all) {
        world.tell(() -> "node " + node.id + " compacts below " + below + " with " + all);
        Survivors survivors = new Survivors(
                keys(from, below),
                below,
                new Producers(node.log.producers().entries()),
                new RecordSieve(BYTES_MAX),
                world.nowMillis(),
                DELETE_RETENTION_MILLIS,
                all.compactedBelow());
        List<SimulatedLog.Entry> left = new ArrayList<>();
        for (SimulatedLog.Entry entry : node.log.read(node.log.start(), below))
            left.add(entry.removed() ? entry : survivor(entry, survivors));
        node.log.compacted(left, survivors.state());
    }

    private KeyOffsets keys(long from, long below) {
        KeyOffsets keys = new KeyOffsets(BYTES_MAX, 0.9, from, below - from + 1, new SplittableRandom(0));
        for (SimulatedLog.Entry entry : node.log.read(from, below))
            if (KeyedBatches.hasRecord(entry) && !isAborted(entry))
                keys.put(new byte[] {KeyedBatches.key(entry.value())}, 0, 1, entry.offset());
        return keys;
    }

    private SimulatedLog.Entry survivor(SimulatedLog.Entry entry, Survivors survivors) {
        try {
            return switch (survivors.of(entry.batch(), 0, isAborted(entry))) {
                case SAME -> entry;
                case CHANGED -> entry.with(survivors.changed());
                case GONE -> entry.asRemoved();
            };
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private boolean isAborted(SimulatedLog.Entry entry) {
        ByteBuffer batch = entry.batch();
        return RecordBatch.isTransactional(batch, 0)
                && node.log.abortedTransactions(entry.offset(), entry.offset() + 1).stream()
                        .anyMatch(aborted -> aborted.producerId() == RecordBatch.producerId(batch, 0));
    }

    /** Whether the compacted part of the log has no tombstone left. That must come true on an idle partition, too. */
    boolean isDone() {
        return node.log.read(node.log.start(), node.log.compaction().dirtyFrom()).stream()
                .noneMatch(entry -> KeyedBatches.hasRecord(entry) && KeyedBatches.isTombstone(entry.value()));
    }
}
