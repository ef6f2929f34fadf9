package akkord.actors.group.core.consumer;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.GroupRequest.ConsumerHeartbeat;
import akkord.protocol.group.TopicIdPartitions;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a member of a consumer-protocol group.
 *
 * @param epoch the member epoch; {@link ConsumerHeartbeat#JOINS} before its first assignment, {@link
 *     ConsumerHeartbeat#LEAVES_FOR_NOW} while a static member is away
 * @param previousEpoch which the member may still send if a response was lost
 * @param assigned the partitions that it may read
 * @param revoking the partitions that it must revoke and may still be reading
 * @param gained the part of {@code assigned} that it did not have in the previous epoch
 * @param classic null unless it uses the classic protocol, in which its epoch is its generation
 */
public record ConsumerMember(
        String id,
        @Nullable String instanceId,
        MemberProfile profile,
        int epoch,
        int previousEpoch,
        List<TopicIdPartitions> assigned,
        List<TopicIdPartitions> revoking,
        List<TopicIdPartitions> gained,
        @Nullable ClassicPart classic) {

    public ConsumerMember {
        assigned = List.copyOf(assigned);
        revoking = List.copyOf(revoking);
        gained = List.copyOf(gained);
    }

    /** A new member without partitions. */
    public static ConsumerMember fresh(String id, @Nullable String instanceId, MemberProfile profile) {
        return new ConsumerMember(
                id,
                instanceId,
                profile,
                ConsumerHeartbeat.JOINS,
                ConsumerHeartbeat.JOINS,
                List.of(),
                List.of(),
                List.of(),
                null);
    }

    /**
     * A member of a classic group that is upgraded to the consumer protocol.
     *
     * @param gives the partitions that it must revoke
     */
    public static ConsumerMember ofClassic(
            String id,
            @Nullable String instanceId,
            MemberProfile profile,
            ClassicPart classic,
            int generation,
            List<TopicIdPartitions> assigned,
            List<TopicIdPartitions> gives) {
        return new ConsumerMember(id, instanceId, profile, generation, generation, assigned, gives, List.of(), classic);
    }

    /** The same member using the classic protocol, or the consumer protocol if {@code part} is null. */
    public ConsumerMember withClassic(@Nullable ClassicPart part) {
        return new ConsumerMember(id, instanceId, profile, epoch, previousEpoch, assigned, revoking, gained, part);
    }

    public ConsumerMember with(MemberProfile said) {
        return new ConsumerMember(id, instanceId, said, epoch, previousEpoch, assigned, revoking, gained, classic);
    }

    /** A new consumer-protocol process of this static member, with the same assignment. */
    public ConsumerMember replacedBy(String newId) {
        return new ConsumerMember(
                newId,
                instanceId,
                profile,
                ConsumerHeartbeat.JOINS,
                ConsumerHeartbeat.JOINS,
                assigned,
                List.of(),
                assigned,
                null);
    }

    /** A static member that has left temporarily. Its partitions stay reserved for it. */
    public ConsumerMember awayForNow() {
        return new ConsumerMember(
                id, instanceId, profile, ConsumerHeartbeat.LEAVES_FOR_NOW, epoch, assigned, List.of(), assigned, null);
    }

    ConsumerMember inEpoch(int newEpoch, List<TopicIdPartitions> newAssigned, List<TopicIdPartitions> newRevoking) {
        boolean same = newEpoch == epoch;
        SortedSet<TopicIdPartition> had = TopicIdPartitions.each(assigned);
        if (same) had.removeAll(TopicIdPartitions.each(gained));
        SortedSet<TopicIdPartition> won = TopicIdPartitions.each(newAssigned);
        won.removeAll(had);
        return new ConsumerMember(
                id,
                instanceId,
                profile,
                newEpoch,
                same ? previousEpoch : epoch,
                newAssigned,
                newRevoking,
                TopicIdPartitions.of(won),
                classic);
    }

    /**
     * Whether a commit in this epoch is valid. The epoch may advance while a commit is in flight, so the previous one
     * is accepted for partitions that the member has owned throughout.
     */
    public boolean commits(int inEpoch, TopicIdPartition partition) {
        if (inEpoch == epoch) return true;
        return inEpoch > ConsumerHeartbeat.JOINS
                && inEpoch == previousEpoch
                && TopicIdPartitions.each(assigned).contains(partition)
                && !TopicIdPartitions.each(gained).contains(partition);
    }

    public boolean away() {
        return epoch == ConsumerHeartbeat.LEAVES_FOR_NOW;
    }

    /** The assigned partitions and those being revoked. */
    public List<TopicIdPartitions> held() {
        if (revoking.isEmpty()) return assigned;
        List<TopicIdPartitions> all = new ArrayList<>(assigned);
        all.addAll(revoking);
        return all;
    }
}
