package akkord.actors.controller;

import static akkord.actors.controller.ReplicaRules.without;

import akkord.protocol.metadata.PartitionImage;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;
import java.util.stream.Stream;

/**
 * Builds one decision on one partition: describe the change, then call {@link #result}. That completes a reassignment
 * whose new replicas are in sync, updates the eligible leader replicas, and elects a leader if needed, in this order of
 * preference:
 * <ol>
 * <li>the current leader, if it is in sync and up
 * <li>the first in-sync replica that is up, in the order of the replicas
 * <li>the current leader, if it is in sync and shutting down
 * <li>an eligible leader replica that is up
 * <li>the last known leader, if no replica is in sync or eligible: it lacks the fewest records
 * <li>any replica that is up, if unclean elections are allowed; one that is still being added comes last
 * </ol>
 */
final class PartitionChange {

    private final PartitionImage before;
    private final ElectionContext context;
    private List<Integer> replicas;
    private List<Integer> inSync;
    private List<Integer> eligible;
    private List<Integer> lastKnown;
    private List<Integer> adding;
    private List<Integer> removing;
    private int notAgain = PartitionImage.NO_LEADER;
    private int lossy = PartitionImage.NO_LEADER;
    private int unable = PartitionImage.NO_LEADER;
    private boolean pinned;
    private boolean balancing;
    private boolean renewed;
    private int epochUsed;
    private boolean preferred;
    private boolean uncleanAsked;
    private boolean asked;
    private int leaderCommitsBy = Integer.MAX_VALUE;

    /**
     * The inputs of a decision besides the partition itself.
     *
     * @param live nodes that are up
     * @param leaving nodes that are shutting down but still serve
     * @param minInSync for a list of replicas and the replication factor, the number in sync below which no leader commits
     * @param uncleanElection the topic's {@code unclean.leader.election.enable}
     */
    record ElectionContext(
            Set<Integer> live,
            Set<Integer> leaving,
            ToIntBiFunction<List<Integer>, Integer> minInSync,
            boolean uncleanElection,
            ReplicaRules rules) {

        int minInSync(List<Integer> replicas, List<Integer> adding) {
            return minInSync.applyAsInt(replicas, replicas.size() - adding.size());
        }
    }

    PartitionChange(PartitionImage before, ElectionContext context) {
        this.before = before;
        this.context = context;
        this.replicas = before.replicas();
        this.inSync = before.inSyncReplicas();
        this.eligible = before.eligibleLeaderReplicas();
        this.lastKnown = amongReplicas(before.lastKnownLeaders());
        this.adding = before.addingReplicas();
        this.removing = before.removingReplicas();
        this.epochUsed = before.leaderEpoch();
        this.pinned = before.pinned();
        this.balancing = before.balancing();
    }

    /**
     * Applies a leader's proposal. Bumps the partition epoch even if nothing changes, which invalidates earlier
     * proposals.
     *
     * @param minInSync the {@code min.insync.replicas} in effect on the leader
     */
    PartitionChange inSync(List<Integer> nodes, int minInSync) {
        inSync = nodes;
        leaderCommitsBy = minInSync;
        asked = true;
        return this;
    }

    /**
     * Removes the node from the in-sync replicas, unless it is the last: then only it is known to have every committed
     * record.
     */
    PartitionChange lost(int node) {
        List<Integer> rest = without(inSync, List.of(node));
        if (!rest.isEmpty()) inSync = rest;
        return this;
    }

    /**
     * The node or its log has restarted with all records. Other replicas are preferred as leader, and it leads only in
     * a new epoch. It stays in sync, because replicas that are recorded as up may be down, as when all nodes were
     * killed at once, and may never return.
     */
    PartitionChange restarted(int node) {
        if (!context.rules().mayLeadOn(node)) notAgain = node;
        return this;
    }

    /** The replica has lost records, so the leader's record of its progress is outdated. Starts a new leader epoch. */
    PartitionChange reopenedWithLosses(int node) {
        renewed = true;
        return restartedWithLosses(node);
    }

    /**
     * The node is up but its replica is offline. Another replica with all committed records takes over, if there is
     * one.
     */
    PartitionChange offline(int node) {
        return othersAreInSync(node) || othersAreEligible(node) ? unusable(node) : this;
    }

    /**
     * The replica's disk is full. If no other replica is in sync it stays, to serve reads and to return the error to
     * producers.
     */
    PartitionChange cannotWrite(int node) {
        return othersAreInSync(node) ? unusable(node) : this;
    }

