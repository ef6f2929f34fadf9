package akkord.protocol.door.kafka.connection;

import akkord.protocol.net.Mute;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.Caller;
import akkord.protocol.security.QuotaKind;
import io.netty.util.AttributeKey;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.FetchRequest;
import org.jspecify.annotations.Nullable;

/**
 * One request of a client that may have quotas. As in Kafka (KIP-219), the response is sent at once with the throttle
 * time, and the connection is not read for that time. No thread blocks and there is no shared queue.
 */
final class ThrottledCall {
    private static final AttributeKey<Boolean> HAS_PRODUCED = AttributeKey.valueOf(ThrottledCall.class, "produced");
    private static final AttributeKey<Boolean> HAS_FETCHED = AttributeKey.valueOf(ThrottledCall.class, "fetched");

    private final QuotaLedger quotas;
    private final Call call;
    private final Caller caller;
    private final String clientId;
    private final AtomicLong pauseEndsNanos = new AtomicLong(System.nanoTime());
    private volatile Map<String, Long> partitionsByTopic = Map.of();

    private ThrottledCall(QuotaLedger quotas, Call call) {
        this.quotas = quotas;
        this.call = call;
        this.caller = call.caller();
        this.clientId = Objects.requireNonNullElse(call.clientId(), "");
    }

    /** Null where nothing is counted: without quotas, for nodes and followers, and for logins. */
    static @Nullable ThrottledCall of(QuotaLedger quotas, Call call, ApiMessage request) {
        boolean exempt = !quotas.concerns(call.caller())
                || call.key() == ApiKeys.SASL_HANDSHAKE
                || !call.connection().login().isKnown()
                || (request instanceof FetchRequestData fetch && FetchRequest.replicaId(fetch) >= 0);
        return exempt ? null : new ThrottledCall(quotas, call);
    }

    /**
     * Runs {@code dispatch} now, or after the request's delay if there is memory to hold the request. Event loop only.
     */
    void whenDue(ApiMessage request, Mute mute, Runnable dispatch) {
        long nanos = holdNanos(request);
        if (nanos == 0 || !quotas.waitingRoom().tryAcquire(call.frameBytes())) {
            dispatch.run();
            return;
        }
        call.onHurry(mute::lift);
        mute.hold(nanos, () -> {
            quotas.waitingRoom().release(call.frameBytes());
            dispatch.run();
        });
    }

    /**
     * How long to delay the request. Refusing records would endanger their order, so a new connection's first Produce
     * waits out the throttle instead, for at most half of the client's timeout, after which the client would resend it.
     */
    private long holdNanos(ApiMessage request) {
        if (!(request instanceof ProduceRequestData produce) || !isFirst(HAS_PRODUCED)) return 0;
        return Math.min(
                quotas.use(caller, clientId, QuotaKind.PRODUCER_BYTE_RATE, 0),
                TimeUnit.MILLISECONDS.toNanos(Math.max(0, produce.timeoutMs() / 2)));
    }

    /** Runs {@code handler} unless a quota refuses the request, and charges its time on this thread. */
    void handle(ApiMessage request, Runnable handler) {
        long began = System.nanoTime();
        if (admit(request)) handler.run();
        use(QuotaKind.REQUEST_PERCENTAGE, System.nanoTime() - began);
    }

    private boolean admit(ApiMessage request) {
        if (call.key() == ApiKeys.PRODUCE) use(QuotaKind.PRODUCER_BYTE_RATE, call.frameBytes());
        if (request instanceof FetchRequestData fetch) return admitFetch(fetch);
        if (request instanceof ShareFetchRequestData fetch)
            fetch.setMaxBytes(Math.min(fetch.maxBytes(), fetchBytesMax()));
        partitionsByTopic = TopicMutations.asked(request, quotas::partitionCounts);
        if (partitionsByTopic.isEmpty()
                || !TopicMutations.mayBeRefused(call)
                || use(QuotaKind.CONTROLLER_MUTATION_RATE, 0) == 0) return true;
        call.fail(new ThrottlingQuotaExceededException(
                "this client is above its quota controller_mutation_rate: try again after the pause"));
        return false;
    }

    private boolean admitFetch(FetchRequestData fetch) {
        int bytesMax = fetchBytesMax();
        fetch.setMaxBytes(Math.min(fetch.maxBytes(), bytesMax));
        if (bytesMax == 0) call.answer(new FetchResponseData());
        return bytesMax > 0;
    }

    /**
     * 0 for a new connection's first fetch while the client is throttled; the response then has only the throttle time.
     */
    private int fetchBytesMax() {
        boolean pauses = isFirst(HAS_FETCHED) && use(QuotaKind.CONSUMER_BYTE_RATE, 0) > 0;
        return pauses ? 0 : quotas.fetchBytesMax(caller, clientId);
    }

    /**
     * Whether this is the connection's first such request: reconnecting must not evade the throttle. Later requests
     * have waited out their own throttle and are always served, or clients that share a quota could starve each other.
     */
    private boolean isFirst(AttributeKey<Boolean> asked) {
        return call.ofConnection().attr(asked).getAndSet(true) == null;
    }

    /** Charges the response to the quotas and returns it with the throttle time set. Event loop only. */
    Call.Outcome.Answer conclude(Call.Outcome.Answer answer) {
        ApiMessage message = answer.message();
        boolean fetched = call.key() == ApiKeys.FETCH || call.key() == ApiKeys.SHARE_FETCH;
        if (fetched) use(QuotaKind.CONSUMER_BYTE_RATE, message.size(new ObjectSerializationCache(), answer.version()));
        if (!partitionsByTopic.isEmpty())
            use(
                    QuotaKind.CONTROLLER_MUTATION_RATE,
                    TopicMutations.done(message)
                            .mapToLong(topic -> partitionsByTopic.getOrDefault(topic, 0L))
                            .sum());
        int millis = millis(pauseEndsNanos.get() - System.nanoTime());
        if (millis <= 0
                || call.key().messageType.responseSchemas()[answer.version()].get("throttle_time_ms") == null)
            return answer;
        // Copy, since a handler may reuse a response. Those with records are never shared and cannot be copied.
        ApiMessage own = fetched ? message : (ApiMessage) message.duplicate();
        try {
            // the generated messages have no interface for it
            own.getClass().getMethod("setThrottleTimeMs", int.class).invoke(own, millis);
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException("its schema has the field", impossible);
        }
        return new Call.Outcome.Answer(own, answer.version(), answer.ifUnsent());
    }

    private long use(QuotaKind kind, long amount) {
        long pauseNanos = quotas.use(caller, clientId, kind, amount);
        if (pauseNanos == 0) return 0;
        pauseEndsNanos.accumulateAndGet(
                System.nanoTime() + pauseNanos, (known, next) -> next - known > 0 ? next : known);
        if (call.eventLoop().inEventLoop()) call.connection().mute(pauseNanos);
        else call.execute(() -> call.connection().mute(pauseNanos));
        return pauseNanos;
    }

    /** Rounds up, so that a client that waits this long is back within its quota. */
    private static int millis(long nanos) {
        return (int) Math.ceil(nanos / 1e6);
    }
}
