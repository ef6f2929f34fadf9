package akkord.sharding.client;

import akkord.protocol.grpc.v1.BrowseQueueRequest;
import akkord.protocol.grpc.v1.BrowseQueueResponse;
import akkord.protocol.grpc.v1.CreateQueueRequest;
import akkord.protocol.grpc.v1.CreateQueueResponse;
import akkord.protocol.grpc.v1.DeleteQueueRequest;
import akkord.protocol.grpc.v1.DeleteQueueResponse;
import akkord.protocol.grpc.v1.DescribeQueueRequest;
import akkord.protocol.grpc.v1.DescribeQueueResponse;
import akkord.protocol.grpc.v1.ListQueuesRequest;
import akkord.protocol.grpc.v1.ListQueuesResponse;
import akkord.protocol.grpc.v1.MeasureQueuesRequest;
import akkord.protocol.grpc.v1.MeasureQueuesResponse;
import akkord.protocol.grpc.v1.PurgeQueueRequest;
import akkord.protocol.grpc.v1.PurgeQueueResponse;
import io.grpc.MethodDescriptor;

/** The methods of queues.proto, for {@link AkkordClient#call}. */
public final class QueueMethods {
    public static final MethodDescriptor<CreateQueueRequest, CreateQueueResponse> CREATE = Methods.unary(
            "QueueAdmin/Create", CreateQueueRequest.getDefaultInstance(), CreateQueueResponse.getDefaultInstance());
    public static final MethodDescriptor<ListQueuesRequest, ListQueuesResponse> LIST = Methods.unary(
            "QueueAdmin/List", ListQueuesRequest.getDefaultInstance(), ListQueuesResponse.getDefaultInstance());
    public static final MethodDescriptor<MeasureQueuesRequest, MeasureQueuesResponse> MEASURE = Methods.unary(
            "QueueAdmin/Measure",
            MeasureQueuesRequest.getDefaultInstance(),
            MeasureQueuesResponse.getDefaultInstance());
    public static final MethodDescriptor<DescribeQueueRequest, DescribeQueueResponse> DESCRIBE = Methods.unary(
            "QueueAdmin/Describe",
            DescribeQueueRequest.getDefaultInstance(),
            DescribeQueueResponse.getDefaultInstance());
    public static final MethodDescriptor<BrowseQueueRequest, BrowseQueueResponse> BROWSE = Methods.unary(
            "QueueAdmin/Browse", BrowseQueueRequest.getDefaultInstance(), BrowseQueueResponse.getDefaultInstance());
    public static final MethodDescriptor<PurgeQueueRequest, PurgeQueueResponse> PURGE = Methods.unary(
            "QueueAdmin/Purge", PurgeQueueRequest.getDefaultInstance(), PurgeQueueResponse.getDefaultInstance());
    public static final MethodDescriptor<DeleteQueueRequest, DeleteQueueResponse> DELETE = Methods.unary(
            "QueueAdmin/Delete", DeleteQueueRequest.getDefaultInstance(), DeleteQueueResponse.getDefaultInstance());

    private QueueMethods() {}
}
