package akkord.protocol.door.kafka.group;

import static akkord.protocol.door.kafka.connection.RequestRow.Where.EVENT_LOOP;

import akkord.protocol.door.kafka.connection.RequestRow;
import akkord.protocol.share.ShareOffsets;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** The rows of the request table for consumer groups. */
public final class GroupRequests {

    private GroupRequests() {}

    /** @param shareOffsets the share-partition state, which is deleted with its group */
    public static List<RequestRow> rows(GroupContext context, ShareOffsets shareOffsets) {
        return List.of(
                new RequestRow(
                        ApiKeys.FIND_COORDINATOR,
                        0,
                        6,
                        EVENT_LOOP,
                        new FindCoordinatorHandler(new Coordinators(context))),
                new RequestRow(ApiKeys.JOIN_GROUP, 0, 9, EVENT_LOOP, new JoinGroupHandler(context)),
                new RequestRow(ApiKeys.SYNC_GROUP, 0, 5, EVENT_LOOP, new SyncGroupHandler(context)),
                new RequestRow(ApiKeys.HEARTBEAT, 0, 4, EVENT_LOOP, new HeartbeatHandler(context)),
                new RequestRow(ApiKeys.LEAVE_GROUP, 0, 5, EVENT_LOOP, new LeaveGroupHandler(context)),
                new RequestRow(ApiKeys.OFFSET_COMMIT, 2, 10, EVENT_LOOP, new OffsetCommitHandler(context)),
                new RequestRow(ApiKeys.TXN_OFFSET_COMMIT, 0, 6, EVENT_LOOP, new TxnOffsetCommitHandler(context)),
                new RequestRow(ApiKeys.OFFSET_FETCH, 1, 10, EVENT_LOOP, new OffsetFetchHandler(context)),
                new RequestRow(ApiKeys.OFFSET_DELETE, 0, 0, EVENT_LOOP, new OffsetDeleteHandler(context)),
                new RequestRow(ApiKeys.DESCRIBE_GROUPS, 0, 6, EVENT_LOOP, new DescribeGroupsHandler(context)),
                new RequestRow(ApiKeys.LIST_GROUPS, 0, 5, EVENT_LOOP, new ListGroupsHandler(context)),
                new RequestRow(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT, 0, 1, EVENT_LOOP, new ConsumerGroupHeartbeatHandler(context)),
                new RequestRow(
                        ApiKeys.CONSUMER_GROUP_DESCRIBE, 0, 1, EVENT_LOOP, new ConsumerGroupDescribeHandler(context)),
                new RequestRow(
                        ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, 1, EVENT_LOOP, new StreamsGroupHeartbeatHandler(context)),
                new RequestRow(
                        ApiKeys.STREAMS_GROUP_DESCRIBE, 0, 1, EVENT_LOOP, new StreamsGroupDescribeHandler(context)),
                new RequestRow(ApiKeys.DELETE_GROUPS, 0, 2, EVENT_LOOP, new DeleteGroupsHandler(shareOffsets)));
    }
}
