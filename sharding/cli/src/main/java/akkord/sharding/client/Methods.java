package akkord.sharding.client;

import akkord.protocol.grpc.v1.AbortTransactionRequest;
import akkord.protocol.grpc.v1.AbortTransactionResponse;
import akkord.protocol.grpc.v1.AddPartitionsRequest;
import akkord.protocol.grpc.v1.AddPartitionsResponse;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.AlterTopicConfigResponse;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.BeginTransactionResponse;
import akkord.protocol.grpc.v1.CanStopRequest;
import akkord.protocol.grpc.v1.CanStopResponse;
import akkord.protocol.grpc.v1.ClusterEvent;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsRequest;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsResponse;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionResponse;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.CreateTopicResponse;
import akkord.protocol.grpc.v1.DeleteGroupRequest;
import akkord.protocol.grpc.v1.DeleteGroupResponse;
import akkord.protocol.grpc.v1.DeleteRecordsRequest;
import akkord.protocol.grpc.v1.DeleteRecordsResponse;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.DeleteTopicResponse;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.DescribeClusterResponse;
import akkord.protocol.grpc.v1.DescribeFeaturesRequest;
import akkord.protocol.grpc.v1.DescribeFeaturesResponse;
import akkord.protocol.grpc.v1.DescribeFoldersRequest;
import akkord.protocol.grpc.v1.DescribeFoldersResponse;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupResponse;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.DescribeTopicResponse;
import akkord.protocol.grpc.v1.DescribeTransactionRequest;
import akkord.protocol.grpc.v1.DescribeTransactionResponse;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.ForceAbortRequest;
import akkord.protocol.grpc.v1.ForceAbortResponse;
import akkord.protocol.grpc.v1.ListGroupsRequest;
import akkord.protocol.grpc.v1.ListGroupsResponse;
import akkord.protocol.grpc.v1.ListOpenTransactionsRequest;
import akkord.protocol.grpc.v1.ListOpenTransactionsResponse;
import akkord.protocol.grpc.v1.ListTopicsRequest;
import akkord.protocol.grpc.v1.ListTopicsResponse;
import akkord.protocol.grpc.v1.ListTransactionsRequest;
import akkord.protocol.grpc.v1.ListTransactionsResponse;
import akkord.protocol.grpc.v1.MeasureTopicsRequest;
import akkord.protocol.grpc.v1.MeasureTopicsResponse;
import akkord.protocol.grpc.v1.MoveReplicaRequest;
import akkord.protocol.grpc.v1.MoveReplicaResponse;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.protocol.grpc.v1.RemoveNodeRequest;
import akkord.protocol.grpc.v1.RemoveNodeResponse;
import akkord.protocol.grpc.v1.SetGroupOffsetsRequest;
import akkord.protocol.grpc.v1.SetGroupOffsetsResponse;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.UpgradeFeaturesRequest;
import akkord.protocol.grpc.v1.UpgradeFeaturesResponse;
import akkord.protocol.grpc.v1.WatchClusterRequest;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoUtils;

/**
 * The method descriptors of the gRPC calls. The generated ones are private to the clients that need an actor system.
 */
public final class Methods {

