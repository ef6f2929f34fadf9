package akkord.protocol.services.consume;

import akkord.protocol.group.GroupAccess;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.share.ShareAccess;
import java.util.function.Predicate;

/**
 * The dependencies of member actors.
 *
 * @param starts the start positions of share groups
 * @param uncommitted whether a share group also gets the records of open and aborted transactions
 * @param fetch reads from the partition's leader on any node
 */
public record ConsumeContext(
        GroupAccess groups,
        ShareAccess shares,
        GroupStarts starts,
        Predicate<String> uncommitted,
        MetadataCache metadata,
        Fetch fetch,
        ConsumeSettings settings) {}
