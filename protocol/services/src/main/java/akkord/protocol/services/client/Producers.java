package akkord.protocol.services.client;

import akka.actor.typed.ActorSystem;
import akkord.protocol.grpc.v1.Producer;
import akkord.protocol.security.Caller;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.access.Login;
import com.google.common.hash.HashCode;
import com.typesafe.config.Config;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The node's pool of idempotent producers. Each serves one {@link Publisher} at a time, so a slow partition of one client does not
 * delay another. Producers are reused because every partition keeps state for every producer that has written to it. Any thread.
 */
final class Producers {

    /** A stream has the rights and quotas of the login that opened it, and ends when that login expires. */
    private record Owner(Caller caller, HashCode fingerprint, String clientId) {
        Owner(Login login) {
            this(login.caller(), login.fingerprint(), login.clientId());
        }
    }

    private record Idle(Owner owner, ProducerStream stream) {}

    private final ActorSystem<?> system;
    private final long waitingElementsMax;
    private final AtomicLong waitingElements = new AtomicLong();
    private final int inFlightMax;
    private final int idleMax;
    private final Duration timeout;
    /** Most recently used first. */
    private final Deque<Idle> idle = new ArrayDeque<>();

    Producers(ActorSystem<?> system, Config http) {
        this.system = system;
        waitingElementsMax =
                Math.max(http.getInt("produce.elements-max"), http.getLong("produce.waiting-elements-max"));
        inFlightMax = http.getInt("socket-in-flight-max");
        idleMax = http.getInt("produce.idle-producers-max");
        timeout = http.getDuration("produce.timeout");
    }

    int inFlightMax() {
        return inFlightMax;
    }

    Duration timeout() {
        return timeout;
    }

    /** Counts the records and their headers against the node's limit until {@code write} completes. */
    <T> CompletionStage<T> counted(long elements, Supplier<CompletionStage<T>> write) {
        long before = waitingElements.getAndAdd(elements);
        try {
            if (before >= waitingElementsMax)
                throw new CallFailure(
                        Status.Code.UNAVAILABLE,
                        "too many records wait on this node (akkord.http.produce.waiting-elements-max); these were not written, try again");
            return write.get().whenComplete((result, failure) -> waitingElements.addAndGet(-elements));
        } catch (RuntimeException refused) {
            waitingElements.addAndGet(-elements);
            throw refused;
        }
    }

    ProducerStream borrow(CallerServices client) {
        return takeIdle(new Owner(client.login()))
                .orElseGet(() -> new ProducerStream(system, client.service(Producer.class), inFlightMax));
    }

    private synchronized Optional<ProducerStream> takeIdle(Owner owner) {
        for (Iterator<Idle> all = idle.iterator(); all.hasNext(); ) {
            Idle next = all.next();
            if (!next.owner().equals(owner)) continue;
            all.remove();
            if (next.stream().isReusable()) return Optional.of(next.stream());
        }
        return Optional.empty();
    }

    synchronized void giveBack(CallerServices client, ProducerStream stream) {
        if (stream.isReusable()) idle.addFirst(new Idle(new Owner(client.login()), stream));
        else stream.close();
        if (idle.size() > idleMax) idle.removeLast().stream().close();
    }
}
