package akkord.actors.balance;

import akkord.protocol.balance.ReplicationQuota;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Plans the moves that a cluster needs regardless of load, the most urgent first. {@link LoadSearch} finds those that
 * only balance the load.
 */
final class Planner {
    private final Plan plan;
    private final Survey survey;
    private final List<Imbalance> imbalances;

    Planner(Plan plan) {
        this.plan = plan;
        this.survey = plan.survey;
        this.imbalances = plan.imbalances();
    }

    /** Cancels moves that cannot finish, then moves replicas off gone nodes, then off drained ones. */
    void evacuate() {
        List<PlannedPartition> lessUrgent = new ArrayList<>();
        for (PlannedPartition partition : plan.partitions) {
            if (partition.image.balancing() && callOff(partition)) continue;
            if (partition.replicas().stream().anyMatch(survey::isGone)) evacuate(partition);
            else if (partition.image.balancing()) noteWaiting(partition);
            else if (!Collections.disjoint(survey.drained(), partition.replicas())) lessUrgent.add(partition);
        }
        lessUrgent.forEach(this::evacuate);
    }

    /** Adds the replicas that queues and the cluster's own topics lack, where there are nodes for them. */
    void addReplicas() {
        for (PlannedPartition partition : plan.partitions) {
            List<Integer> present = partition.replicas();
            if (present.size() >= partition.replicasWanted
                    || !partition.isMovable()
                    || !plan.receivers.containsAll(present)) continue;
            List<Integer> target = new ArrayList<>(present);
            while (target.size() < partition.replicasWanted) {
                Optional<Integer> next = successor(partition, target, PartitionImage.NO_LEADER);
                if (next.isEmpty()) break;
                target.add(next.get());
            }
            if (target.size() > present.size())
                plan.add(new Move(
                        partition,
                        present,
                        List.copyOf(target),
                        false,
                        "it should have " + partition.replicasWanted + " replicas"));
        }
    }

    /** Spreads replicas over racks, then the load over nodes. Each stage runs only if no earlier move has to wait. */
    void evenOut() {
        List<PlannedPartition> movable = plan.partitions.stream()
                .filter(partition -> partition.isMovable() && plan.receivers.containsAll(partition.replicas()))
                .toList();
        if (plan.isComplete()) movable.forEach(this::spreadOverRacks);
        if (plan.isComplete()) new LoadSearch(plan, movable).run();
        if (plan.isComplete() && survey.settings().leadersReturn()) movable.forEach(this::returnLeader);
    }

    private boolean callOff(PlannedPartition partition) {
        PartitionImage image = partition.image;
        for (int node : image.copyingReplicas()) {
            String why = whyLeave(node);
            if (why == null && plan.wouldBeFull(node)) why = "node " + node + " has no room for its copy any more";
            if (why == null && survey.history().isStalled(partition.id, node))
                why = "the copy on node " + node + " has stalled";
            if (why == null || image.reliesOn(node)) continue;
            List<Integer> back = image.removingReplicas().isEmpty()
                    ? image.targetReplicas().stream()
                            .filter(other -> other != node)
                            .toList()
                    : PlannedPartition.exchange(
                            image.targetReplicas(),
                            node,
                            image.removingReplicas().get(0));
            return plan.add(new Move(partition, image.targetReplicas(), back, false, "called off, " + why));
        }
        return false;
    }

    private void noteWaiting(PlannedPartition partition) {
        for (int node : partition.image.copyingReplicas()) {
            MetadataImage image = survey.image();
            noteThrottle(partition, node, ReplicationQuota.ofLeader(image, partition.image.leader(), Long.MAX_VALUE));
            noteThrottle(partition, node, ReplicationQuota.ofFollower(image, node, Long.MAX_VALUE));
        }
        if (!partition.image.copyingReplicas().isEmpty()) return;
        for (int node : partition.replicas())
            if (!partition.image.inSyncReplicas().contains(node))
                plan.obstruct(partition, "cannot give up a replica before node " + node + " is in sync");
    }

    /**
     * Reports a throttle too low for the copy to finish. Kafka's reassignment tool leaves its throttles set unless it
     * is run again, and a node's copies share the rate.
     */
    private void noteThrottle(PlannedPartition partition, int copy, ReplicationQuota quota) {
        double written = partition.load.written() * survey.settings().movesPerNode();
        if (quota.throttles(partition.name, copy) && quota.bytesPerSecond() <= written)
            plan.obstruct(
                    partition,
                    "may never be copied under a " + quota.rateKey() + " of " + quota.bytesPerSecond()
                            + "; raise it, or remove it with `kafka-reassign-partitions --verify`");
    }

