package akkord.actors.transaction.core;

import akkord.actors.transaction.core.TransactionEvent.Decided;
import akkord.actors.transaction.core.TransactionEvent.ProducerGiven;
import akkord.actors.transaction.core.TransactionState.Outcome;
import akkord.protocol.domain.Refusal;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply.Ended;
import akkord.protocol.transaction.TransactionRequest.End;

/** Handles EndTxn. A transaction's outcome is decided once, and retries get the same outcome. */
final class EndRules {

    private final TransactionOutbox out;
    private final TransactionRefusals refusals;
    private final FreshProducerIds ids;
    private final MarkerDelivery markers;

    EndRules(TransactionOutbox out, TransactionRefusals refusals, FreshProducerIds ids, MarkerDelivery markers) {
        this.out = out;
        this.refusals = refusals;
        this.ids = ids;
        this.markers = markers;
    }

    Attempt<Ended> end(End request, long now) {
        ProducerIdentity by = new ProducerIdentity(request.producerId(), request.epoch());
        if (state().phase() == TransactionPhase.DEAD) return refuse(refusals.unknown(by));
        if (!by.mayBeGiven()) return refuse(refusals.fenced(by));
        if (!by.equals(state().producer())) return endAgain(request, by, now);
        if (state().phase() == TransactionPhase.ONGOING)
            return request.bumpsEpoch()
                    ? endInNewEpoch(request.commits(), now)
                    : decide(request.commits(), by.epoch(), by, now);
        if (request.refusesEmpty()) return refuse(refusals.nothingToEnd(request.commits(), state().phase()));
        if (request.bumpsEpoch()) return endNothing(request.commits(), now);
        return state().hasEnded(request.commits())
                ? Attempt.done(ended(by))
                : refuse(refusals.nothingToEnd(request.commits(), state().phase()));
    }

    /**
     * Ends a transaction without partitions or groups. It bumps the epoch like any other, so that neither a write that is still in
     * flight nor a late copy of this request can affect the next transaction.
     */
    private Attempt<Ended> endNothing(boolean commits, long now) {
        if (state().isEnding()) return refusals.isEnding();
        return endInNewEpoch(commits, now);
    }

    private Attempt<Ended> endInNewEpoch(boolean commits, long now) {
        ProducerIdentity next = ids.next(state().producer());
        if (next == null) return refusals.noProducerId();
        return decide(commits, state().producer().successor().epoch(), next, now);
    }

    private Attempt<Ended> decide(boolean commits, short markerEpoch, ProducerIdentity next, long now) {
        out.emit(new Decided(commits, markerEpoch, next, now));
        markers.begin(now);
        return Attempt.done(ended(next));
    }

    /** Aborts the open transaction and bumps the epoch, which fences the producer until it calls InitProducerId. */
    void abortAndFence(long now) {
        ProducerIdentity next = state().producer().successor();
        out.emit(new Decided(false, next.epoch(), next, now));
        markers.begin(now);
    }

    /** Handles an EndTxn that does not carry the current producer id and epoch. */
    private Attempt<Ended> endAgain(End request, ProducerIdentity by, long now) {
        Outcome outcome = state().outcome();
        boolean isFormer = by.equals(state().former()) && request.bumpsEpoch();
        if (outcome != null && by.equals(outcome.producer())) {
            boolean isSame = outcome.commits() == request.commits();
            if (isSame && isFormer) return resendIdentity(by, now);
            // the producer has moved on or was replaced, so the reply does not reveal the current id and epoch
            if (isSame && request.commits()) return Attempt.done(ended(by));
            if (isFormer) return refuse(refusals.oppositeOutcome(request.commits()));
        }
        return refuse(by.id() == state().producer().id() ? refusals.fenced(by) : refusals.unknown(by));
    }

    /** The producer repeats EndTxn because it missed the response with its new id and epoch. */
    private Attempt<Ended> resendIdentity(ProducerIdentity by, long now) {
        if (state().producer().mayBeGiven()) return Attempt.done(ended(state().producer()));
        if (state().isEnding()) return refusals.isEnding();
        ProducerIdentity next = ids.take();
        if (next == null) return refusals.noProducerId();
        out.emit(new ProducerGiven(next, by, state().timeoutMillis(), now, state().initRequest()));
        return Attempt.done(ended(next));
    }

    private static Ended ended(ProducerIdentity next) {
        return new Ended(null, next.id(), next.epoch());
    }

    private static Attempt<Ended> refuse(Refusal why) {
        return Attempt.done(Ended.refused(why));
    }

    private TransactionState state() {
        return out.state();
    }
}
