package akkord.protocol.door.http.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.actor.typed.ActorSystem;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpContext;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.format.JsonKeys;
import akkord.protocol.door.http.format.PostedRecord;
import akkord.protocol.door.http.format.RecordsReader;
import akkord.protocol.grpc.v1.Producer;
import akkord.protocol.security.Caller;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Lends producers to requests and sockets, each to one at a time, so that nobody waits for another's partition. They are used
 * again since every partition remembers every producer that has written to it. Any thread.
 */
public final class Producers {

    /** A stream has the rights and quotas of the request that opened it, and ends with that one's credentials. */
    private record Owner(Caller caller, HashCode credentials, Optional<String> clientId) {}

    private record Idle(Owner owner, ProducerStream stream) {}

    private final ActorSystem<?> system;
    private final int elementsMax;
    private final JsonKeys jsonKeys;
    private final long waitingElementsMax;
    private final AtomicLong waitingElements = new AtomicLong();
    private final int inFlightMax;
    private final int idleMax;
    private final Duration timeout;
    /** The one used last comes first. */
    private final Deque<Idle> idle = new ArrayDeque<>();

    public Producers(HttpContext context) {
        system = context.system();
        elementsMax = context.config().getInt("produce.elements-max");
        waitingElementsMax = Math.max(elementsMax, context.config().getLong("produce.waiting-elements-max"));
        inFlightMax = context.config().getInt("socket-in-flight-max");
        idleMax = context.config().getInt("produce.idle-producers-max");
        timeout = context.config().getDuration("produce.timeout");
        jsonKeys = JsonKeys.of(context.config().getBoolean("produce.normalize-json-keys"));
    }

    public RecordsReader reader(byte[] body) {
        return new RecordsReader(body, elementsMax, jsonKeys);
    }

    /** Holds nothing before its first write. */
    public Lease lease(HttpCall call) {
        HashCode credentials =
                Hashing.sha256().hashString(call.header("Authorization").orElse(""), UTF_8);
        return new Lease(new Owner(call.caller(), credentials, call.header("client-id")), call.service(Producer.class));
    }

    private synchronized Optional<ProducerStream> take(Owner owner) {
        for (Iterator<Idle> all = idle.iterator(); all.hasNext(); ) {
            Idle next = all.next();
            if (!next.owner().equals(owner)) continue;
            all.remove();
            if (next.stream().isReusable()) return Optional.of(next.stream());
        }
        return Optional.empty();
    }

    private synchronized void giveBack(Owner owner, ProducerStream stream) {
        if (stream.isReusable()) idle.addFirst(new Idle(owner, stream));
        else stream.close();
        if (idle.size() > idleMax) idle.removeLast().stream().close();
    }

    /** A producer, until it is given back. */
    public final class Lease {

        private final Owner owner;
        private final Producer producer;
        private @Nullable ProducerStream stream;
        private boolean isGivenBack;

        private Lease(Owner owner, Producer producer) {
            this.owner = owner;
            this.producer = producer;
        }

        /** Behind what was given before, with acks=all. Fails when no record was acknowledged. */
        public CompletionStage<Receipt> write(String topic, List<PostedRecord> records) {
            long elements = records.stream()
                    .mapToLong(posted -> 1 + posted.record().getHeadersCount())
                    .sum();
            long before = waitingElements.getAndAdd(elements);
            try {
                if (before >= waitingElementsMax)
                    throw new HttpError(
                            503,
                            "too many records wait on this node (akkord.http.produce.waiting-elements-max); these were not written, try again");
                return write(new Posting(topic, records))
                        .whenComplete((receipt, failure) -> waitingElements.addAndGet(-elements));
            } catch (RuntimeException refused) {
                waitingElements.addAndGet(-elements);
                throw refused;
            }
        }

        private CompletionStage<Receipt> write(Posting posting) {
            ProducerStream own = stream();
            return own.send(posting.requests())
                    .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((responses, failure) -> {
                        if (failure != null) own.end(failure);
                    })
                    .thenApply(posting::receipt);
        }

        public synchronized void giveBack() {
            if (stream != null) Producers.this.giveBack(owner, stream);
            stream = null;
            isGivenBack = true;
        }

        private synchronized ProducerStream stream() {
            if (isGivenBack) throw new HttpError(503, "the socket is about to close; these records were not written");
            if (stream == null || stream.hasEnded())
                stream = take(owner).orElseGet(() -> new ProducerStream(system, producer, inFlightMax));
            return stream;
        }
    }
}
