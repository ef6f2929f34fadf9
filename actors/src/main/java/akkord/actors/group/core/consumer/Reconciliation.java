package akkord.actors.group.core.consumer;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.TopicIdPartitions;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Moves a member one step towards its target assignment. It first revokes the partitions that it loses, and advances to
 * the target's epoch only after it has reported that. It then gets the partitions that no other member may be reading.
 * A partition counts as owned until a later heartbeat confirms its revocation.
 */
public final class Reconciliation {

    private final ConsumerGroup group;

    public Reconciliation(ConsumerGroup group) {
        this.group = group;
    }

    /**
     * A member's report of its owned partitions.
     *
     * @param reads from this heartbeat or an earlier one; null before the first report
     * @param taken the partitions that it has reported at any time since they were assigned to it
     * @param upToDate whether it knows its current assignment and is not still applying an earlier one
     * @param mayStaySilent whether it may have applied its assignment but will not report until the assignment changes
     * @param allThereIs whether it owns nothing else, and takes nothing else before the next response
     */
    public record Report(
            @Nullable Set<TopicIdPartition> reads,
            Set<TopicIdPartition> taken,
            boolean upToDate,
            boolean mayStaySilent,
            boolean allThereIs) {

        /** The report of a joining member, in either protocol. */
        public static Report allThereIs(Set<TopicIdPartition> reads) {
            return new Report(reads, reads, true, false, true);
        }
    }

    /** The member after one step; unchanged if there is nothing to do. */
    public ConsumerMember next(ConsumerMember member, Report report) {
        ConsumerTarget target = group.target();
        if (!member.revoking().isEmpty() && !hasGivenUp(member, report))
            return report.mayStaySilent() ? givenBack(member) : member;
        List<TopicIdPartitions> wanted = target.of(member.id());
        boolean done = member.epoch() == target.epoch()
                && member.revoking().isEmpty()
                && member.assigned().equals(wanted);
        return done ? member : towards(target.epoch(), member, TopicIdPartitions.each(wanted), report);
    }

    /**
     * A partition is revoked if the member reported it as owned and no longer does. One that was assigned and revoked
     * before the member reported it may still be taken up for a while. That is ruled out only when the member is up to
     * date and owns exactly its assignment.
     */
    private static boolean hasGivenUp(ConsumerMember member, Report report) {
        Set<TopicIdPartition> reads = report.reads();
        if (reads == null) return false;
        Set<TopicIdPartition> revoking = TopicIdPartitions.each(member.revoking());
        if (report.allThereIs()) return Collections.disjoint(reads, revoking);
        if (report.taken().containsAll(revoking) && Collections.disjoint(reads, revoking)) return true;
        return report.upToDate() && TopicIdPartitions.of(reads).equals(member.assigned());
    }

    /**
     * Reassigns the partitions being revoked. Revoking them again changes the assignment, which makes the member
     * report, whether or not it took them.
     */
    private static ConsumerMember givenBack(ConsumerMember member) {
        return member.inEpoch(member.epoch(), TopicIdPartitions.of(TopicIdPartitions.each(member.held())), List.of());
    }

    private ConsumerMember towards(int epoch, ConsumerMember member, Set<TopicIdPartition> wanted, Report report) {
        SortedSet<TopicIdPartition> kept = TopicIdPartitions.each(member.assigned());
        Set<TopicIdPartition> lost = new HashSet<>(kept);
        lost.removeAll(wanted);
        kept.retainAll(wanted);
        Set<TopicIdPartition> reads = report.reads();
        if (report.allThereIs() && reads != null) lost.retainAll(reads);
        if (!lost.isEmpty())
            return member.inEpoch(member.epoch(), TopicIdPartitions.of(kept), TopicIdPartitions.of(lost));
        SortedSet<TopicIdPartition> has = new TreeSet<>(kept);
        for (TopicIdPartition each : wanted) if (group.freeFor(member.id(), each)) has.add(each);
        return member.inEpoch(epoch, TopicIdPartitions.of(has), List.of());
    }
}
