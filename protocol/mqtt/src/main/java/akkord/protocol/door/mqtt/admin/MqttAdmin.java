package akkord.protocol.door.mqtt.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.config.BrokerSpaceKeys;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.cluster.Broker;
import akkord.protocol.door.mqtt.cluster.MqttTopics;
import akkord.protocol.door.mqtt.cluster.StateStore;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Pages;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.AlterNodeConfigRequest;
import akkord.protocol.grpc.v1.Cluster;
import akkord.protocol.grpc.v1.JoinSpacesRequest;
import akkord.protocol.grpc.v1.JoinSpacesResponse;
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
import akkord.protocol.grpc.v1.MqttListedSession;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttRoute;
import akkord.protocol.grpc.v1.MqttRule;
import akkord.protocol.grpc.v1.MqttShardEntry;
import akkord.protocol.grpc.v1.MqttStoredRoute;
import akkord.protocol.grpc.v1.ReadMqttShardsRequest;
import akkord.protocol.grpc.v1.ReadMqttShardsResponse;
import akkord.protocol.grpc.v1.RemoveMqttRouteRequest;
import akkord.protocol.grpc.v1.RemoveMqttRouteResponse;
import akkord.protocol.grpc.v1.RemoveMqttRuleRequest;
import akkord.protocol.grpc.v1.RemoveMqttRuleResponse;
import akkord.protocol.grpc.v1.SetMqttRouteRequest;
import akkord.protocol.grpc.v1.SetMqttRouteResponse;
import akkord.protocol.grpc.v1.SetMqttRuleRequest;
import akkord.protocol.grpc.v1.SetMqttRuleResponse;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.Principals;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.space.SpaceAccess;
import com.google.common.base.Throwables;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Changes and lists the state that all nodes share. Every call first catches up with the state topic. */
public final class MqttAdmin implements Mqtt {

    private static final int NAME_BYTES_MAX = 1024;
    private static final int KICKS_MAX = 1000;

    private final Broker broker;
    private final StateStore state;
    private final Listings listings;

    public MqttAdmin(Broker broker) {
        this.broker = broker;
        state = broker.state();
        listings = new Listings(broker);
    }

