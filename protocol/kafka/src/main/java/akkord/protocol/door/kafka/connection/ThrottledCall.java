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
 * One request of a client that may have quotas. As in Kafka (KIP-219) it is answered without delay, the answer says how long the
 * client has to pause, and for that time its connection is not read. Nothing waits in a thread or in a shared line.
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

    /** Has {@code dispatch} run now, or after the request's wait if there is memory for that. Event loop only. */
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
     * How long the request waits before it is handled. Records cannot be sent back without harm to their order, so those of a new
     * connection wait out the pause: at most half of the client's time-out, after which it would send them again.
     */
    private long holdNanos(ApiMessage request) {
        if (!(request instanceof ProduceRequestData produce) || !isFirst(HAS_PRODUCED)) return 0;
        return Math.min(
                quotas.use(caller, clientId, QuotaKind.PRODUCER_BYTE_RATE, 0),
                TimeUnit.MILLISECONDS.toNanos(Math.max(0, produce.timeoutMs() / 2)));
    }

    /** Has {@code handler} run, unless a quota forbids the request, and counts the time for which it holds this thread. */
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

    /** None on a new connection during a pause; it is told the pause instead. */
    private int fetchBytesMax() {
        boolean pauses = isFirst(HAS_FETCHED) && use(QuotaKind.CONSUMER_BYTE_RATE, 0) > 0;
        return pauses ? 0 : quotas.fetchBytesMax(caller, clientId);
    }

    /**
     * A new connection must not be a way around the pause. Later requests have sat out their own, and are served however much others
     * have used since: else those who share a quota could keep each other out for ever.
     */
    private boolean isFirst(AttributeKey<Boolean> asked) {
        return call.ofConnection().attr(asked).getAndSet(true) == null;
    }

    /** Counts the answer, and returns it with the pause in it. Event loop only. */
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
        // a handler may give one answer to many; those with records are never shared, and cannot be copied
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

    /** Rounded up: who has paused for so long owes nothing. */
    private static int millis(long nanos) {
        return (int) Math.ceil(nanos / 1e6);
    }
}
