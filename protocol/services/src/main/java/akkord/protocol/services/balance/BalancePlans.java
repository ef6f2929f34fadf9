package akkord.protocol.services.balance;

import akkord.protocol.balance.BalanceStatus;
import akkord.protocol.balance.BalanceStatus.NodeLoad;
import akkord.protocol.balance.BalanceStatus.NodeSpread;
import akkord.protocol.balance.BalanceStatus.PlannedMove;
import akkord.protocol.grpc.v1.BalanceLoad;
import akkord.protocol.grpc.v1.BalanceMove;
import akkord.protocol.grpc.v1.BalanceNode;
import akkord.protocol.grpc.v1.BalancePlan;

/** The balancer's answer in the messages of balance.proto. */
final class BalancePlans {
    private BalancePlans() {}

    static BalancePlan of(BalanceStatus status) {
        return BalancePlan.newBuilder()
                .setPaused(status.paused())
                .setWaitsFor(status.waitsFor())
                .addAllNodes(status.nodes().stream().map(BalancePlans::node).toList())
                .addAllMoves(status.moves().stream().map(BalancePlans::move).toList())
                .setMoveCount(status.moveCount())
                .setComplete(status.complete())
                .setBytes(status.bytes())
                .setDurationMillis(status.millis())
                .setPinnedPartitions(status.pinnedPartitions())
                .addAllObstacles(status.obstacles())
                .build();
    }

    private static BalanceNode node(NodeSpread node) {
        return BalanceNode.newBuilder()
                .setId(node.id())
                .setRack(node.rack())
                .setState(node.state())
                .setNow(load(node.now()))
                .setPlanned(load(node.planned()))
                .build();
    }

    private static BalanceLoad load(NodeLoad load) {
        return BalanceLoad.newBuilder()
                .setLeaders(load.leaders())
                .setReplicas(load.replicas())
                .setBytes(load.bytes())
                .setBytesPerSecond(load.traffic())
                .build();
    }

    private static BalanceMove move(PlannedMove move) {
        return BalanceMove.newBuilder()
                .setTopic(move.partition().topic())
                .setPartition(move.partition().partition())
                .addAllReplicas(move.from())
                .addAllTarget(move.to())
                .setBytes(move.bytes())
                .setUnderWay(move.underWay())
                .setReason(move.reason())
                .build();
    }
}
