package akkord.protocol.door.kafka.share;

import static akkord.protocol.door.kafka.connection.RequestRow.Where.EVENT_LOOP;

import akkord.protocol.door.kafka.connection.RequestRow;
import akkord.protocol.door.kafka.handler.CurrentLeaders;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.share.ShareOffsets;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** The rows of the request table for share groups. */
public final class ShareRequests {

    private ShareRequests() {}

    public static List<RequestRow> rows(
            ShareContext context, Leaders leaders, CurrentLeaders current, ShareOffsets offsets) {
        ShareDoor door = ShareDoor.of(context, leaders, current);
        return List.of(
                new RequestRow(
                        ApiKeys.SHARE_GROUP_HEARTBEAT, 1, 1, EVENT_LOOP, new ShareGroupHeartbeatHandler(context)),
                new RequestRow(ApiKeys.SHARE_GROUP_DESCRIBE, 1, 1, EVENT_LOOP, new ShareGroupDescribeHandler(context)),
                new RequestRow(ApiKeys.SHARE_FETCH, 1, 2, EVENT_LOOP, new ShareFetchHandler(context, door)),
                new RequestRow(ApiKeys.SHARE_ACKNOWLEDGE, 1, 2, EVENT_LOOP, new ShareAcknowledgeHandler(door)),
                new RequestRow(
                        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                        0,
                        1,
                        EVENT_LOOP,
                        new DescribeShareGroupOffsetsHandler(context, offsets)),
                new RequestRow(
                        ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                        0,
                        0,
                        EVENT_LOOP,
                        new AlterShareGroupOffsetsHandler(context, offsets)),
                new RequestRow(
                        ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                        0,
                        0,
                        EVENT_LOOP,
                        new DeleteShareGroupOffsetsHandler(context, offsets)));
    }
}
