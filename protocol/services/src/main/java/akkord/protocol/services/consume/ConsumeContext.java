package akkord.protocol.services.consume;

import akkord.protocol.group.GroupAccess;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.share.ShareAccess;
import java.util.function.Predicate;

/**
 * What members are given.
 *
 * @param starts of share groups
 * @param uncommitted whether a share group gets what was written in transactions that are open or were aborted
 * @param fetch reads wherever a partition is led
 */
public record ConsumeContext(
        GroupAccess groups,
        ShareAccess shares,
        GroupStarts starts,
        Predicate<String> uncommitted,
        MetadataCache metadata,
        Fetch fetch,
        ConsumeSettings settings) {}