    public static final MethodDescriptor<CreateTopicRequest, CreateTopicResponse> CREATE_TOPIC =
            unary("Topics/Create", CreateTopicRequest.getDefaultInstance(), CreateTopicResponse.getDefaultInstance());
    public static final MethodDescriptor<ListTopicsRequest, ListTopicsResponse> LIST_TOPICS =
            unary("Topics/List", ListTopicsRequest.getDefaultInstance(), ListTopicsResponse.getDefaultInstance());
    public static final MethodDescriptor<DescribeTopicRequest, DescribeTopicResponse> DESCRIBE_TOPIC = unary(
            "Topics/Describe", DescribeTopicRequest.getDefaultInstance(), DescribeTopicResponse.getDefaultInstance());
    public static final MethodDescriptor<DeleteTopicRequest, DeleteTopicResponse> DELETE_TOPIC =
            unary("Topics/Delete", DeleteTopicRequest.getDefaultInstance(), DeleteTopicResponse.getDefaultInstance());
    public static final MethodDescriptor<AlterTopicConfigRequest, AlterTopicConfigResponse> ALTER_CONFIG = unary(
            "Topics/AlterConfig",
            AlterTopicConfigRequest.getDefaultInstance(),
            AlterTopicConfigResponse.getDefaultInstance());
    public static final MethodDescriptor<AddPartitionsRequest, AddPartitionsResponse> ADD_PARTITIONS = unary(
            "Topics/AddPartitions",
            AddPartitionsRequest.getDefaultInstance(),
            AddPartitionsResponse.getDefaultInstance());
    public static final MethodDescriptor<DescribeClusterRequest, DescribeClusterResponse> DESCRIBE_CLUSTER = unary(
            "Cluster/Describe",
            DescribeClusterRequest.getDefaultInstance(),
            DescribeClusterResponse.getDefaultInstance());
    public static final MethodDescriptor<WatchClusterRequest, ClusterEvent> WATCH_CLUSTER = method(
            MethodType.SERVER_STREAMING,
            "Cluster/Watch",
            WatchClusterRequest.getDefaultInstance(),
            ClusterEvent.getDefaultInstance());
    public static final MethodDescriptor<RemoveNodeRequest, RemoveNodeResponse> REMOVE_NODE = unary(
            "Cluster/RemoveNode", RemoveNodeRequest.getDefaultInstance(), RemoveNodeResponse.getDefaultInstance());
    public static final MethodDescriptor<DescribeFoldersRequest, DescribeFoldersResponse> DESCRIBE_FOLDERS = unary(
            "Cluster/DescribeFolders",
            DescribeFoldersRequest.getDefaultInstance(),
            DescribeFoldersResponse.getDefaultInstance());
    public static final MethodDescriptor<MoveReplicaRequest, MoveReplicaResponse> MOVE_REPLICA = unary(
            "Cluster/MoveReplica", MoveReplicaRequest.getDefaultInstance(), MoveReplicaResponse.getDefaultInstance());
    public static final MethodDescriptor<CanStopRequest, CanStopResponse> CAN_STOP =
            unary("Cluster/CanStop", CanStopRequest.getDefaultInstance(), CanStopResponse.getDefaultInstance());
    public static final MethodDescriptor<DescribeFeaturesRequest, DescribeFeaturesResponse> DESCRIBE_FEATURES = unary(
            "Features/Describe",
            DescribeFeaturesRequest.getDefaultInstance(),
            DescribeFeaturesResponse.getDefaultInstance());
    public static final MethodDescriptor<UpgradeFeaturesRequest, UpgradeFeaturesResponse> UPGRADE_FEATURES = unary(
            "Features/Upgrade",
            UpgradeFeaturesRequest.getDefaultInstance(),
            UpgradeFeaturesResponse.getDefaultInstance());
    public static final MethodDescriptor<ProduceRequest, ProduceResponse> PRODUCE =
            unary("Producer/Produce", ProduceRequest.getDefaultInstance(), ProduceResponse.getDefaultInstance());
    public static final MethodDescriptor<ProduceRequest, ProduceResponse> PRODUCE_STREAM = method(
            MethodType.BIDI_STREAMING,
            "Producer/ProduceStream",
            ProduceRequest.getDefaultInstance(),
            ProduceResponse.getDefaultInstance());
    public static final MethodDescriptor<FetchRequest, FetchResponse> FETCH =
            unary("Fetch/Fetch", FetchRequest.getDefaultInstance(), FetchResponse.getDefaultInstance());
    public static final MethodDescriptor<FetchRequest, FetchResponse> FETCH_STREAM = method(
            MethodType.SERVER_STREAMING,
            "Fetch/FetchStream",
            FetchRequest.getDefaultInstance(),
            FetchResponse.getDefaultInstance());
    public static final MethodDescriptor<QueryRequest, QueryResponse> QUERY = method(
            MethodType.SERVER_STREAMING,
            "Query/Query",
            QueryRequest.getDefaultInstance(),
            QueryResponse.getDefaultInstance());
    static final MethodDescriptor<SqlRequest, SqlResponse> SQL = method(
            MethodType.SERVER_STREAMING,
            "Sql/Execute",
            SqlRequest.getDefaultInstance(),
            SqlResponse.getDefaultInstance());

