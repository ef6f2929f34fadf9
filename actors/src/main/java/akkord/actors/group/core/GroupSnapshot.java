package akkord.actors.group.core;

import akkord.actors.group.core.GroupEvent.StoredMember;
import akkord.actors.group.core.consumer.ConsumerSnapshot;
import akkord.actors.group.core.share.ShareSnapshot;
import akkord.actors.group.core.streams.StreamsSnapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a group.
 *
 * @param assigned whether the generation's leader has sent the assignment
 * @param rejoining whether all members must rejoin because the group was downgraded from the consumer protocol
 * @param consumers null unless the group uses the consumer protocol
 * @param shares null unless it is a share group
 * @param pending the offsets of open transactions; null if there are none
 * @param streams null unless it is a streams group
 * @param emptySinceMillis when the last member left; -1 if the group has members or never had any
 */
public record GroupSnapshot(
        int generation,
        String protocolType,
        @Nullable String protocol,
        @Nullable String leader,
        boolean assigned,
        long emptySinceMillis,
        List<StoredMember> members,
        List<CommittedOffset> offsets,
        @Nullable ConsumerSnapshot consumers,
        @Nullable ShareSnapshot shares,
        boolean rejoining,
        @Nullable List<PendingOffset> pending,
        @Nullable StreamsSnapshot streams)
        implements GroupPersisted {}
