package akkord.sharding.client;

import akkord.protocol.grpc.v1.KickMqttClientRequest;
import akkord.protocol.grpc.v1.KickMqttClientResponse;
import akkord.protocol.grpc.v1.ListMqttClientsRequest;
import akkord.protocol.grpc.v1.ListMqttClientsResponse;
import akkord.protocol.grpc.v1.ListMqttRetainedRequest;
import akkord.protocol.grpc.v1.ListMqttRetainedResponse;
import akkord.protocol.grpc.v1.ListMqttRoutesRequest;
import akkord.protocol.grpc.v1.ListMqttRoutesResponse;
import akkord.protocol.grpc.v1.ListMqttRulesRequest;
import akkord.protocol.grpc.v1.ListMqttRulesResponse;
import akkord.protocol.grpc.v1.RemoveMqttRouteRequest;
import akkord.protocol.grpc.v1.RemoveMqttRouteResponse;
import akkord.protocol.grpc.v1.RemoveMqttRuleRequest;
import akkord.protocol.grpc.v1.RemoveMqttRuleResponse;
import akkord.protocol.grpc.v1.SetMqttRouteRequest;
import akkord.protocol.grpc.v1.SetMqttRouteResponse;
import akkord.protocol.grpc.v1.SetMqttRuleRequest;
import akkord.protocol.grpc.v1.SetMqttRuleResponse;
import io.grpc.MethodDescriptor;

/** The methods of mqtt.proto, for {@link AkkordClient#call}. */
public final class MqttMethods {
    public static final MethodDescriptor<SetMqttRouteRequest, SetMqttRouteResponse> SET_ROUTE = Methods.unary(
            "Mqtt/SetRoute", SetMqttRouteRequest.getDefaultInstance(), SetMqttRouteResponse.getDefaultInstance());
    public static final MethodDescriptor<RemoveMqttRouteRequest, RemoveMqttRouteResponse> REMOVE_ROUTE = Methods.unary(
            "Mqtt/RemoveRoute",
            RemoveMqttRouteRequest.getDefaultInstance(),
            RemoveMqttRouteResponse.getDefaultInstance());
    public static final MethodDescriptor<ListMqttRoutesRequest, ListMqttRoutesResponse> LIST_ROUTES = Methods.unary(
            "Mqtt/ListRoutes", ListMqttRoutesRequest.getDefaultInstance(), ListMqttRoutesResponse.getDefaultInstance());
    public static final MethodDescriptor<SetMqttRuleRequest, SetMqttRuleResponse> SET_RULE = Methods.unary(
            "Mqtt/SetRule", SetMqttRuleRequest.getDefaultInstance(), SetMqttRuleResponse.getDefaultInstance());
    public static final MethodDescriptor<RemoveMqttRuleRequest, RemoveMqttRuleResponse> REMOVE_RULE = Methods.unary(
            "Mqtt/RemoveRule", RemoveMqttRuleRequest.getDefaultInstance(), RemoveMqttRuleResponse.getDefaultInstance());
    public static final MethodDescriptor<ListMqttRulesRequest, ListMqttRulesResponse> LIST_RULES = Methods.unary(
            "Mqtt/ListRules", ListMqttRulesRequest.getDefaultInstance(), ListMqttRulesResponse.getDefaultInstance());
    public static final MethodDescriptor<ListMqttClientsRequest, ListMqttClientsResponse> LIST_CLIENTS = Methods.unary(
            "Mqtt/ListClients",
            ListMqttClientsRequest.getDefaultInstance(),
            ListMqttClientsResponse.getDefaultInstance());
    public static final MethodDescriptor<KickMqttClientRequest, KickMqttClientResponse> KICK_CLIENT = Methods.unary(
            "Mqtt/KickClient", KickMqttClientRequest.getDefaultInstance(), KickMqttClientResponse.getDefaultInstance());
    public static final MethodDescriptor<ListMqttRetainedRequest, ListMqttRetainedResponse> LIST_RETAINED =
            Methods.unary(
                    "Mqtt/ListRetained",
                    ListMqttRetainedRequest.getDefaultInstance(),
                    ListMqttRetainedResponse.getDefaultInstance());

    private MqttMethods() {}
}
