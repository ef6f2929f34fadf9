package akkord.actors.group.core.share;

import akkord.actors.group.core.consumer.ConsumerTarget;
import akkord.protocol.group.TopicIdPartitions;
import java.util.List;
import java.util.Objects;

/**
 * The persistent state of a share group: its members and the partitions with state.
 *
 * @param keptVersion the version of a metadata image that contained all kept partitions
 * @param later the kept partitions that were added after the group first knew their topic; null in snapshots of older
 *     versions
 */
public record ShareSnapshot(
        List<ShareMember> members,
        ConsumerTarget target,
        List<TopicIdPartitions> kept,
        long keptVersion,
        List<TopicIdPartitions> later) {

    public ShareSnapshot {
        later = Objects.requireNonNullElse(later, List.of());
    }
}
