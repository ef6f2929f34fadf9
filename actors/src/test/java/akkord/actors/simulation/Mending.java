package akkord.actors.simulation;

import akkord.actors.partition.core.DamagedReplica;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.protocol.controller.ControllerCommand.AlterPartitionsResult;
import akkord.protocol.controller.ControllerCommand.ReplicaNews;
import akkord.protocol.controller.ControllerCommand.ReplicaReport;
import akkord.protocol.controller.ControllerCommand.ReportReplicas;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.PartitionImage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a node does about records that are not what was written: it looks for them, and has its log copied anew. */
final class Mending {

    private static final long ANSWER_MILLIS_MAX = 300;

    private final SimulatedNode node;
    private final Simulation simulation;
    private final World world;

    /** The log cannot be used: until it is copied anew, or the process ends. */
    private boolean offline;

    Mending(SimulatedNode node, Simulation simulation) {
        this.node = node;
        this.simulation = simulation;
        this.world = simulation.world;
    }

    boolean isOffline() {
        return offline;
    }

    /** As a replica does whose log is closed: answers to what it asked before say nothing to it. */
    boolean ignores(ReplicaEvent event) {
        return offline
                && (event instanceof ReplicaEvent.Assigned
                        || event instanceof ReplicaEvent.ReturnAnswered
                        || event instanceof ReplicaEvent.IsrRefused
                        || event instanceof ReplicaEvent.IsrUnanswered);
    }

    /** The process is another one. */
    void started() {
        offline = false;
        scrub();
    }

    /** Now and then it reads all it has. */
    private void scrub() {
        if (!simulation.kind.hasBitRot()) return;
        node.later(world.between(50, 600), () -> {
            if (node.holdsReplica() && node.log.hasRot()) found(world.chance(0.3));
            scrub();
        });
    }

    /** @param unusable whether nothing can be read or written any more because of it */
    void found(boolean unusable) {
        PartitionImage image = latest(null);
        if (image == null) return;
        if (unusable && !offline) {
            world.tell(() -> "the log of node " + node.id + " is so damaged that it is closed");
            offline = true;
            node.step(new ReplicaEvent.StoppedServing(new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, "damaged")));
        }
        long offset = unusable ? DamagedReplica.EVERYWHERE : node.log.firstRot();
        node.step(new ReplicaEvent.DamageFound(image, offset));
    }

    void report(int leaderEpoch) {
        world.tell(() -> "node " + node.id + " reports damage in epoch " + leaderEpoch);
        ReplicaReport report = new ReplicaReport(simulation.topicId(), 0, leaderEpoch, ReplicaNews.DAMAGED);
        int process = node.process();
        boolean[] answered = {false};
        simulation.ask(
                node.id,
                new ReportReplicas(node.id, node.epoch(), List.of(report), null),
                answer -> node.receive(process, () -> {
                    if (answered[0]) return;
                    answered[0] = true;
                    answered(((AlterPartitionsResult) answer).results().get(0).image());
                }));
        node.later(ANSWER_MILLIS_MAX, () -> {
            if (answered[0]) return;
            answered[0] = true;
            answered(null);
        });
    }

    private void answered(@Nullable PartitionImage decided) {
        PartitionImage latest = decided == null ? null : latest(decided);
        node.step(new ReplicaEvent.DamageAnswered(latest));
        if (latest == null || !node.core().damage().isDispensable()) return;
        simulation.truth.thrownAway(node);
        offline = false;
        node.copyAnew(latest);
    }

    /** Of what is known here. */
    private @Nullable PartitionImage latest(@Nullable PartitionImage other) {
        var image = node.known();
        PartitionImage known =
                image == null ? null : image.partition(SimulatedNode.PARTITION).orElse(null);
        if (known == null || other == null) return known == null ? other : known;
        return known.partitionEpoch() > other.partitionEpoch() ? known : other;
    }
}
