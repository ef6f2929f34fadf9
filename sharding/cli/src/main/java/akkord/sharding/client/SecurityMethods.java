package akkord.sharding.client;

import akkord.protocol.grpc.v1.AddAclsRequest;
import akkord.protocol.grpc.v1.AddAclsResponse;
import akkord.protocol.grpc.v1.AlterQuotaRequest;
import akkord.protocol.grpc.v1.AlterQuotaResponse;
import akkord.protocol.grpc.v1.ListAclsRequest;
import akkord.protocol.grpc.v1.ListAclsResponse;
import akkord.protocol.grpc.v1.ListQuotasRequest;
import akkord.protocol.grpc.v1.ListQuotasResponse;
import akkord.protocol.grpc.v1.ListUsersRequest;
import akkord.protocol.grpc.v1.ListUsersResponse;
import akkord.protocol.grpc.v1.RemoveAclsRequest;
import akkord.protocol.grpc.v1.RemoveAclsResponse;
import akkord.protocol.grpc.v1.RemoveUserRequest;
import akkord.protocol.grpc.v1.RemoveUserResponse;
import akkord.protocol.grpc.v1.SetUserRequest;
import akkord.protocol.grpc.v1.SetUserResponse;
import io.grpc.MethodDescriptor;

/** The methods of security.proto, for {@link AkkordClient#call}. */
public final class SecurityMethods {
    public static final MethodDescriptor<SetUserRequest, SetUserResponse> SET_USER = Methods.unary(
            "Security/SetUser", SetUserRequest.getDefaultInstance(), SetUserResponse.getDefaultInstance());
    public static final MethodDescriptor<ListUsersRequest, ListUsersResponse> LIST_USERS = Methods.unary(
            "Security/ListUsers", ListUsersRequest.getDefaultInstance(), ListUsersResponse.getDefaultInstance());
    public static final MethodDescriptor<RemoveUserRequest, RemoveUserResponse> REMOVE_USER = Methods.unary(
            "Security/RemoveUser", RemoveUserRequest.getDefaultInstance(), RemoveUserResponse.getDefaultInstance());
    public static final MethodDescriptor<AddAclsRequest, AddAclsResponse> ADD_ACLS = Methods.unary(
            "Security/AddAcls", AddAclsRequest.getDefaultInstance(), AddAclsResponse.getDefaultInstance());
    public static final MethodDescriptor<ListAclsRequest, ListAclsResponse> LIST_ACLS = Methods.unary(
            "Security/ListAcls", ListAclsRequest.getDefaultInstance(), ListAclsResponse.getDefaultInstance());
    public static final MethodDescriptor<RemoveAclsRequest, RemoveAclsResponse> REMOVE_ACLS = Methods.unary(
            "Security/RemoveAcls", RemoveAclsRequest.getDefaultInstance(), RemoveAclsResponse.getDefaultInstance());
    public static final MethodDescriptor<AlterQuotaRequest, AlterQuotaResponse> ALTER_QUOTA = Methods.unary(
            "Security/AlterQuota", AlterQuotaRequest.getDefaultInstance(), AlterQuotaResponse.getDefaultInstance());
    public static final MethodDescriptor<ListQuotasRequest, ListQuotasResponse> LIST_QUOTAS = Methods.unary(
            "Security/ListQuotas", ListQuotasRequest.getDefaultInstance(), ListQuotasResponse.getDefaultInstance());

    private SecurityMethods() {}
}