    private @Nullable String whyLeave(int node) {
        if (survey.isGone(node)) return "node " + node + " is gone";
        return survey.drained().contains(node) ? "node " + node + " is drained" : null;
    }

    /** Replaces all replicas that must leave in one move, which ends only when every remaining replica is in sync. */
    private void evacuate(PlannedPartition partition) {
        List<Integer> target = partition.replicas();
        List<String> reasons = new ArrayList<>();
        for (int node : target.stream()
                .sorted(Comparator.comparing(one -> !survey.isGone(one)))
                .toList()) {
            String why = whyLeave(node);
            if (why == null
                    || (partition.image.balancing()
                            && partition.image.addingReplicas().contains(node))) continue;
            Optional<Integer> successor = successor(partition, target, node);
            String obstacle = obstacle(partition, successor);
            if (obstacle != null) {
                plan.obstruct(partition, "cannot leave node " + node + ": " + obstacle);
                continue;
            }
            target = PlannedPartition.exchange(target, node, successor.orElseThrow());
            reasons.add(why);
        }
        if (!reasons.isEmpty())
            plan.add(new Move(partition, partition.replicas(), target, false, String.join(", ", reasons)));
    }

    private static @Nullable String obstacle(PlannedPartition partition, Optional<Integer> successor) {
        if (partition.isMovedByOperator()) return "an operator's reassignment is under way; let it end, or cancel it";
        if (!partition.image.hasLeader()) return "there is no leader to copy from; start a node that has the records";
        return successor.isEmpty()
                ? "no other node that is up can take a replica; add one, or make room on its disks"
                : null;
    }

    /**
     * Chooses the replacement node: first one that still has the records, then by fewest replicas of the partition on
     * its rack, then by least added load.
     *
     * @param leaving no replica if one is to be added
     */
    private Optional<Integer> successor(PlannedPartition partition, List<Integer> replicas, int leaving) {
        List<Integer> holders = partition.image.removingReplicas();
        int position = replicas.contains(leaving) ? replicas.indexOf(leaving) : replicas.size();
        return plan.receivers.stream()
                .filter(node -> !replicas.contains(node) && (holders.contains(node) || plan.hasRoom(node, partition)))
                .min(Comparator.comparing((Integer node) -> !holders.contains(node))
                        .thenComparingInt(node -> survey.onRackOf(node, replicas, leaving))
                        .thenComparingDouble(node -> burden(node, partition, position)));
    }

    private double burden(int node, PlannedPartition partition, int position) {
        double burden = 0;
        for (Imbalance imbalance : imbalances) {
            Resource resource = imbalance.resource();
            burden += plan.spread.of(node, resource)
                    * resource.of(partition.load, position)
                    / (imbalance.scale() * imbalance.scale());
        }
        return burden;
    }

    private void spreadOverRacks(PlannedPartition partition) {
        for (int position = partition.replicas().size() - 1; position > 0; position--) {
            List<Integer> replicas = partition.replicas();
            int node = replicas.get(position);
            int neighbours = survey.onRackOf(node, replicas, node);
            if (neighbours == 0) continue;
            String why = (neighbours + 1) + " replicas are on rack " + survey.rack(node);
            successor(partition, replicas, node)
                    .filter(other -> survey.onRackOf(other, replicas, node) < neighbours)
                    .ifPresent(other -> plan.add(new Move(
                            partition, replicas, PlannedPartition.exchange(replicas, node, other), false, why)));
        }
    }

    /** Returns leadership to the preferred replica, because plans assume that it leads. */
    private void returnLeader(PlannedPartition partition) {
        List<Integer> replicas = partition.replicas();
        int leader = partition.image.leader();
        if (leader == replicas.get(0) || !replicas.equals(partition.image.replicas())) return;
        if (survey.history().hasLostLead(partition.id, leader)) return;
        List<Integer> now = PlannedPartition.exchange(replicas, replicas.get(0), leader);
        plan.add(new Move(partition, now, replicas, true, "node " + replicas.get(0) + " is the preferred leader"));
    }
}
