package akkord.sharding.client;

import akkord.protocol.grpc.v1.AlterMirrorRequest;
import akkord.protocol.grpc.v1.CreateMirrorRequest;
import akkord.protocol.grpc.v1.DeleteMirrorRequest;
import akkord.protocol.grpc.v1.DeleteMirrorResponse;
import akkord.protocol.grpc.v1.DescribeMirrorRequest;
import akkord.protocol.grpc.v1.ListMirrorsRequest;
import akkord.protocol.grpc.v1.ListMirrorsResponse;
import akkord.protocol.grpc.v1.MirrorDescription;
import akkord.protocol.grpc.v1.PauseMirrorRequest;
import akkord.protocol.grpc.v1.PromoteMirrorRequest;
import akkord.protocol.grpc.v1.PromoteMirrorResponse;
import akkord.protocol.grpc.v1.ResumeMirrorRequest;
import akkord.protocol.grpc.v1.VerifyMirrorRequest;
import akkord.protocol.grpc.v1.VerifyMirrorResponse;
import io.grpc.MethodDescriptor;

/** The methods of mirrors.proto, for {@link AkkordClient#call}. */
public final class MirrorMethods {

    public static final MethodDescriptor<CreateMirrorRequest, MirrorDescription> CREATE = Methods.unary(
            "Mirrors/Create", CreateMirrorRequest.getDefaultInstance(), MirrorDescription.getDefaultInstance());
    public static final MethodDescriptor<AlterMirrorRequest, MirrorDescription> ALTER = Methods.unary(
            "Mirrors/Alter", AlterMirrorRequest.getDefaultInstance(), MirrorDescription.getDefaultInstance());
    public static final MethodDescriptor<ListMirrorsRequest, ListMirrorsResponse> LIST = Methods.unary(
            "Mirrors/List", ListMirrorsRequest.getDefaultInstance(), ListMirrorsResponse.getDefaultInstance());
    public static final MethodDescriptor<DescribeMirrorRequest, MirrorDescription> DESCRIBE = Methods.unary(
            "Mirrors/Describe", DescribeMirrorRequest.getDefaultInstance(), MirrorDescription.getDefaultInstance());
    public static final MethodDescriptor<PauseMirrorRequest, MirrorDescription> PAUSE = Methods.unary(
            "Mirrors/Pause", PauseMirrorRequest.getDefaultInstance(), MirrorDescription.getDefaultInstance());
    public static final MethodDescriptor<ResumeMirrorRequest, MirrorDescription> RESUME = Methods.unary(
            "Mirrors/Resume", ResumeMirrorRequest.getDefaultInstance(), MirrorDescription.getDefaultInstance());
    public static final MethodDescriptor<PromoteMirrorRequest, PromoteMirrorResponse> PROMOTE = Methods.unary(
            "Mirrors/Promote", PromoteMirrorRequest.getDefaultInstance(), PromoteMirrorResponse.getDefaultInstance());
    public static final MethodDescriptor<VerifyMirrorRequest, VerifyMirrorResponse> VERIFY = Methods.unary(
            "Mirrors/Verify", VerifyMirrorRequest.getDefaultInstance(), VerifyMirrorResponse.getDefaultInstance());
    public static final MethodDescriptor<DeleteMirrorRequest, DeleteMirrorResponse> DELETE = Methods.unary(
            "Mirrors/Delete", DeleteMirrorRequest.getDefaultInstance(), DeleteMirrorResponse.getDefaultInstance());

    private MirrorMethods() {}
}
