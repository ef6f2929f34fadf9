package akkord.sharding.client;

import akkord.protocol.grpc.v1.BindingDefinition;
import akkord.protocol.grpc.v1.ExchangeAdminMethods;
import akkord.protocol.grpc.v1.ExchangeDefinition;
import akkord.protocol.grpc.v1.ListBindingsRequest;
import akkord.protocol.grpc.v1.ListBindingsResponse;
import akkord.protocol.grpc.v1.ListExchangesRequest;
import akkord.protocol.grpc.v1.ListExchangesResponse;
import java.util.ArrayList;
import java.util.List;

/** Reads all pages of the lists of exchanges and bindings. */
public final class ExchangePages {

    private ExchangePages() {}

    public static List<ExchangeDefinition> exchanges(AkkordClient client, String virtualHost)
            throws InterruptedException {
        List<ExchangeDefinition> all = new ArrayList<>();
        ListExchangesRequest.Builder request = ListExchangesRequest.newBuilder().setVirtualHost(virtualHost);
        do {
            ListExchangesResponse page = client.call(ExchangeAdminMethods.LIST, request.build());
            all.addAll(page.getExchangesList());
            request.setFrom(page.getNext());
        } while (request.getFrom() > 0);
        return all;
    }

    public static List<BindingDefinition> bindings(AkkordClient client, String virtualHost)
            throws InterruptedException {
        List<BindingDefinition> all = new ArrayList<>();
        ListBindingsRequest.Builder request = ListBindingsRequest.newBuilder().setVirtualHost(virtualHost);
        do {
            ListBindingsResponse page = client.call(ExchangeAdminMethods.LIST_BINDINGS, request.build());
            all.addAll(page.getBindingsList());
            request.setFrom(page.getNext());
        } while (request.getFrom() > 0);
        return all;
    }
}
