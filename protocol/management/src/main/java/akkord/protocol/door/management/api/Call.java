package akkord.protocol.door.management.api;

import akkord.protocol.grpc.v1.ExchangeAdmin;
import akkord.protocol.grpc.v1.ListVirtualHostsRequest;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.security.Account;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** One request with its caller. It closes the virtual hosts that the request has opened. Not thread-safe. */
final class Call implements AutoCloseable, Connection {
    private static final long WAIT_SECONDS_MAX = 120;

    /** The heap of a parsed value, and of the copies that are made of it. */
    private static final int JSON_VALUE_BYTES = 150;

    private static final int ROW_BYTES = 1_000;

    final Api api;
    final Client client;
    final Request request;
    private final Supplier<Map<String, QueueOptions>> queueOptions = Suppliers.memoize(
            () -> queues().stream().collect(Collectors.toMap(QueueInfo::name, QueueInfo::options, (one, same) -> one)));

    private final MemoryAccount memory;
    private final Map<String, VirtualHost> opened = new HashMap<>();

    record Request(Map<String, String> path, Map<String, List<String>> query, HttpHeaders headers, ByteString body) {}

    Call(Api api, Client client, Request request, MemoryAccount memory) {
        this.api = api;
        this.client = client;
        this.request = request;
        this.memory = memory;
    }

    /** Waits for a service, and throws its refusal as an {@link ApiError}. */
    static <T> T await(CompletionStage<T> result) {
        try {
            return result.toCompletableFuture().get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw ApiError.of(Objects.requireNonNullElse(failed.getCause(), failed));
        } catch (TimeoutException late) {
            throw new ApiError(
                    503, "service_unavailable", "the cluster has not answered in time; a change may still be made");
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new ApiError(503, "service_unavailable", "this node stops: ask another one");
        }
    }

    boolean has(String parameter) {
        return request.path.containsKey(parameter);
    }

    String path(String parameter) {
        return Objects.requireNonNull(request.path.get(parameter), parameter);
    }

    /** Returns whether the path has this value for the parameter, or does not have the parameter. */
    boolean selects(String parameter, String value) {
        return request.path.getOrDefault(parameter, value).equals(value);
    }

    /** Returns a parameter of the query, or the empty string. */
    String query(String name) {
        return request.query.getOrDefault(name, List.of("")).get(0);
    }

    boolean flag(String name) {
        return query(name).equals("true");
    }

    /** Parses the body, which must be an object. An empty body counts as an empty object. */
    JsonNode body() {
        if (request.body.isEmpty()) return Json.object();
        long values = 0;
        for (byte each : request.body) if (each == ',' || each == '{' || each == '[') values++;
        reserve(3L * request.body.size() + JSON_VALUE_BYTES * values);
        try {
            if (Json.MAPPER.readTree(request.body.newInput()) instanceof ObjectNode object) return object;
            throw ApiError.badRequest("the body must be a JSON object");
        } catch (IOException malformed) {
            throw ApiError.badRequest("the body is no valid JSON");
        }
    }

    /** Counts memory until the response is written, or refuses the request. */
    void reserve(long bytes) {
        if (!memory.tryReserve(bytes)) throw MemoryAccount.refusal();
    }

    /** Returns a new element of a list, and counts its memory. */
    ObjectNode row() {
        reserve(ROW_BYTES);
        return Json.object();
    }

    MetadataImage image() {
        return api.services.metadata().image();
    }

    Caller caller() {
        return client.login().caller();
    }

    Rights rights() {
        return api.services.security().authorizer().rights(caller(), "Management");
    }

    boolean isMonitor() {
        return rights().sees(Resource.CLUSTER);
    }

    Optional<Account> account() {
        return Optional.ofNullable(Account.of(caller(), image().security().users()));
    }

    ExchangeAdmin exchangeAdmin() {
        return client.service(ExchangeAdmin.class);
    }

    /** Opens the virtual host of the path. */
    VirtualHost host() {
        String name = path("vhost");
        // A user whose rights are permissions is refused where it has none, and no ACL shows it anything.
        if (!opened.containsKey(name)
                && account().filter(own -> !own.permissions().containsKey(name)).isPresent()
                && !isMonitor()
                && !rights().allowsAny(Operation.DESCRIBE, ResourceType.TOPIC))
            throw ApiError.notAuthorised("the user has no permissions in this virtual host");
        return host(name);
    }

    VirtualHost host(String name) {
        if (QueueName.hostRefusal(name).isPresent()) throw ApiError.notFound();
        return opened.computeIfAbsent(name, first -> await(client.virtualHost(name, this)));
    }

    /** Returns the virtual host of the path, or else all that the caller sees. */
    List<String> hosts() {
        return has("vhost") ? List.of(host().name()) : visibleHosts();
    }

    /** A caller who may not describe the cluster sees the virtual hosts of its permissions and of its queues. */
    List<String> visibleHosts() {
        if (isMonitor())
            return await(exchangeAdmin().listHosts(ListVirtualHostsRequest.getDefaultInstance()))
                    .getNamesList();
        Set<String> hosts =
                new TreeSet<>(account().map(own -> own.permissions().keySet()).orElse(Set.of(VirtualHost.DEFAULT)));
        try (Queues queues = client.queues()) {
            await(queues.list()).forEach(queue -> hosts.add(queue.config().host()));
        }
        return List.copyOf(hosts);
    }

    /** Returns the queues that the caller sees, in the path's virtual host or in all, under their names in the cluster. */
    List<QueueInfo> queues() {
        if (has("vhost")) host();
        Map<String, List<QueueInfo>> byHost = new TreeMap<>();
        try (Queues queues = client.queues()) {
            for (QueueInfo queue : await(queues.list()))
                byHost.computeIfAbsent(queue.config().host(), first -> new ArrayList<>())
                        .add(queue);
        }
        byHost.keySet().removeIf(host -> !selects("vhost", host));
        return byHost.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the options in effect of the queue with this name in the cluster. A request lists the queues for this only once. */
    Optional<QueueOptions> optionsOf(String queue) {
        return Optional.ofNullable(queueOptions.get().get(queue));
    }

    @Override
    public Facts facts() {
        return new Facts("HTTP", caller().host(), "management API", "", 0, 0);
    }

    /** The request's next call fails by itself. */
    @Override
    public void forceClose(String reason) {}

    @Override
    public void close() {
        opened.values().forEach(VirtualHost::close);
    }
}
