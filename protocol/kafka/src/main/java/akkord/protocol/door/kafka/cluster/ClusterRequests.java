package akkord.protocol.door.kafka.cluster;

import static akkord.protocol.door.kafka.connection.RequestRow.Where.EVENT_LOOP;
import static akkord.protocol.door.kafka.connection.RequestRow.Where.WORKER;

import akkord.protocol.door.kafka.connection.RequestRow;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;

/** The rows of the request table for the cluster and its nodes. */
public final class ClusterRequests {

    private ClusterRequests() {}

    /** @param all every row of the table, which clients ask for */
    public static List<RequestRow> rows(ClusterContext context, Supplier<List<RequestRow>> all) {
        return List.of(
                new RequestRow(ApiKeys.API_VERSIONS, 0, 5, EVENT_LOOP, new ApiVersionsHandler(context, all)),
                new RequestRow(ApiKeys.DESCRIBE_LOG_DIRS, 1, 5, WORKER, new DescribeLogDirsHandler(context)),
                new RequestRow(
                        ApiKeys.ALTER_REPLICA_LOG_DIRS, 1, 2, EVENT_LOOP, new AlterReplicaLogDirsHandler(context)),
                new RequestRow(ApiKeys.DESCRIBE_CLUSTER, 0, 2, EVENT_LOOP, new DescribeClusterHandler(context)),
                new RequestRow(ApiKeys.DESCRIBE_QUORUM, 0, 2, EVENT_LOOP, new DescribeQuorumHandler(context)),
                new RequestRow(ApiKeys.UPDATE_FEATURES, 0, 2, EVENT_LOOP, new UpdateFeaturesHandler(context)),
                new RequestRow(ApiKeys.UNREGISTER_BROKER, 0, 0, EVENT_LOOP, new UnregisterBrokerHandler(context)));
    }
}
