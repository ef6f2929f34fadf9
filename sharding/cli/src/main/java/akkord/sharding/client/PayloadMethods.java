package akkord.sharding.client;

import akkord.protocol.grpc.v1.DecodeRecordsRequest;
import akkord.protocol.grpc.v1.DecodeRecordsResponse;
import akkord.protocol.grpc.v1.EncodePayloadsRequest;
import akkord.protocol.grpc.v1.EncodePayloadsResponse;
import io.grpc.MethodDescriptor;

/** The calls of the service {@code Payloads}. */
public final class PayloadMethods {

    public static final MethodDescriptor<DecodeRecordsRequest, DecodeRecordsResponse> DECODE = Methods.unary(
            "Payloads/Decode", DecodeRecordsRequest.getDefaultInstance(), DecodeRecordsResponse.getDefaultInstance());
    public static final MethodDescriptor<EncodePayloadsRequest, EncodePayloadsResponse> ENCODE = Methods.unary(
            "Payloads/Encode", EncodePayloadsRequest.getDefaultInstance(), EncodePayloadsResponse.getDefaultInstance());

    private PayloadMethods() {}
}
