package akkord.sharding.client;

import akkord.protocol.grpc.v1.BalancePlan;
import akkord.protocol.grpc.v1.DescribeBalanceRequest;
import akkord.protocol.grpc.v1.DrainNodeRequest;
import akkord.protocol.grpc.v1.PauseBalanceRequest;
import akkord.protocol.grpc.v1.ResumeBalanceRequest;
import akkord.protocol.grpc.v1.StartBalanceRequest;
import akkord.protocol.grpc.v1.UndrainNodeRequest;
import akkord.protocol.grpc.v1.UnpinTopicRequest;
import io.grpc.MethodDescriptor;

/** The calls of balance.proto. */
public final class BalanceMethods {
    public static final MethodDescriptor<DescribeBalanceRequest, BalancePlan> DESCRIBE = Methods.unary(
            "Balance/Describe", DescribeBalanceRequest.getDefaultInstance(), BalancePlan.getDefaultInstance());
    public static final MethodDescriptor<StartBalanceRequest, BalancePlan> START =
            Methods.unary("Balance/Start", StartBalanceRequest.getDefaultInstance(), BalancePlan.getDefaultInstance());
    public static final MethodDescriptor<PauseBalanceRequest, BalancePlan> PAUSE =
            Methods.unary("Balance/Pause", PauseBalanceRequest.getDefaultInstance(), BalancePlan.getDefaultInstance());
    public static final MethodDescriptor<ResumeBalanceRequest, BalancePlan> RESUME = Methods.unary(
            "Balance/Resume", ResumeBalanceRequest.getDefaultInstance(), BalancePlan.getDefaultInstance());
    public static final MethodDescriptor<DrainNodeRequest, BalancePlan> DRAIN =
            Methods.unary("Balance/Drain", DrainNodeRequest.getDefaultInstance(), BalancePlan.getDefaultInstance());
    public static final MethodDescriptor<UndrainNodeRequest, BalancePlan> UNDRAIN =
            Methods.unary("Balance/Undrain", UndrainNodeRequest.getDefaultInstance(), BalancePlan.getDefaultInstance());
    public static final MethodDescriptor<UnpinTopicRequest, BalancePlan> UNPIN =
            Methods.unary("Balance/Unpin", UnpinTopicRequest.getDefaultInstance(), BalancePlan.getDefaultInstance());

    private BalanceMethods() {}
}
