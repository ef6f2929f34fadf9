package akkord.actors.controller;

import akka.pattern.StatusReply;
import akkord.actors.controller.ControllerEvent.NodeRegistered;
import akkord.protocol.controller.ControllerCommand.RegisterNode;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.Incarnation;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Registers a node that is new, has restarted, or has changed its endpoints. */
final class RegisterNodeHandler implements CommandHandler<RegisterNode, StatusReply<String>> {

    private final ControllerRules rules;
    private final ReplicaRules replicaRules;

    RegisterNodeHandler(ControllerRules rules, ReplicaRules replicaRules) {
        this.rules = rules;
        this.replicaRules = replicaRules;
    }

    @Override
    public Decision<StatusReply<String>> decide(ControllerState state, RegisterNode command) {
        Optional<Refusal> refusal = otherCluster(state, command)
                .or(() -> tooOld(state, command.node()))
                .or(() -> late(state, command.node()))
                .or(() -> sameIdElsewhere(state, command.node()));
        if (refusal.isPresent())
            return Decision.nothing(StatusReply.error(refusal.get().toString()));
        NodeImage before = state.nodes().get(command.node().id());
        boolean sameProcess = isProcess(before, command.node().incarnation());
        long epoch = before != null && sameProcess ? before.epoch() : state.version() + 1;
        NodeImage node = command.node()
                .withStatus(NodeStatus.UP)
                .withEpoch(epoch)
                .withFeatureLevels(state.featureLevel(), command.node().featureLevelMax());
        boolean changes = !node.equals(before);
        return new Decision<>(
                changes ? new NodeRegistered(node, partitionChanges(state, node)) : null,
                StatusReply.success(state.clusterId()));
    }

    private List<PartitionChanges> partitionChanges(ControllerState state, NodeImage node) {
        Leadership leadership = Leadership.now(state.withNode(node, List.of()), rules, replicaRules);
        NodeImage before = state.nodes().get(node.id());
        if (isProcess(before, node.incarnation())) return leadership.afterReturn();
        return leadership.afterRestart(node.id(), KeptRecords.of(before, node));
    }

    private static boolean isProcess(@Nullable NodeImage node, String incarnation) {
        return node != null && node.incarnation().equals(incarnation);
    }

    private static Optional<Refusal> otherCluster(ControllerState state, RegisterNode command) {
        String expected = command.expectedClusterId();
        if (expected == null || expected.isEmpty() || expected.equals(state.clusterId())) return Optional.empty();
        return Optional.of(new Refusal(
                ErrorCode.INCONSISTENT_CLUSTER_ID,
                "node " + command.node().id() + " has data of cluster " + expected + ", but this is cluster "
                        + state.clusterId() + ": give it an empty data folder or the right nodes to join"));
    }

    private static Optional<Refusal> tooOld(ControllerState state, NodeImage node) {
        if (node.featureLevelMax() >= state.featureLevel()) return Optional.empty();
        return Optional.of(new Refusal(
                ErrorCode.UNSUPPORTED_VERSION,
                FeatureLevel.tooOld(node.id(), node.featureLevelMax(), state.featureLevel())));
    }

    /**
     * Refuses the late registration of a dead process. It would replace its successor, whose records would then count
     * as lost.
     */
    private static Optional<Refusal> late(ControllerState state, NodeImage node) {
        NodeImage before = state.nodes().get(node.id());
        if (before == null || !Incarnation.isBefore(node.incarnation(), before.incarnation())) return Optional.empty();
        return Optional.of(new Refusal(
                ErrorCode.DUPLICATE_BROKER_REGISTRATION,
                "a later process of node " + node.id() + " has registered on the same data folder"));
    }

    /**
     * Refuses a second running process with the same node id. The former process is known to be gone if the new one has
     * its address, or if the id is that of the controller's own node.
     */
    private Optional<Refusal> sameIdElsewhere(ControllerState state, NodeImage node) {
        NodeImage before = state.nodes().get(node.id());
        if (before == null || node.id() == rules.controllerNode()) return Optional.empty();
        boolean mayStillRun = before.status() == NodeStatus.UP
                && !before.incarnation().equals(node.incarnation())
                && !(before.host().equals(node.host()) && before.clusterPort() == node.clusterPort());
        if (!mayStillRun) return Optional.empty();
        return Optional.of(new Refusal(
                ErrorCode.DUPLICATE_BROKER_REGISTRATION,
                "node id " + node.id() + " is in use by the node at " + before.host() + ":" + before.clusterPort()
                        + ": give this node another id, or stop that one"));
    }
}
