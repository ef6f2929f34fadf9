package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.exchange.Binding;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.Link;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyRules;
import akkord.protocol.grpc.v1.BindRequest;
import akkord.protocol.grpc.v1.BindResponse;
import akkord.protocol.grpc.v1.BindingDefinition;
import akkord.protocol.grpc.v1.CreateExchangeRequest;
import akkord.protocol.grpc.v1.CreateExchangeResponse;
import akkord.protocol.grpc.v1.CreateVirtualHostRequest;
import akkord.protocol.grpc.v1.CreateVirtualHostResponse;
import akkord.protocol.grpc.v1.DeleteExchangeRequest;
import akkord.protocol.grpc.v1.DeleteExchangeResponse;
import akkord.protocol.grpc.v1.DeletePolicyRequest;
import akkord.protocol.grpc.v1.DeletePolicyResponse;
import akkord.protocol.grpc.v1.DeleteVirtualHostRequest;
import akkord.protocol.grpc.v1.DeleteVirtualHostResponse;
import akkord.protocol.grpc.v1.ExchangeAdmin;
import akkord.protocol.grpc.v1.ExchangeDefinition;
import akkord.protocol.grpc.v1.ListBindingsRequest;
import akkord.protocol.grpc.v1.ListBindingsResponse;
import akkord.protocol.grpc.v1.ListConnectionsRequest;
import akkord.protocol.grpc.v1.ListConnectionsResponse;
import akkord.protocol.grpc.v1.ListExchangesRequest;
import akkord.protocol.grpc.v1.ListExchangesResponse;
import akkord.protocol.grpc.v1.ListPoliciesRequest;
import akkord.protocol.grpc.v1.ListPoliciesResponse;
import akkord.protocol.grpc.v1.ListVirtualHostsRequest;
import akkord.protocol.grpc.v1.ListVirtualHostsResponse;
import akkord.protocol.grpc.v1.MessagingConnection;
import akkord.protocol.grpc.v1.PolicyDefinition;
import akkord.protocol.grpc.v1.PublishToExchangeRequest;
import akkord.protocol.grpc.v1.PublishToExchangeResponse;
import akkord.protocol.grpc.v1.SetPolicyResponse;
import akkord.protocol.grpc.v1.VirtualHostDescription;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.policy.HostPolicy;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.security.Caller;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.Exchanges;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.guard.QueueGuard;
import akkord.protocol.services.queue.proto.PolicyProtos;
import akkord.protocol.services.queue.proto.QueueProtos;
import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import com.google.protobuf.Message;
import io.grpc.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Administers exchanges over gRPC for one caller. Its rows in {@code QueueRights} ask for rights on the cluster, so changes are made with
 * the node's rights. Lists show only what the caller may describe.
 */
public final class ExchangeAdminService implements ExchangeAdmin {

    /** A page ends with the entry that reaches this size. */
    private static final int PAGE_BYTES = 512 << 10;

    /** exchanges.proto states it. */
    private static final int CONNECTIONS_MAX = 2_000;

    private static final int TEXT_CHARS_MAX = 200;
    private static final long PEER_TIMEOUT_SECONDS = 5;

    private final Supplier<NodeExchanges> broker;
    private final Login caller;
    private final Function<NodeImage, ExchangeAdmin> peers;

    public ExchangeAdminService(
            Supplier<NodeExchanges> broker, Login caller, Function<NodeImage, ExchangeAdmin> peers) {
        this.broker = broker;
        this.caller = caller;
        this.peers = peers;
    }

