package akkord.protocol.services.node;

import akka.actor.typed.ActorSystem;
import akkord.protocol.grpc.health.v1.Health;
import akkord.protocol.grpc.v1.Mqtt;
import akkord.protocol.grpc.v1.Peers;
import akkord.protocol.grpc.v1.Relay;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.roster.RecentReads;
import akkord.protocol.security.authentication.AuthenticationException;
import akkord.protocol.security.authorization.AuditLog;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.protocol.services.access.DoorSecurity;
import akkord.protocol.services.access.GuardContext;
import akkord.protocol.services.access.GuardedServices;
import akkord.protocol.services.access.GuardedServices.Service;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.access.LoginRequest;
import akkord.protocol.services.access.Logins;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.client.Clients;
import akkord.protocol.services.fanout.SharedReader;
import akkord.protocol.services.fetch.RemoteFetch;
import akkord.protocol.services.rights.MethodRights;
import akkord.protocol.services.rights.MethodRow;
import akkord.protocol.services.space.SpaceAccess;
import akkord.protocol.time.Stages;
import akkord.protocol.websocket.WebSocketEndpoint;
import com.google.common.base.Suppliers;
import io.grpc.Status;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a door gets from its node. It collects the services of all modules, and hands them out behind their rights, as a {@link Client}.
 * Any thread.
 */
public sealed class NodeServices permits OwnServices {

    private static final Logger LOG = LoggerFactory.getLogger(NodeServices.class);

    private final ActorSystem<?> system;
    private final DoorSecurity security;
    private final Map<String, MethodRow> rights;
    private final GuardedServices guarded;
    private final Clients clients;
    private final MetadataCache metadata;
    private final HealthService health;
    private final List<WebSocketEndpoint> webSockets = new CopyOnWriteArrayList<>();
    private final Supplier<SharedReader> sharedReader;
    private volatile Supplier<Mqtt> mqtt = () -> refusing(Mqtt.class, "this node has no MQTT");
    private volatile @Nullable SpaceAccess space;

    public NodeServices(
            ActorSystem<?> system,
            DoorSecurity security,
            List<ServiceModule> modules,
            GuardContext guards,
            Clients clients,
            RemoteFetch fetch) {
        this.system = system;
        this.clients = clients;
        this.security = security;
        metadata = guards.metadata();
        List<Service<?>> all = new ArrayList<>();
        modules.forEach(module -> all.addAll(module.services()));
        all.add(Service.perCaller(Mqtt.name, Mqtt.class, caller -> mqtt.get()));
        rights = modules.stream()
                .flatMap(module -> module.rights().stream())
                .collect(Collectors.toUnmodifiableMap(MethodRow::method, row -> row));
        health = new HealthService(all.stream()
                .map(Service::name)
                .filter(name -> !name.equals(Peers.name) && !name.equals(Relay.name))
                .collect(Collectors.toSet()));
        all.add(new Service<>(Health.name, Health.class, health));
        guarded = new GuardedServices(all, rights, guards);
        sharedReader = Suppliers.memoize(() -> new SharedReader(system, metadata, ownClient(), fetch, security));
    }

    private static <S> S refusing(Class<S> service, String why) {
        return service.cast(Proxy.newProxyInstance(
                service.getClassLoader(), new Class<?>[] {service}, (proxy, method, arguments) -> {
                    throw Status.FAILED_PRECONDITION.withDescription(why).asRuntimeException();
                }));
    }

    /** Returns the rights that each method requires, by its gRPC name. */
    public Map<String, MethodRow> rights() {
        return rights;
    }

    /**
     * Logs a client in by the rules of the port that it came to, and logs a refusal with its reason.
     *
     * @return fails with UNAUTHENTICATED, or with UNAVAILABLE if the credentials cannot be checked now
     */
    public CompletionStage<Client> logIn(ListenerSecurity listener, LoginRequest request) {
        return logins(listener).check(request).handle((login, failure) -> {
            if (failure == null) {
                AuditLog.loggedIn(login.caller(), listener.name());
                return client(login);
            }
            AuditLog.loginFailed(request.address(), listener.name(), Stages.cause(failure));
            if (Stages.cause(failure) instanceof AuthenticationException refused)
                LOG.info("refusing the login of {}: {}", request.address().getHostAddress(), refused.reason());
            throw CallFailure.of(Logins.refusal(failure));
        });
    }

    /** For a door that authenticates every request, and so orders the checks and limits the logging itself. */
    public Logins logins(ListenerSecurity listener) {
        return new Logins(listener, metadata, system.executionContext());
    }

    public Client client(Login login) {
        return clients.of(guarded.of(login));
    }

    /** Returns a client whose reading calls appear in the list of clients. */
    public Client client(Login login, RecentReads reads) {
        return clients.of(guarded.of(login, reads));
    }

    Client ownClient() {
        return client(Login.OWN);
    }

    /** Sets the parts that MQTT's module brings, before any door is prepared. Calls reach the service behind {@link MethodRights}. */
    public void serveSpace(SpaceAccess access, Supplier<Mqtt> service) {
        space = access;
        mqtt = service;
    }

    public SpaceAccess space() {
        return Objects.requireNonNull(space, "the node has no publish/subscribe space");
    }

    /** Created at the first call. */
    public SharedReader sharedReader() {
        return sharedReader.get();
    }

    public MetadataCache metadata() {
        return metadata;
    }

    public Clients clients() {
        return clients;
    }

    public ActorSystem<?> system() {
        return system;
    }

    /** TLS, the authorizer and the quotas, for a door's sockets. */
    public DoorSecurity security() {
        return security;
    }

    /** Has the HTTP port serve a door's protocol over WebSocket. Call it while the door is prepared, before any door opens. */
    public void addWebSocket(WebSocketEndpoint endpoint) {
        webSockets.add(endpoint);
    }

    public List<WebSocketEndpoint> webSockets() {
        return List.copyOf(webSockets);
    }

    public HealthService health() {
        return health;
    }
}