    @Override
    public CompletionStage<SetMqttRouteResponse> setRoute(SetMqttRouteRequest in) {
        MqttRoute route = in.getRoute();
        checkFilter(route.getFilter());
        TopicName.refusal(route.getTopic()).ifPresent(why -> {
            throw refusal(Status.INVALID_ARGUMENT, why.message());
        });
        if (route.getTopic().startsWith("__"))
            throw refusal(Status.INVALID_ARGUMENT, "topics that begin with __ are the cluster's own; choose another");
        return change(() -> {
                    checkRoomFor(route);
                    return broker.topics()
                            .create(route.getTopic())
                            .thenCompose(created -> ends(route.getTopic()))
                            .thenCompose(ends -> state.update(withRoute(route, ends)));
                })
                .thenApply(done -> SetMqttRouteResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<RemoveMqttRouteResponse> removeRoute(RemoveMqttRouteRequest in) {
        return current().thenCompose(synced -> {
            if (state.routes().active().stream()
                    .noneMatch(route -> route.getFilter().equals(in.getFilter())))
                throw refusal(Status.NOT_FOUND, "there is no route for the filter " + Reason.quoted(in.getFilter()));
            return change(() -> state.update(withoutRoutes(in.getFilter())))
                    .thenApply(done -> RemoveMqttRouteResponse.getDefaultInstance());
        });
    }

    @Override
    public CompletionStage<ListMqttRoutesResponse> listRoutes(ListMqttRoutesRequest in) {
        return current().thenApply(synced -> {
            ListMqttRoutesResponse.Builder routes = ListMqttRoutesResponse.newBuilder()
                    .setDefaultTopic(state.routes().defaultTopic());
            for (MqttStoredRoute route : state.routes().active())
                routes.addRoutesBuilder().setFilter(route.getFilter()).setTopic(route.getTopic());
            return routes.build();
        });
    }

    @Override
    public CompletionStage<SetMqttRuleResponse> setRule(SetMqttRuleRequest in) {
        MqttRule rule = in.getRule();
        checkFilter(rule.getFilter());
        String principal = rule.getPrincipal();
        if (!Principals.isValid(principal) || principal.contains("\0") || isTooLong(principal))
            throw refusal(
                    Status.INVALID_ARGUMENT,
                    "a principal is User:NAME, User:*, Group:NAME or Role:NAME, of at most " + NAME_BYTES_MAX
                            + " bytes");
        if (!rule.getPublish() && !rule.getSubscribe())
            throw refusal(Status.INVALID_ARGUMENT, "a rule applies to publishing, to subscribing, or to both");
        return change(() -> {
                    if (!exists(rule)
                            && state.rules().all().size() >= broker.settings().rulesMax())
                        throw refusal(
                                Status.RESOURCE_EXHAUSTED,
                                "there are " + broker.settings().rulesMax() + " rules (akkord.mqtt.rules-max)");
                    return state.update(List.of(StateKey.rule(rule).set(rule)));
                })
                .thenApply(done -> SetMqttRuleResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<RemoveMqttRuleResponse> removeRule(RemoveMqttRuleRequest in) {
        MqttRule rule = MqttRule.newBuilder()
                .setPrincipal(in.getPrincipal())
                .setFilter(in.getFilter())
                .build();
        return current().thenCompose(synced -> {
            if (!exists(rule))
                throw refusal(
                        Status.NOT_FOUND,
                        "there is no rule for " + Reason.quoted(in.getPrincipal()) + " and the filter "
                                + Reason.quoted(in.getFilter()));
            return change(() -> state.update(List.of(StateKey.rule(rule).delete())))
                    .thenApply(done -> RemoveMqttRuleResponse.getDefaultInstance());
        });
    }

    @Override
    public CompletionStage<ListMqttRulesResponse> listRules(ListMqttRulesRequest in) {
        return current().thenApply(synced -> ListMqttRulesResponse.newBuilder()
                .addAllRules(state.rules().all())
                .build());
    }

    @Override
    public CompletionStage<ListMqttClientsResponse> listClients(ListMqttClientsRequest in) {
        requirePort();
        return isUsed()
                ? change(() -> listings.clients(in))
                : completedFuture(ListMqttClientsResponse.getDefaultInstance());
    }

    /** Marks the connection as offline, which its node takes as the order to close it. */
    @Override
    public CompletionStage<KickMqttClientResponse> kickClient(KickMqttClientRequest in) {
        requirePort();
        if (in.hasPrefix() && !in.getClientId().isEmpty())
            throw refusal(Status.INVALID_ARGUMENT, "give a client id or a prefix, not both");
        if (in.hasOfflineForMs() && !(in.hasPrefix() && in.getEndSession()))
            throw refusal(
                    Status.INVALID_ARGUMENT, "offline_for_ms needs a prefix, which may be empty, and end_session");
        if (in.hasPrefix())
            return isUsed() ? change(() -> kickAll(in)) : completedFuture(KickMqttClientResponse.getDefaultInstance());
        if (!isUsed()) throw unknown(in);
        return change(() -> listings.sessions(in.getClientId(), "", 0).thenCompose(page -> {
            if (page.getEntriesCount() == 0 || !page.getEntries(0).getKey().equals(in.getClientId())) throw unknown(in);
            if (!owner(page.getEntries(0)).isOnline() && !in.getEndSession())
                throw refusal(
                        Status.NOT_FOUND,
                        "the client " + Reason.quoted(in.getClientId()) + " has a session, but is not connected");
            return kick(List.of(page.getEntries(0)), in).thenApply(KickMqttClientResponse.Builder::build);
        }));
    }

    @Override
    public CompletionStage<ListMqttRetainedResponse> listRetained(ListMqttRetainedRequest in) {
        requirePort();
        if (!in.getPrefix().isEmpty() && !in.getPrefix().endsWith("/"))
            throw refusal(Status.INVALID_ARGUMENT, "a prefix is empty, or ends with /");
        return broker.topics().exists(MqttTopics.RETAINED)
                ? change(() -> listings.retained(in))
                : completedFuture(ListMqttRetainedResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<ReadMqttShardsResponse> readShards(ReadMqttShardsRequest in) {
        return broker.held().read(in);
    }

    /** The start is stored first, so that the existing bindings get every message from the join on. */
    @Override
    public CompletionStage<JoinSpacesResponse> joinSpaces(JoinSpacesRequest in) {
        SpaceAccess access = broker.services().space();
        if (access.isJoined()) return completedFuture(JoinSpacesResponse.getDefaultInstance());
        AlterNodeConfigRequest join = AlterNodeConfigRequest.newBuilder()
                .setAllNodes(true)
                .putSet(BrokerSpaceKeys.JOINED, "true")
                .build();
        Duration timeout = broker.settings().stateTimeout();
        return inTime(broker.space()
                .end()
                .thenCompose(broker.space()::storeStart)
                .thenCompose(stored ->
                        broker.services().ownClient().service(Cluster.class).alterConfig(join))
                .thenCompose(altered -> broker.metadata().await(access::isJoined, timeout))
                .thenCompose(image -> broker.metadata().awaitServingEverywhere(image.version(), List.of(), timeout))
                .thenApply(known ->
                        JoinSpacesResponse.newBuilder().setChanged(true).build()));
    }

    private void requirePort() {
        if (!broker.hasPort())
            throw refusal(
                    Status.FAILED_PRECONDITION,
                    "MQTT is off on this node: start it with --mqtt-port 1883, or call a node that serves MQTT");
    }

    private CompletionStage<KickMqttClientResponse> kickAll(KickMqttClientRequest in) {
        return listings.sessions(in.getPrefix(), in.getAfter(), KICKS_MAX).thenCompose(page -> {
            long nowMillis = System.currentTimeMillis();
            List<MqttShardEntry> selected = page.getEntriesList().stream()
                    .filter(entry -> isSelected(owner(entry), in, nowMillis))
                    .toList();
            return kick(selected, in)
                    .thenApply(response ->
                            (page.hasScannedTo() ? response.setContinueAfter(page.getScannedTo()) : response).build());
        });
    }

    private static boolean isSelected(Owner owner, KickMqttClientRequest in, long nowMillis) {
        if (owner.isOnline()) return !in.hasOfflineForMs();
        long offlineMillis = Math.max(0, nowMillis - owner.presence().getSinceMs());
        return in.getEndSession()
                && !owner.hasExpired(nowMillis)
                && Long.compareUnsigned(offlineMillis, in.getOfflineForMs()) >= 0;
    }

    private CompletionStage<KickMqttClientResponse.Builder> kick(
            List<MqttShardEntry> sessions, KickMqttClientRequest in) {
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        for (MqttShardEntry entry : sessions) {
            Owner owner = owner(entry);
            MqttPresence.Builder kicked =
                    owner.offline(System.currentTimeMillis()).setKicked(true);
            if (in.getEndSession()) kicked.setSessionExpirySeconds(0);
            StateChange change =
                    StateKey.presence(entry.getKey(), owner.token()).set(kicked.build());
            writes.add(state.write(Shards.of(entry.getKey()), List.of(change)).toCompletableFuture());
        }
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
                .thenCompose(written -> broker.watches().sync())
                .thenApply(synced -> KickMqttClientResponse.newBuilder().setKicked(sessions.size()));
    }

    private static Owner owner(MqttShardEntry entry) {
        MqttListedSession session = Pages.value(entry, MqttListedSession.parser());
        return new Owner(session.getToken(), session.getPresence(), null);
    }

    private static RuntimeException unknown(KickMqttClientRequest in) {
        return refusal(Status.NOT_FOUND, "there is no client or session " + Reason.quoted(in.getClientId()));
    }

    private boolean isUsed() {
        return broker.topics().exists(MqttTopics.STATE);
    }

    /** A listing creates no topic. */
    private CompletionStage<Void> current() {
        return isUsed() ? change(() -> completedFuture(null)) : completedFuture(null);
    }

    private <T> CompletionStage<T> change(Supplier<CompletionStage<T>> write) {
        return inTime(broker.ready().thenCompose(ready -> state.sync()).thenCompose(synced -> write.get()));
    }

    /** The gRPC port takes a {@link CallFailure} for a fault of the node, so it becomes a status here. */
    private <T> CompletionStage<T> inTime(CompletionStage<T> own) {
        return own.toCompletableFuture()
                .orTimeout(broker.settings().stateTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Throwables.getRootCause(failure) instanceof CallFailure why
                                ? refusal(why.code().toStatus(), why.getMessage())
                                : failure));
    }

    private CompletionStage<List<MqttOffset>> ends(String name) {
        TopicImage topic = broker.metadata()
                .image()
                .topic(name)
                .orElseThrow(() -> refusal(Status.NOT_FOUND, "topic " + name + " has just been deleted"));
        List<TopicPartition> partitions = IntStream.range(0, topic.partitions().size())
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
        return broker.services().ownClient().topics().allBounds(partitions).thenApply(all -> all.entrySet().stream()
                .map(each -> Offsets.stored(
                        new TopicIdPartition(topic.id(), each.getKey().partition()),
                        each.getValue().at(each.getValue().end())))
                .toList());
    }

    /** A route that is set again keeps its start, which offline sessions may still need. */
    private List<StateChange> withRoute(MqttRoute route, List<MqttOffset> ends) {
        MqttStoredRoute.Builder next = MqttStoredRoute.newBuilder()
                .setFilter(route.getFilter())
                .setTopic(route.getTopic())
                .addAllStart(ends);
        StateKey key = StateKey.route(route.getFilter(), route.getTopic());
        for (MqttStoredRoute old : state.routes().stored())
            if (key(old).equals(key) && !isForgotten(old)) next.addAllStart(old.getStartList());
        List<MqttOffset> start = Offsets.stored(Offsets.of(next.getStartList()));
        List<StateChange> changes = new ArrayList<>(
                List.of(key.set(next.clearStart().addAllStart(start).build())));
        withoutRoutes(route.getFilter()).stream()
                .filter(change -> !change.key().equals(key))
                .forEach(changes::add);
        return changes;
    }

    /** Marks the filter's routes as removed, and deletes the routes that were removed long ago. */
    private List<StateChange> withoutRoutes(String filter) {
        List<StateChange> changes = new ArrayList<>();
        for (MqttStoredRoute route : state.routes().stored()) {
            if (isForgotten(route)) changes.add(key(route).delete());
            else if (route.getRemovedMs() == 0 && route.getFilter().equals(filter))
                changes.add(key(route)
                        .set(route.toBuilder()
                                .setRemovedMs(System.currentTimeMillis())
                                .build()));
        }
        return changes;
    }

    private boolean isForgotten(MqttStoredRoute route) {
        return route.getRemovedMs() != 0
                && System.currentTimeMillis() - route.getRemovedMs()
                        >= broker.settings().backlogRetention().toMillis();
    }

    private void checkRoomFor(MqttRoute route) {
        long others = state.routes().active().stream()
                .filter(old -> !old.getFilter().equals(route.getFilter()))
                .count();
        if (others >= broker.settings().routesMax())
            throw refusal(Status.RESOURCE_EXHAUSTED, "there are " + others + " routes (akkord.mqtt.routes-max)");
    }

    private boolean exists(MqttRule rule) {
        return state.rules().all().stream()
                .anyMatch(other -> StateKey.rule(other).equals(StateKey.rule(rule)));
    }

    private void checkFilter(String filter) {
        if (TopicFilters.isShared(filter) || isTooLong(filter))
            throw refusal(
                    Status.INVALID_ARGUMENT,
                    "a filter has at most " + NAME_BYTES_MAX + " bytes, and does not begin with $share/");
        TopicFilters.problem(filter, broker.settings().session().packets().topicLevelsMax())
                .ifPresent(why -> {
                    throw refusal(Status.INVALID_ARGUMENT, why);
                });
    }

    private static boolean isTooLong(String name) {
        return name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX;
    }

    private static StateKey key(MqttStoredRoute route) {
        return StateKey.route(route.getFilter(), route.getTopic());
    }

    private static RuntimeException refusal(Status status, String why) {
        return status.withDescription(why).asRuntimeException();
    }
}
