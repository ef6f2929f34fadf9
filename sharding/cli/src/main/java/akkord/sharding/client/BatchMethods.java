package akkord.sharding.client;

import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceBatchesResponse;
import akkord.protocol.grpc.v1.TopicLayout;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;

/** The method descriptors of the service {@code Batches}. */
public final class BatchMethods {

    public static final MethodDescriptor<LocateTopicRequest, TopicLayout> LOCATE =
            Methods.unary("Batches/Locate", LocateTopicRequest.getDefaultInstance(), TopicLayout.getDefaultInstance());

    public static final MethodDescriptor<ProduceBatchesRequest, ProduceBatchesResponse> PRODUCE = Methods.method(
            MethodType.BIDI_STREAMING,
            "Batches/Produce",
            ProduceBatchesRequest.getDefaultInstance(),
            ProduceBatchesResponse.getDefaultInstance());

    public static final MethodDescriptor<FetchRequest, FetchResponse> FETCH = Methods.method(
            MethodType.SERVER_STREAMING,
            "Batches/Fetch",
            FetchRequest.getDefaultInstance(),
            FetchResponse.getDefaultInstance());

    private BatchMethods() {}
}
