package akkord.protocol.services.node;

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
import akkord.protocol.grpc.v1.Mqtt;
import akkord.protocol.grpc.v1.RemoveMqttRouteRequest;
import akkord.protocol.grpc.v1.RemoveMqttRouteResponse;
import akkord.protocol.grpc.v1.RemoveMqttRuleRequest;
import akkord.protocol.grpc.v1.RemoveMqttRuleResponse;
import akkord.protocol.grpc.v1.SetMqttRouteRequest;
import akkord.protocol.grpc.v1.SetMqttRouteResponse;
import akkord.protocol.grpc.v1.SetMqttRuleRequest;
import akkord.protocol.grpc.v1.SetMqttRuleResponse;
import io.grpc.Status;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Passes the calls of the service {@code Mqtt} to the MQTT door, and refuses them while that door is off. */
final class MqttSwitch implements Mqtt {

    private volatile @Nullable Mqtt door;

    void set(Mqtt service) {
        door = service;
    }

    @Override
    public CompletionStage<SetMqttRouteResponse> setRoute(SetMqttRouteRequest in) {
        return door().setRoute(in);
    }

    @Override
    public CompletionStage<RemoveMqttRouteResponse> removeRoute(RemoveMqttRouteRequest in) {
        return door().removeRoute(in);
    }

    @Override
    public CompletionStage<ListMqttRoutesResponse> listRoutes(ListMqttRoutesRequest in) {
        return door().listRoutes(in);
    }

    @Override
    public CompletionStage<SetMqttRuleResponse> setRule(SetMqttRuleRequest in) {
        return door().setRule(in);
    }

    @Override
    public CompletionStage<RemoveMqttRuleResponse> removeRule(RemoveMqttRuleRequest in) {
        return door().removeRule(in);
    }

    @Override
    public CompletionStage<ListMqttRulesResponse> listRules(ListMqttRulesRequest in) {
        return door().listRules(in);
    }

    @Override
    public CompletionStage<ListMqttClientsResponse> listClients(ListMqttClientsRequest in) {
        return door().listClients(in);
    }

    @Override
    public CompletionStage<KickMqttClientResponse> kickClient(KickMqttClientRequest in) {
        return door().kickClient(in);
    }

    @Override
    public CompletionStage<ListMqttRetainedResponse> listRetained(ListMqttRetainedRequest in) {
        return door().listRetained(in);
    }

    private Mqtt door() {
        Mqtt own = door;
        if (own != null) return own;
        throw Status.FAILED_PRECONDITION
                .withDescription(
                        "MQTT is off on this node: start it with --mqtt-port 1883, or call a node that serves MQTT")
                .asRuntimeException();
    }
}