    public static final MethodDescriptor<ConsumeRequest, ConsumeResponse> CONSUME = method(
            MethodType.BIDI_STREAMING,
            "Consumer/Consume",
            ConsumeRequest.getDefaultInstance(),
            ConsumeResponse.getDefaultInstance());
    public static final MethodDescriptor<DeleteRecordsRequest, DeleteRecordsResponse> DELETE_RECORDS = unary(
            "Topics/DeleteRecords",
            DeleteRecordsRequest.getDefaultInstance(),
            DeleteRecordsResponse.getDefaultInstance());
    public static final MethodDescriptor<ListGroupsRequest, ListGroupsResponse> LIST_GROUPS =
            unary("Groups/List", ListGroupsRequest.getDefaultInstance(), ListGroupsResponse.getDefaultInstance());
    public static final MethodDescriptor<DescribeGroupRequest, DescribeGroupResponse> DESCRIBE_GROUP = unary(
            "Groups/Describe", DescribeGroupRequest.getDefaultInstance(), DescribeGroupResponse.getDefaultInstance());
    public static final MethodDescriptor<SetGroupOffsetsRequest, SetGroupOffsetsResponse> SET_GROUP_OFFSETS = unary(
            "Groups/SetOffsets",
            SetGroupOffsetsRequest.getDefaultInstance(),
            SetGroupOffsetsResponse.getDefaultInstance());
    public static final MethodDescriptor<DeleteGroupRequest, DeleteGroupResponse> DELETE_GROUP =
            unary("Groups/Delete", DeleteGroupRequest.getDefaultInstance(), DeleteGroupResponse.getDefaultInstance());

    public static final MethodDescriptor<MeasureTopicsRequest, MeasureTopicsResponse> MEASURE_TOPICS = unary(
            "Monitor/MeasureTopics",
            MeasureTopicsRequest.getDefaultInstance(),
            MeasureTopicsResponse.getDefaultInstance());
    public static final MethodDescriptor<BeginTransactionRequest, BeginTransactionResponse> BEGIN_TRANSACTION = unary(
            "Transactions/Begin",
            BeginTransactionRequest.getDefaultInstance(),
            BeginTransactionResponse.getDefaultInstance());
    public static final MethodDescriptor<CommitTransactionOffsetsRequest, CommitTransactionOffsetsResponse>
            COMMIT_TRANSACTION_OFFSETS = unary(
                    "Transactions/CommitOffsets",
                    CommitTransactionOffsetsRequest.getDefaultInstance(),
                    CommitTransactionOffsetsResponse.getDefaultInstance());
    public static final MethodDescriptor<CommitTransactionRequest, CommitTransactionResponse> COMMIT_TRANSACTION =
            unary(
                    "Transactions/Commit",
                    CommitTransactionRequest.getDefaultInstance(),
                    CommitTransactionResponse.getDefaultInstance());
    public static final MethodDescriptor<AbortTransactionRequest, AbortTransactionResponse> ABORT_TRANSACTION = unary(
            "Transactions/Abort",
            AbortTransactionRequest.getDefaultInstance(),
            AbortTransactionResponse.getDefaultInstance());
    public static final MethodDescriptor<ListTransactionsRequest, ListTransactionsResponse> LIST_TRANSACTIONS = unary(
            "Transactions/List",
            ListTransactionsRequest.getDefaultInstance(),
            ListTransactionsResponse.getDefaultInstance());
    public static final MethodDescriptor<DescribeTransactionRequest, DescribeTransactionResponse> DESCRIBE_TRANSACTION =
            unary(
                    "Transactions/Describe",
                    DescribeTransactionRequest.getDefaultInstance(),
                    DescribeTransactionResponse.getDefaultInstance());
    public static final MethodDescriptor<ListOpenTransactionsRequest, ListOpenTransactionsResponse>
            LIST_OPEN_TRANSACTIONS = unary(
                    "Transactions/ListOpen",
                    ListOpenTransactionsRequest.getDefaultInstance(),
                    ListOpenTransactionsResponse.getDefaultInstance());
    public static final MethodDescriptor<ForceAbortRequest, ForceAbortResponse> FORCE_ABORT = unary(
            "Transactions/ForceAbort", ForceAbortRequest.getDefaultInstance(), ForceAbortResponse.getDefaultInstance());

    private Methods() {}

    static <Q extends Message, R extends Message> MethodDescriptor<Q, R> unary(String name, Q request, R response) {
        return method(MethodType.UNARY, name, request, response);
    }

    static <Q extends Message, R extends Message> MethodDescriptor<Q, R> method(
            MethodType type, String name, Q request, R response) {
        return MethodDescriptor.<Q, R>newBuilder()
                .setType(type)
                .setFullMethodName("akkord.v1." + name)
                .setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(response))
                .build();
    }
}
