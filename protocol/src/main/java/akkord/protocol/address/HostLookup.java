package akkord.protocol.address;

import akkord.protocol.security.Hosts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Resolves the host names of nodes on threads of its own, because the JDK's resolver blocks for as long as the name server takes.
 * Each host has at most one lookup, and so one thread, at a time. Any thread; no method blocks.
 */
public final class HostLookup {

    /** Uses the JDK's resolver and its cache. */
    public static final HostLookup SYSTEM = new HostLookup(InetAddress::getAllByName, Duration.ofMillis(100));

    /** A blocking resolver. */
    @FunctionalInterface
    public interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private final Resolver resolver;
    private final Executor afterPatience;
    private final Executor threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "akkord-host-lookup");
        thread.setDaemon(true);
        return thread;
    });
    private final Map<String, CompletableFuture<List<InetAddress>>> running = new ConcurrentHashMap<>();
    private final Map<String, InetAddress> lastKnown = new ConcurrentHashMap<>();

    /** @param patience how long {@link #toConnect} waits for the name server if the host's previous address is known */
    public HostLookup(Resolver resolver, Duration patience) {
        this.resolver = resolver;
        this.afterPatience = CompletableFuture.delayedExecutor(patience.toNanos(), TimeUnit.NANOSECONDS, Runnable::run);
    }

    /**
     * All present addresses of the host; fails with {@link UnknownHostException}.
     *
     * @param host a name or an IP address
     */
    public CompletionStage<List<InetAddress>> all(String host) {
        InetAddress literal = Hosts.address(host);
        if (literal != null) return CompletableFuture.completedFuture(List.of(literal));
        CompletableFuture<List<InetAddress>> lookup = new CompletableFuture<>();
        CompletableFuture<List<InetAddress>> shared = running.putIfAbsent(host, lookup);
        if (shared != null) return shared.copy();
        threads.execute(() -> resolve(host, lookup));
        return lookup.copy();
    }

    /** The address to connect to. If the name server is slow it is the previous one, so that failover does not wait for DNS. */
    public CompletionStage<InetAddress> toConnect(String host) {
        InetAddress previous = lastKnown.get(host);
        CompletableFuture<InetAddress> address =
                all(host).thenApply(addresses -> addresses.get(0)).toCompletableFuture();
        if (previous != null && !address.isDone()) afterPatience.execute(() -> address.complete(previous));
        return address;
    }

    private void resolve(String host, CompletableFuture<List<InetAddress>> lookup) {
        try {
            List<InetAddress> addresses = List.of(resolver.resolve(host));
            lastKnown.put(host, addresses.get(0));
            running.remove(host, lookup);
            lookup.complete(addresses);
        } catch (UnknownHostException | RuntimeException failure) {
            running.remove(host, lookup);
            lookup.completeExceptionally(failure);
        }
    }
}
