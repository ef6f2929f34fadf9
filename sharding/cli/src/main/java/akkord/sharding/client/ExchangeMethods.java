package akkord.sharding.client;

import akkord.protocol.grpc.v1.BindRequest;
import akkord.protocol.grpc.v1.BindResponse;
import akkord.protocol.grpc.v1.BindingDefinition;
import akkord.protocol.grpc.v1.CreateExchangeRequest;
import akkord.protocol.grpc.v1.CreateExchangeResponse;
import akkord.protocol.grpc.v1.CreateVirtualHostRequest;
import akkord.protocol.grpc.v1.CreateVirtualHostResponse;
import akkord.protocol.grpc.v1.DeleteExchangeRequest;
import akkord.protocol.grpc.v1.DeleteExchangeResponse;
import akkord.protocol.grpc.v1.DeleteVirtualHostRequest;
import akkord.protocol.grpc.v1.DeleteVirtualHostResponse;
import akkord.protocol.grpc.v1.ExchangeDefinition;
import akkord.protocol.grpc.v1.ListBindingsRequest;
import akkord.protocol.grpc.v1.ListBindingsResponse;
import akkord.protocol.grpc.v1.ListConnectionsRequest;
import akkord.protocol.grpc.v1.ListConnectionsResponse;
import akkord.protocol.grpc.v1.ListExchangesRequest;
import akkord.protocol.grpc.v1.ListExchangesResponse;
import akkord.protocol.grpc.v1.ListVirtualHostsRequest;
import akkord.protocol.grpc.v1.ListVirtualHostsResponse;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;

/** The methods of exchanges.proto, for {@link AkkordClient#call}. */
public final class ExchangeMethods {
    public static final MethodDescriptor<CreateVirtualHostRequest, CreateVirtualHostResponse> CREATE_HOST =
            Methods.unary(
                    "ExchangeAdmin/CreateHost",
                    CreateVirtualHostRequest.getDefaultInstance(),
                    CreateVirtualHostResponse.getDefaultInstance());
    public static final MethodDescriptor<ListVirtualHostsRequest, ListVirtualHostsResponse> LIST_HOSTS = Methods.unary(
            "ExchangeAdmin/ListHosts",
            ListVirtualHostsRequest.getDefaultInstance(),
            ListVirtualHostsResponse.getDefaultInstance());
    public static final MethodDescriptor<DeleteVirtualHostRequest, DeleteVirtualHostResponse> DELETE_HOST =
            Methods.unary(
                    "ExchangeAdmin/DeleteHost",
                    DeleteVirtualHostRequest.getDefaultInstance(),
                    DeleteVirtualHostResponse.getDefaultInstance());
    public static final MethodDescriptor<CreateExchangeRequest, CreateExchangeResponse> CREATE = Methods.unary(
            "ExchangeAdmin/Create",
            CreateExchangeRequest.getDefaultInstance(),
            CreateExchangeResponse.getDefaultInstance());
    public static final MethodDescriptor<ListExchangesRequest, ListExchangesResponse> LIST = Methods.unary(
            "ExchangeAdmin/List",
            ListExchangesRequest.getDefaultInstance(),
            ListExchangesResponse.getDefaultInstance());
    public static final MethodDescriptor<DeleteExchangeRequest, DeleteExchangeResponse> DELETE = Methods.unary(
            "ExchangeAdmin/Delete",
            DeleteExchangeRequest.getDefaultInstance(),
            DeleteExchangeResponse.getDefaultInstance());
    public static final MethodDescriptor<BindRequest, BindResponse> BIND =
            Methods.unary("ExchangeAdmin/Bind", BindRequest.getDefaultInstance(), BindResponse.getDefaultInstance());
    public static final MethodDescriptor<BindRequest, BindResponse> UNBIND =
            Methods.unary("ExchangeAdmin/Unbind", BindRequest.getDefaultInstance(), BindResponse.getDefaultInstance());
    public static final MethodDescriptor<ListBindingsRequest, ListBindingsResponse> LIST_BINDINGS = Methods.unary(
            "ExchangeAdmin/ListBindings",
            ListBindingsRequest.getDefaultInstance(),
            ListBindingsResponse.getDefaultInstance());
    public static final MethodDescriptor<ListConnectionsRequest, ListConnectionsResponse> LIST_CONNECTIONS =
            Methods.unary(
                    "ExchangeAdmin/ListConnections",
                    ListConnectionsRequest.getDefaultInstance(),
                    ListConnectionsResponse.getDefaultInstance());

    private ExchangeMethods() {}

    /** Reads all pages. */
    public static List<ExchangeDefinition> exchanges(AkkordClient client, String virtualHost)
            throws InterruptedException {
        List<ExchangeDefinition> all = new ArrayList<>();
        ListExchangesRequest.Builder request = ListExchangesRequest.newBuilder().setVirtualHost(virtualHost);
        do {
            ListExchangesResponse page = client.call(LIST, request.build());
            all.addAll(page.getExchangesList());
            request.setFrom(page.getNext());
        } while (request.getFrom() > 0);
        return all;
    }

    /** Reads all pages. */
    public static List<BindingDefinition> bindings(AkkordClient client, String virtualHost)
            throws InterruptedException {
        List<BindingDefinition> all = new ArrayList<>();
        ListBindingsRequest.Builder request = ListBindingsRequest.newBuilder().setVirtualHost(virtualHost);
        do {
            ListBindingsResponse page = client.call(LIST_BINDINGS, request.build());
            all.addAll(page.getBindingsList());
            request.setFrom(page.getNext());
        } while (request.getFrom() > 0);
        return all;
    }
}
