package akkord.actors.transaction.core;

import akkord.actors.transaction.core.TransactionEffect.AskProducerId;
import org.jspecify.annotations.Nullable;

/** Requests unused producer ids from the controller on demand. */
final class FreshProducerIds {

    private final TransactionOutbox out;
    private @Nullable Long fresh;
    private boolean isAsked;

    FreshProducerIds(TransactionOutbox out) {
        this.out = out;
    }

    /** Requests an id in advance. */
    void prepare() {
        if (fresh != null || isAsked) return;
        isAsked = true;
        out.add(new AskProducerId());
    }

    /** An unused id; null while the controller's reply is outstanding. */
    @Nullable
    ProducerIdentity take() {
        prepare();
        ProducerIdentity taken = fresh == null ? null : new ProducerIdentity(fresh, (short) 0);
        fresh = null;
        return taken;
    }

    /** The producer's next epoch, or a new id if its epochs are exhausted; null while that id is being requested. */
    @Nullable
    ProducerIdentity next(ProducerIdentity producer) {
        if (producer.mayBeGiven() && producer.successor().mayBeGiven()) return producer.successor();
        return take();
    }

    /** @param id null if the request failed */
    void answered(@Nullable Long id) {
        isAsked = false;
        if (id != null) fresh = id;
    }
}
