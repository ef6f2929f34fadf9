package akkord.actors.transaction.core;

import akkord.actors.transaction.core.TransactionEffect.Answer;
import akkord.actors.transaction.core.TransactionEffect.Persist;
import akkord.actors.transaction.core.TransactionEvent.Confirmed;
import akkord.protocol.transaction.TransactionPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state, which only events change, and collects the effects of a request.
 *
 * <p>The journal refuses a coordinator that has a successor, for example because its node was isolated. A reply after a
 * write is therefore current, but a reply from memory may be stale. Such replies are sent only shortly after a write,
 * because other nodes take over only after a longer silence.
 */
final class TransactionOutbox {

    private TransactionState state = TransactionState.NOTHING;
    private List<TransactionEffect> effects = new ArrayList<>();
    private @Nullable TransactionEvent deferred;
    private final long trustedMillis;
    private @Nullable Long writtenMillis;

    /** @param trustedMillis how long after a write there can be no other coordinator */
    TransactionOutbox(long trustedMillis) {
        this.trustedMillis = trustedMillis;
    }

    TransactionState state() {
        return state;
    }

    void load(TransactionState loaded) {
        state = loaded;
    }

    void replay(TransactionEvent event) {
        state = state.with(event);
    }

    /** Applies the event now and adds an effect that persists it. */
    void emit(TransactionEvent event) {
        writeDeferred();
        state = state.with(event);
        effects.add(new Persist(event));
    }

    /**
     * Applies the event now and persists it with the next one. A coordinator that recovers without it derives it again.
     */
    void emitWithNext(TransactionEvent event) {
        writeDeferred();
        state = state.with(event);
        deferred = event;
    }

    /** Persists the deferred event, if there is one. */
    void writeDeferred() {
        if (deferred != null) effects.add(new Persist(deferred));
        deferred = null;
    }

    /**
     * Records a successful write.
     *
     * @param beganMillis when the write began
     */
    void written(long beganMillis) {
        writtenMillis = beganMillis;
    }

    <R> void answer(Consumer<R> to, R reply, long now) {
        confirm(now);
        effects.add(new Answer<>(to, reply));
    }

    /** Emits {@link Confirmed} if no recent or pending write rules out a successor. An unknown id writes nothing. */
    void confirm(long now) {

        boolean writes = effects.stream().anyMatch(Persist.class::isInstance);
        if (!isTrusted(now) && !writes && state.phase() != TransactionPhase.DEAD) emit(new Confirmed(now));
    }

    boolean isTrusted(long now) {
        return writtenMillis != null && now - writtenMillis <= trustedMillis;
    }

    void add(TransactionEffect effect) {
        effects.add(effect);
    }

    List<TransactionEffect> drain() {
        List<TransactionEffect> drained = effects;
        effects = new ArrayList<>();
        return drained;
    }
}