    /**
     * The replica's log is damaged and is to be discarded. Removes it from the in-sync and eligible replicas and starts
     * a new leader epoch. Changes nothing if no other replica has all records. If another replica is out of sync and
     * producers would have to wait for the copy, it only loses leadership, since that replica may need records that
     * cannot be read here.
     */
    PartitionChange damaged(int node) {
        if (!othersAreInSync(node) && !othersAreEligible(node)) return this;
        if (isNeeded(node)) {
            unable = node;
            return this;
        }
        lossy = node;
        renewed = !context.rules().mayKeepEpochOfDamaged();
        return unusable(node);
    }

    private boolean isNeeded(int node) {
        int needed = before.leastInSync(context.minInSync(replicas, adding));
        return inSync.contains(node) && inSync.size() == needed && inSync.size() < replicas.size();
    }

    private PartitionChange unusable(int node) {
        unable = node;
        return lost(node);
    }

    private boolean othersAreEligible(int node) {
        return eligible.stream().anyMatch(other -> other != node && isLive(other));
    }

    private boolean othersAreInSync(int node) {
        return inSync.stream().anyMatch(other -> other != node && isLive(other));
    }

    /** Like {@link #restarted} for a node that may have lost records. It is no longer in sync or eligible. */
    PartitionChange restartedWithLosses(int node) {
        boolean wasLast = inSync.equals(List.of(node));
        inSync = context.rules().afterLossyRestart(inSync, node);
        eligible = context.rules().afterLossyRestart(eligible, node);
        if (wasLast && inSync.isEmpty()) lastKnown = List.of(node);
        lossy = node;
        return restarted(node);
    }

    /** The node has a new data folder, so any replica with a copy is preferred to it. */
    PartitionChange restartedWithNothing(int node) {
        restartedWithLosses(node);
        if (!lastKnown.contains(node)) return this;
        lastKnown = without(lastKnown, List.of(node));
        if (lastKnown.isEmpty()) lastKnown = othersByCompleteness(node);
        return this;
    }

    /** The other replicas, most complete first; the node itself if there are none. */
    private List<Integer> othersByCompleteness(int node) {
        List<Integer> others = Stream.of(eligible, without(replicas, adding), adding)
                .flatMap(List::stream)
                .distinct()
                .filter(other -> other != node)
                .toList();
        return others.isEmpty() ? List.of(node) : others;
    }

    PartitionChange replicas(List<Integer> all, List<Integer> added, List<Integer> removed) {
        replicas = all;
        adding = added;
        removing = removed;
        inSync = amongReplicas(inSync);
        eligible = amongReplicas(eligible);
        lastKnown = amongReplicas(lastKnown);
        return this;
    }

    /** An operator's reassignment. Replaces any running reassignment, and pins the partition. */
    PartitionChange reassign(List<Integer> target) {
        pinned = true;
        balancing = false;
        return towards(target);
    }

    /** A move of the balancer. The first node of {@code target} leads as soon as nothing is left to copy. */
    PartitionChange balance(List<Integer> target) {
        towards(target);
        balancing = !adding.isEmpty();
        preferred = !balancing;
        return this;
    }

    private PartitionChange towards(List<Integer> target) {
        List<Integer> original = without(replicas, adding);
        List<Integer> removed = without(original, target);
        return replicas(Stream.concat(target.stream(), removed.stream()).toList(), without(target, original), removed);
    }

    PartitionChange inNewEpoch() {
        renewed = true;
        return this;
    }

    /** Begins a leader epoch above {@code epoch}, which is later than the current one. */
    PartitionChange inEpochAbove(int epoch) {
        epochUsed = epoch;
        return inNewEpoch();
    }

    PartitionChange unpin() {
        pinned = false;
        return this;
    }

    private List<Integer> amongReplicas(List<Integer> nodes) {
        return nodes.stream().filter(replicas::contains).toList();
    }

    PartitionChange clearEligible() {
        eligible = List.of();
        return this;
    }

    PartitionChange electPreferred() {
        preferred = true;
        return this;
    }

    PartitionChange electUnclean() {
        uncleanAsked = true;
        return this;
    }

