package akkord.sharding.schema;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akkord.actors.schema.PersistentRegistry;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.schema.SchemaCache;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.schema.SchemaLookup;
import akkord.protocol.schema.SchemaMessage.Command;
import akkord.protocol.schema.SchemaMessage.Invalidate;
import akkord.protocol.schema.SchemaMessage.Invalidated;
import akkord.protocol.schema.SchemaRegistry;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.time.Stages;
import akkord.sharding.ask.BesideController;
import akkord.sharding.ask.BesideController.Node;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** This node's {@link SchemaRegistry}: sends each request to the controller's node, and retries it while the registry moves. */
public final class RegistryLink implements SchemaRegistry, Reporter {

    private static final String SETTINGS = "akkord.schema-registry";

    /** After this, a request that may be repeated is sent again, because the controller may have moved. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final Node node;
    private final Executor afterPause;
    private final Config config;
    private final Duration timeout;
    private final int requestsMax;
    private final BesideController<Command> host;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicReference<Reporter> metrics = new AtomicReference<>(List::of);
    private volatile @Nullable SchemaCache cache;

    public RegistryLink(ActorSystem<?> system, Node node) {
        this.node = node;
        afterPause = task -> system.scheduler().scheduleOnce(RETRY_PAUSE, task, system.executionContext());
        config = system.settings().config().getConfig(SETTINGS);
        timeout = config.getDuration("request-timeout");
        requestsMax = config.getInt("requests-max");
        host = new BesideController<>(system, node, "schema-registry", Command.class, new Registry());
    }

    @Override
    public SchemaLookup lookup() {
        SchemaCache existing = cache;
        return existing != null ? existing : createCache();
    }

    private synchronized SchemaCache createCache() {
        SchemaCache created = cache;
        if (created == null) {
            long bytes = config.getBytes("cache-size");
            SchemaCache.Limits limits = new SchemaCache.Limits(
                    bytes > 0 ? bytes : Runtime.getRuntime().maxMemory() / 10,
                    config.getDuration("cache-refresh-interval").toNanos());
            created = new SchemaCache(this, limits, System::nanoTime);
            cache = created;
        }
        return created;
    }

    /** Empty unless the registry runs on this node. */
    @Override
    public List<Family> report() {
        return Objects.requireNonNull(metrics.get()).report();
    }

    private final class Registry implements BesideController.Hosted<Command> {

        @Override
        public Behavior<Command> behavior() {
            return PersistentRegistry.create(config, metrics::set);
        }

        @Override
        public void refuse(Command command) {
            command.replyTo().tell(unavailable("the schema registry moves to another node"));
        }

        @Override
        public void onNodeMessage(Object message) {
            if (!(message instanceof Invalidate changed)) return;
            SchemaCache existing = cache;
            if (existing != null) existing.invalidate(changed.subjects(), changed.ids());
            changed.replyTo().tell(new Invalidated(node.id()));
        }

        @Override
        public void onStopped() {
            metrics.set(List::of);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the registry answers each request with its type of reply, or refuses it
    public <R extends SchemaReply> CompletableFuture<R> ask(SchemaRequest.For<R> request) {
        CompletableFuture<SchemaReply> reply = requests.incrementAndGet() <= requestsMax
                ? sendWithRetries(request)
                : CompletableFuture.completedFuture(unavailable("this node has " + requestsMax
                        + " requests to the schema registry in flight (" + SETTINGS + ".requests-max); try again"));
        return reply.thenApply(answer -> {
            requests.decrementAndGet();
            if (answer instanceof SchemaReply.Refused refused)
                throw new SchemaException(refused.error(), refused.message());
            return (R) answer;
        });
    }

    private CompletableFuture<SchemaReply> sendWithRetries(SchemaRequest request) {
        Duration atMost = request.repeatable() ? timeout : Duration.ZERO;
        return Stages.retry(() -> send(request), RegistryLink::isUnanswered, RETRY_PAUSE, atMost, Runnable::run)
                .toCompletableFuture()
                .handle((reply, lost) -> {
                    if (!isUnanswered(reply, lost)) return reply;
                    if (!request.repeatable())
                        return unavailable("the schema registry did not confirm the change, which may have been made");
                    return unavailable("the schema registry did not answer within " + timeout.toMillis()
                            + " ms; it needs a majority of the journal's voters");
                });
    }

    private static boolean isUnanswered(@Nullable SchemaReply reply, @Nullable Throwable lost) {
        return lost != null
                || (reply instanceof SchemaReply.Refused refused && refused.error() == SchemaError.UNAVAILABLE);
    }

    private CompletableFuture<SchemaReply> send(SchemaRequest request) {
        int controller = host.controller();
        // The registry on this node refuses the commands that it loses, and a large one needs seconds to recover.
        boolean mayBeLost = controller != node.id();
        return host.ask(
                controller,
                request.repeatable() && mayBeLost ? ATTEMPT_TIMEOUT : timeout,
                replyTo -> new Command(request, replyTo));
    }

    private static SchemaReply unavailable(String message) {
        return new SchemaReply.Refused(SchemaError.UNAVAILABLE, message);
    }

    @Override
    public CompletableFuture<Void> invalidate(List<String> subjects, List<Integer> ids) {
        Duration atMost = config.getDuration("invalidation-timeout");
        return new Invalidation(
                        node.metadata()::image,
                        other ->
                                host.<Invalidated>ask(other, atMost, replyTo -> new Invalidate(subjects, ids, replyTo)),
                        afterPause)
                .deliver(node.id());
    }
}
