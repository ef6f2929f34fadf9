package akkord.actors.group.core.share;

import akkord.actors.group.core.consumer.MemberProfile;
import akkord.protocol.group.GroupRequest.ShareHeartbeat;
import akkord.protocol.group.TopicIdPartitions;
import java.util.List;

/**
 * The persistent state of a share group's member.
 *
 * @param epoch of the last target sent to it; {@link ShareHeartbeat#JOINS} before the first
 * @param previousEpoch which the member may still send if a response was lost
 * @param assigned the last assignment sent to it
 */
public record ShareMember(
        String id, MemberProfile profile, int epoch, int previousEpoch, List<TopicIdPartitions> assigned) {

    public ShareMember {
        assigned = List.copyOf(assigned);
    }

    /** A new member without partitions. */
    public static ShareMember fresh(String id, MemberProfile profile) {
        return new ShareMember(id, profile, ShareHeartbeat.JOINS, ShareHeartbeat.JOINS, List.of());
    }

    public ShareMember with(MemberProfile said) {
        return new ShareMember(id, said, epoch, previousEpoch, assigned);
    }

    /** The member after it was sent this target. */
    public ShareMember inEpoch(int newEpoch, List<TopicIdPartitions> newAssigned) {
        return newEpoch == epoch ? this : new ShareMember(id, profile, newEpoch, epoch, newAssigned);
    }
}