    @Override
    public CompletionStage<CreateVirtualHostResponse> createHost(CreateVirtualHostRequest in) {
        NodeExchanges node = broker.get();
        TopologyChange description = new TopologyChange.DescribeHost(
                in.getName(), in.getDescription().getText(), in.getDescription().getTagsList());
        boolean describes =
                in.hasDescription() && node.context.metadata().image().allows(Feature.HOST_DESCRIPTIONS);
        return node.read(topology -> topology.hosts().contains(in.getName()))
                .thenCompose(exists -> {
                    TopologyRules.checkForm(description);
                    if (!exists) new StreamRemoval(node, in.getName()).requireNoneLeft();
                    return node.change(new TopologyChange.AddHost(in.getName()));
                })
                .thenCompose(added -> describes ? node.change(description) : completedFuture(added))
                .thenApply(done -> CreateVirtualHostResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<ListVirtualHostsResponse> listHosts(ListVirtualHostsRequest in) {
        return broker.get().read(topology -> ListVirtualHostsResponse.newBuilder()
                .addAllNames(new TreeSet<>(topology.hosts()))
                .putAllDescriptions(
                        Maps.transformValues(topology.descriptions(), stored -> VirtualHostDescription.newBuilder()
                                .setText(stored.text())
                                .addAllTags(stored.tags())
                                .build()))
                .build());
    }

    /** The queues and streams go last, when no connection can declare them again. A repeated call deletes those that an interrupted one has left. */
    @Override
    public CompletionStage<DeleteVirtualHostResponse> deleteHost(DeleteVirtualHostRequest in) {
        NodeExchanges node = broker.get();
        Queues queues = new HostQueues(node, in.getName(), Caller.ANONYMOUS, node.queues::generateName, node.queues);
        StreamRemoval streams = new StreamRemoval(node, in.getName());
        return node.read(topology -> Set.copyOf(topology.hosts()))
                .thenApply(hosts -> {
                    streams.requireUnambiguous(hosts);
                    return hosts.contains(in.getName()) || !streams.topics().isEmpty();
                })
                .thenCompose(existed -> node.change(new TopologyChange.RemoveHost(in.getName()))
                        .thenCompose(removed -> new PolicyAdmin(node).forgetHost(in.getName()))
                        .thenCompose(forgotten -> streams.deleteAll())
                        .thenCompose(removed -> queues.list())
                        .thenCompose(all -> {
                            if (!existed && all.isEmpty()) throw TopologyRules.missingHost(in.getName());
                            CompletionStage<?> deleted = completedFuture(null);
                            for (QueueInfo queue : all)
                                if (queue.options().kind() != QueueOptions.Kind.EXCLUSIVE)
                                    deleted = deleted.thenCompose(earlier -> delete(queues, queue.name()));
                            return deleted.thenApply(done -> DeleteVirtualHostResponse.newBuilder()
                                    .setDeletedQueues(all.size())
                                    .build());
                        }));
    }

    @Override
    public CompletionStage<SetPolicyResponse> setPolicy(PolicyDefinition in) {
        NodeExchanges node = broker.get();
        HostPolicy policy = PolicyProtos.policy(in);
        policy.check();
        return new PolicyRights(node.context.space(), new QueueGuard(caller, node.context.guards()))
                .check(policy)
                .thenCompose(new PolicyAdmin(node)::set);
    }

    @Override
    public CompletionStage<ListPoliciesResponse> listPolicies(ListPoliciesRequest in) {
        return new PolicyAdmin(broker.get()).list(in);
    }

    @Override
    public CompletionStage<DeletePolicyResponse> deletePolicy(DeletePolicyRequest in) {
        return new PolicyAdmin(broker.get()).delete(in);
    }

    @Override
    public CompletionStage<CreateExchangeResponse> create(CreateExchangeRequest in) {
        Exchange exchange = ExchangeProtos.exchange(in.getExchange());
        return asNode(in.getVirtualHost())
                .thenCompose(host -> host.declare(exchange))
                .thenApply(done -> CreateExchangeResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<ListExchangesResponse> list(ListExchangesRequest in) {
        return open(in.getVirtualHost(), caller).thenCompose(Exchanges::list).thenApply(all -> {
            ListExchangesResponse.Builder page = ListExchangesResponse.newBuilder();
            return page.setNext(fill(
                            all.stream()
                                    .filter(each -> !in.hasName() || each.name().equals(in.getName()))
                                    .toList(),
                            in.getFrom(),
                            ExchangeProtos::definition,
                            (ExchangeDefinition each) -> page.addExchanges(each)))
                    .build();
        });
    }

    @Override
    public CompletionStage<DeleteExchangeResponse> delete(DeleteExchangeRequest in) {
        return asNode(in.getVirtualHost())
                .thenCompose(host -> host.find(in.getName()).thenCompose(found -> {
                    if (found.isEmpty())
                        throw TopologyRules.missing(hostName(in.getVirtualHost()), Endpoint.exchange(in.getName()));
                    return in.getIfUnused()
                            ? host.delete(in.getName(), Queues.Precondition.UNUSED)
                            : host.delete(in.getName());
                }))
                .thenApply(done -> DeleteExchangeResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<BindResponse> bind(BindRequest in) {
        Binding binding = ExchangeProtos.binding(in.getBinding());
        return asNode(in.getVirtualHost())
                .thenCompose(host -> in.getBinding().getGroup().isEmpty()
                        ? host.bind(binding)
                        : host.bindWithGroup(binding, in.getBinding().getGroup()))
                .thenApply(done -> BindResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<BindResponse> unbind(BindRequest in) {
        Binding binding = ExchangeProtos.binding(in.getBinding());
        return asNode(in.getVirtualHost())
                .thenCompose(host -> host.unbind(binding))
                .thenApply(done -> BindResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<ListBindingsResponse> listBindings(ListBindingsRequest in) {
        return open(in.getVirtualHost(), caller)
                .thenCompose(Exchanges::bindings)
                .thenApply(all -> in.hasEnd() ? withEnd(all, ExchangeProtos.endpoint(in.getEnd())) : all)
                .thenCombine(forwarderGroups(hostName(in.getVirtualHost())), (all, groups) -> {
                    ListBindingsResponse.Builder page = ListBindingsResponse.newBuilder();
                    return page.setNext(fill(
                                    all,
                                    in.getFrom(),
                                    binding -> ExchangeProtos.definition(binding).toBuilder()
                                            .setGroup(groups.getOrDefault(binding, ""))
                                            .build(),
                                    (BindingDefinition each) -> page.addBindings(each)))
                            .build();
                });
    }

    /** The share group that holds the position of each binding from a topic. */
    private CompletionStage<Map<Binding, String>> forwarderGroups(String host) {
        MetadataImage image = broker.get().context.metadata().image();
        return broker.get().read(topology -> topology.links()
                .filter(link -> link.host().equals(host)
                        && link.binding().source().kind() == Endpoint.Kind.TOPIC
                        && Objects.requireNonNull(link.instance()).existsIn(image))
                .collect(Collectors.toMap(Link::binding, TopicForwarder::group, (earlier, later) -> later)));
    }

    private static List<Binding> withEnd(List<Binding> all, Endpoint end) {
        return all.stream()
                .filter(each -> each.source().equals(end) || each.destination().equals(end))
                .toList();
    }

    @Override
    public CompletionStage<PublishToExchangeResponse> publish(PublishToExchangeRequest in) {
        QueueMessage message = QueueProtos.sentBy(caller.caller(), in.getMessage());
        return broker.get()
                .open(caller, hostName(in.getVirtualHost()), Connection.ofCall(caller.caller()))
                .thenCompose(
                        host -> host.publish(in.getExchange(), message).whenComplete((routed, failure) -> host.close()))
                .thenApply(routed -> PublishToExchangeResponse.newBuilder()
                        .setRouted(routed != Routed.UNROUTABLE)
                        .build());
    }

    @Override
    public CompletionStage<ListConnectionsResponse> listConnections(ListConnectionsRequest in) {
        NodeExchanges node = broker.get();
        CompletionStage<ListConnectionsResponse> all = completedFuture(ListConnectionsResponse.getDefaultInstance());
        MetadataImage image = node.context.metadata().image();
        for (NodeImage each : new TreeMap<>(image.nodes()).values()) {
            boolean isHere = each.id() == node.context.nodeId();
            if (!isHere && (in.getThisNodeOnly() || !each.status().serves())) continue;
            all = all.thenCombine(
                    isHere ? completedFuture(connectionsOf(node)) : connectionsOf(each),
                    (some, more) -> some.toBuilder()
                            .mergeFrom(more)
                            .setTotal(some.getTotal() + more.getTotal())
                            .build());
        }
        return all;
    }

    private CompletionStage<ListConnectionsResponse> connectionsOf(NodeImage peer) {
        return peers.apply(peer)
                .listConnections(ListConnectionsRequest.newBuilder()
                        .setThisNodeOnly(true)
                        .build())
                .toCompletableFuture()
                .copy()
                .orTimeout(PEER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(silent -> ListConnectionsResponse.newBuilder()
                        .addSilentNodes(peer.id())
                        .build());
    }

    private static ListConnectionsResponse connectionsOf(NodeExchanges node) {
        List<HostSession> sessions = node.connections.all();
        return ListConnectionsResponse.newBuilder()
                .setTotal(sessions.size())
                .addAllConnections(sessions.stream()
                        .sorted(Comparator.comparingLong(HostSession::openedMillis))
                        .limit(CONNECTIONS_MAX)
                        .map(session ->
                                describe(session).setNode(node.context.nodeId()).build())
                        .toList())
                .build();
    }

    private static MessagingConnection.Builder describe(HostSession session) {
        Connection.Facts facts = session.connection().facts();
        return MessagingConnection.newBuilder()
                .setProtocol(facts.protocol())
                .setPeer(facts.peer())
                .setName(Ascii.truncate(facts.name(), TEXT_CHARS_MAX, "..."))
                .setProduct(Ascii.truncate(facts.product(), TEXT_CHARS_MAX, "..."))
                .setPrincipal(session.login().caller().principal())
                .setVirtualHost(session.name())
                .setSinceMs(session.openedMillis())
                .setChannels(facts.channels())
                .setConsumers(facts.consumers())
                .setPublishedTotal(session.publishedTotal())
                .setBlocked(session.isBlocked());
    }

    private CompletionStage<HostExchanges> asNode(String host) {
        return open(host, broker.get().context.ownClient().get().login());
    }

    private CompletionStage<HostExchanges> open(String host, Login login) {
        NodeExchanges node = broker.get();
        return node.topology.whenCurrent(() -> {
            node.requireHost(hostName(host));
            return completedFuture(new HostExchanges(
                    node, hostName(host), new QueueGuard(login, node.context.guards()), node.queues, false));
        });
    }

    private static String hostName(String requested) {
        return requested.isEmpty() ? QueueName.DEFAULT_HOST : requested;
    }

    /** An auto-delete queue may have gone with its consumers meanwhile. */
    private static CompletionStage<Long> delete(Queues queues, String name) {
        return queues.delete(name)
                .exceptionallyCompose(failure -> CallFailure.of(failure).code() == Status.Code.NOT_FOUND
                        ? completedFuture(0L)
                        : failedFuture(failure));
    }

    /** Returns where the next page begins, or 0. */
    private static <T, M extends Message> int fill(List<T> all, int from, Function<T, M> convert, Consumer<M> page) {
        int next = from < 0 ? all.size() : from;
        for (int bytes = 0; next < all.size() && bytes < PAGE_BYTES; next++) {
            M entry = convert.apply(all.get(next));
            bytes += entry.getSerializedSize();
            page.accept(entry);
        }
        return next < all.size() ? next : 0;
    }
}