    /** Returns {@link #before} itself if nothing changes. */
    PartitionImage result() {
        completeReassignment();
        // Without a leader nothing is committed, however many replicas are in sync.
        keepEligible(eligible, Integer.MAX_VALUE);
        int leader = elect();
        // The election may have brought in sync the last replica that a move waited for.
        if (completeReassignment()) leader = elect();
        boolean newEpoch = leader != before.leader()
                || (leader == notAgain && leader != PartitionImage.NO_LEADER)
                || renewed
                || !context.rules().mayKeepEpoch(before.replicas(), replicas);
        PartitionImage same = image(leader, before.leaderEpoch(), before.partitionEpoch());
        if (!newEpoch && !asked && same.equals(before)) return before;
        return image(leader, epochUsed + (newEpoch ? 1 : 0), before.partitionEpoch() + 1);
    }

    private PartitionImage image(int leader, int leaderEpoch, int partitionEpoch) {
        return new PartitionImage(
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                inSync,
                eligible,
                lastKnown,
                adding,
                removing,
                pinned,
                balancing);
    }

    /** Completes a reassignment, unless that would leave fewer in-sync replicas than the topic requires. */
    private boolean completeReassignment() {
        if (adding.isEmpty() && removing.isEmpty()) return false;
        List<Integer> staying = without(inSync, removing);
        List<Integer> target = without(replicas, removing);
        boolean enough = staying.size() >= Math.min(context.minInSync(target, List.of()), target.size());
        if (!enough || staying.isEmpty() || !staying.containsAll(adding)) return false;
        if (balancing && !context.rules().mayEndMove(target, inSync)) return false;
        preferred |= balancing;
        balancing = false;
        replicas = target;
        eligible = without(eligible, removing);
        inSync = staying;
        adding = List.of();
        removing = List.of();
        return true;
    }

    private void keepEligible(List<Integer> candidates, int enough) {
        eligible = context.rules().eligible(before, candidates, inSync, enough).stream()
                .filter(node -> replicas.contains(node) && node != lossy)
                .toList();
    }

    private int elect() {
        int leader = electInSync();
        if (leader != PartitionImage.NO_LEADER) return settled(leader);
        leader = first(node -> eligible.contains(node) && isLive(node));
        if (leader != PartitionImage.NO_LEADER) return alone(leader);
        boolean nobody = inSync.isEmpty() && eligible.isEmpty();
        if (nobody) leader = lastKnown.stream().filter(this::isLive).findFirst().orElse(PartitionImage.NO_LEADER);
        if (leader == PartitionImage.NO_LEADER && (uncleanAsked || context.uncleanElection())) leader = electAnyLive();
        return leader == PartitionImage.NO_LEADER ? leader : uncleanly(leader);
    }

    /**
     * Prefers replicas that are not being added. An incomplete copy that leads ends its move, which deletes the
     * complete replica, so in a move of the balancer it is elected only on an operator's request.
     */
    private int electAnyLive() {
        int former = first(node -> isLive(node) && !adding.contains(node));
        return former != PartitionImage.NO_LEADER || (balancing && !uncleanAsked) ? former : first(this::isLive);
    }

    private int electInSync() {
        int present = before.leader();
        if (preferred && isReady(replicas.get(0))) return replicas.get(0);
        if (isReady(present) && present != notAgain) return present;
        int other = first(node -> isReady(node) && node != notAgain);
        if (other != PartitionImage.NO_LEADER) return other;
        boolean serves = isLive(present) || context.leaving().contains(present) && present != unable;
        boolean stays = inSync.contains(present) && serves;
        return stays ? present : first(this::isReady);
    }

    private boolean isReady(int node) {
        return inSync.contains(node) && isLive(node);
    }

    private boolean isLive(int node) {
        return context.live().contains(node) && node != unable;
    }

    /** Updates the eligible replicas for a leader that may now commit, if enough replicas are in sync. */
    private int settled(int leader) {
        int needed = context.rules().enoughInSync(context.minInSync(replicas, adding), leaderCommitsBy);
        keepEligible(eligible, image(leader, 0, 0).leastInSync(needed));
        lastKnown = List.of();
        return leader;
    }

    /**
     * Elects an eligible replica. The former in-sync replicas, all down, have every committed record and become
     * eligible.
     */
    private int alone(int leader) {
        eligible = Stream.concat(eligible.stream(), inSync.stream()).distinct().toList();
        inSync = List.of(leader);
        return settled(leader);
    }

    /** After an unclean election, no other replica is known to have the leader's records. */
    private int uncleanly(int leader) {
        inSync = List.of(leader);
        eligible = List.of();
        lastKnown = List.of();
        return leader;
    }

    private int first(Predicate<Integer> wanted) {
        return replicas.stream().filter(wanted).findFirst().orElse(PartitionImage.NO_LEADER);
    }
}
