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
 * The state, which changes by events only, and what a request leads to.
 *
 * <p>The journal refuses a coordinator that was succeeded, because its node was cut off for one. So what follows from a write is true;
 * but an answer from memory may have been overtaken. It is given without a write only shortly after one: others go on with what
 * a node has coordinated only when they have not heard of it for longer.
 */
final class TransactionOutbox {

    private TransactionState state = TransactionState.NOTHING;
    private List<TransactionEffect> effects = new ArrayList<>();
    private @Nullable TransactionEvent putOff;
    private final long trustedMillis;
    private @Nullable Long writtenMillis;

    /** @param trustedMillis for so long after a write nobody else can be the coordinator */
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

    /** Applies it now, and has it persisted. */
    void emit(TransactionEvent event) {
        writePutOff();
        state = state.with(event);
        effects.add(new Persist(event));
    }

    /** Applies it now, and has it persisted with the next one: whoever recovers without it finds out the same again. */
    void emitWithNext(TransactionEvent event) {
        writePutOff();
        state = state.with(event);
        putOff = event;
    }

    /** There may be no next one for long. */
    void writePutOff() {
        if (putOff != null) effects.add(new Persist(putOff));
        putOff = null;
    }

    /** The journal has taken what was written here. @param beganMillis before that */
    void written(long beganMillis) {
        writtenMillis = beganMillis;
    }

    <R> void answer(Consumer<R> to, R reply, long now) {
        confirm(now);
        effects.add(new Answer<>(to, reply));
    }

    /** That nobody else is the coordinator by now. Nobody is one of an id of which nothing is known. */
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
