package akkord.protocol.door.http.consumer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.Cancellable;
import akkord.protocol.door.http.HttpContext;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.security.Caller;
import akkord.protocol.security.CallerLimit;
import akkord.protocol.services.client.HeldRecords;
import akkord.protocol.time.SteadyTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** This node's consumer instances. Each is visible only to the principal that created it. Thread-safe. */
final class ConsumerInstances {

    /** The number of idle checks within one idle timeout. */
    private static final int SWEEPS = 10;

    record Key(String principal, String group, String name) {}

    private static final class Entry {
        private final ConsumerInstance instance;
        private final Caller creator;
        private int requests;
        private long usedMillis = SteadyTime.millis();

        Entry(Caller creator, ConsumerInstance instance) {
            this.creator = creator;
            this.instance = instance;
        }
    }

    private final HttpContext context;
    private final ConsumerSettings settings;
    private final HeldRecords held;
    private final Cancellable sweeps;
    private final Map<Key, Entry> entries = new HashMap<>();
    private final CallerLimit limit;
    private boolean isClosed;

    ConsumerInstances(HttpContext context, ConsumerSettings settings, HeldRecords held) {
        this.held = held;
        this.limit = new CallerLimit(settings.instancesMax());
        this.context = context;
        this.settings = settings;
        Duration interval = settings.idleTimeout().dividedBy(SWEEPS);
        sweeps = context.system()
                .scheduler()
                .scheduleWithFixedDelay(
                        interval,
                        interval,
                        () -> closeAll(this::isIdle),
                        context.system().executionContext());
    }

    /** Completes when all have left their groups. */
    synchronized CompletionStage<Void> close() {
        isClosed = true;
        sweeps.cancel();
        return closeAll(entry -> true);
    }

    synchronized void create(Caller caller, ConsumerOptions options) {
        Key key = new Key(caller.principal(), options.group(), options.name());
        if (isClosed) throw new HttpError(503, "this node is stopping; ask another one");
        if (entries.containsKey(key))
            throw new HttpError(40902, "this node has a consumer \"" + key.name() + "\" in that group already");
        if (!limit.tryAcquire(caller))
            throw new HttpError(
                    503,
                    "this node has " + entries.size()
                            + " consumers (akkord.http.consumers.instances-max); delete some, or ask another node");
        entries.put(key, new Entry(caller, new ConsumerInstance(context, settings, options, held.share())));
    }

    /** The instance does not expire during the request. */
    <T> CompletionStage<T> use(Key key, Function<ConsumerInstance, CompletionStage<T>> request) {
        Entry entry = begin(key);
        return completedFuture(entry.instance).thenCompose(request).whenComplete((answer, failure) -> end(entry));
    }

    synchronized ConsumerInstance remove(Key key) {
        Entry entry = entries.remove(key);
        if (entry == null) throw unknown(key.name());
        limit.release(entry.creator);
        return entry.instance;
    }

    static HttpError unknown(String name) {
        return new HttpError(
                40403,
                "this node has no consumer \"" + name
                        + "\" of yours in that group; use its base_uri, or create it anew if it was idle or its node has stopped");
    }

    private synchronized Entry begin(Key key) {
        Entry entry = entries.get(key);
        if (entry == null) throw unknown(key.name());
        if (entry.requests >= settings.waitingMax())
            throw new HttpError(429, entry.requests + " requests wait for this consumer; send one after the other");
        entry.requests++;
        return entry;
    }

    private synchronized void end(Entry entry) {
        entry.requests--;
        entry.usedMillis = SteadyTime.millis();
    }

    private boolean isIdle(Entry entry) {
        return entry.requests == 0
                && SteadyTime.millis() - entry.usedMillis
                        >= settings.idleTimeout().toMillis();
    }

    private synchronized CompletionStage<Void> closeAll(Predicate<Entry> which) {
        List<CompletableFuture<Void>> closed = new ArrayList<>();
        for (Iterator<Entry> all = entries.values().iterator(); all.hasNext(); ) {
            Entry entry = all.next();
            if (!which.test(entry)) continue;
            all.remove();
            limit.release(entry.creator);
            closed.add(entry.instance.close().toCompletableFuture());
        }
        return CompletableFuture.allOf(closed.toArray(CompletableFuture[]::new));
    }
}
