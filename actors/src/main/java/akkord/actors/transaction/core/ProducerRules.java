package akkord.actors.transaction.core;

import akkord.actors.transaction.core.TransactionEffect.Tell;
import akkord.actors.transaction.core.TransactionEvent.ProducerGiven;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply;
import akkord.protocol.transaction.TransactionRequest.InitProducer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Handles InitProducerId. Only the latest producer may write under a transactional id; earlier ones are fenced. */
final class ProducerRules {

    private final String transactionalId;
    private final TransactionOutbox out;
    private final TransactionRefusals refusals;
    private final TransactionLimits limits;
    private final Registration registration;
    private final FreshProducerIds ids;
    private final EndRules ending;

    ProducerRules(
            String transactionalId,
            TransactionOutbox out,
            TransactionRefusals refusals,
            TransactionLimits limits,
            Registration registration,
            FreshProducerIds ids,
            EndRules ending) {
        this.transactionalId = transactionalId;
        this.out = out;
        this.refusals = refusals;
        this.limits = limits;
        this.registration = registration;
        this.ids = ids;
        this.ending = ending;
    }

    Attempt<TransactionReply.ProducerGiven> init(InitProducer request, long now) {
        int timeoutMillis = request.timeoutMillis();
        if (timeoutMillis <= 0 || timeoutMillis > limits.timeoutMaxMillis())
            return refuse(refusals.timeout(timeoutMillis, limits.timeoutMaxMillis()));
        ProducerIdentity former = request.producerId() == InitProducer.UNKNOWN
                ? null
                : new ProducerIdentity(request.producerId(), request.epoch());
        RequestNumber number = request.number();
        if (number != null && number.equals(state().initRequest())) return repeated();
        if (number != null && number.precedes(state().initRequest())) return refuse(refusals.lateBegin());
        if (request.onlyAborting() != null && !isOpenOrFenced(request.onlyAborting()))
            return refuse(refusals.lateAbort());
        // As in Kafka, an unknown or expired transactional id accepts any producer id, and replaces it with a new one.
        if (former != null && state().phase() != TransactionPhase.DEAD && !isCurrentOrPrevious(former))
            return refuse(refusals.fenced(former));
        // requested in parallel with the registration in the directory, because both take time
        if (state().phase() == TransactionPhase.DEAD) ids.prepare();
        if (!registration.isInUse(now)) return refusals.noDirectory();
        if (state().phase() == TransactionPhase.ONGOING) {
            if (former == null) tellOfFencing();
            ending.abortAndFence(now);
        }
        if (state().isEnding()) return refusals.isEnding();
        ProducerIdentity next = next(former);
        if (next == null) return refusals.noProducerId();
        out.emit(new ProducerGiven(next, former, timeoutMillis, now, number));
        return Attempt.done(new TransactionReply.ProducerGiven(null, next.id(), next.epoch()));
    }

    /** A retry gets the same id and epoch while they are unused. After that it can only be a late copy. */
    private Attempt<TransactionReply.ProducerGiven> repeated() {
        if (state().phase() != TransactionPhase.EMPTY) return refuse(refusals.lateBegin());
        ProducerIdentity producer = state().producer();
        return Attempt.done(new TransactionReply.ProducerGiven(null, producer.id(), producer.epoch()));
    }

    /** An abort takes several attempts, and the later ones find the transaction aborted and its epoch bumped. */
    private boolean isOpenOrFenced(InitProducer.Begun transaction) {
        ProducerIdentity producer = new ProducerIdentity(transaction.producerId(), transaction.epoch());
        return state().phase() == TransactionPhase.ONGOING
                ? producer.equals(state().producer()) && state().startMillis() == transaction.startMillis()
                : state().hasEnded(false) && producer.equals(state().former());
    }

    /** Whether {@code former} is the current identity or its direct predecessor. Any other has been fenced. */
    private boolean isCurrentOrPrevious(ProducerIdentity former) {
        return former.equals(state().producer()) || former.equals(state().former());
    }

    private @Nullable ProducerIdentity next(@Nullable ProducerIdentity former) {
        ProducerIdentity producer = state().producer();
        if (state().phase() == TransactionPhase.DEAD) return ids.take();
        // A producer that missed the response retries, and gets the same identity. An identity that this coordinator
        // never gave out
        // may be claimed by two instances (some clients always start with id 0 and epoch 0), so each claim gets a new
        // epoch.
        boolean isGivenAlready = former != null
                && former.equals(state().former())
                && former.mayPrecede(producer)
                && producer.mayBeGiven();
        return isGivenAlready ? producer : ids.next(producer);
    }

    private void tellOfFencing() {
        out.add(new Tell(
                "producer-fenced",
                "another producer has begun with transactional id " + transactionalId
                        + ": the open transaction of the one before it is aborted",
                Map.of(
                        "transactionalId",
                        transactionalId,
                        "producer",
                        Long.toString(state().producer().id()))));
    }

    private static Attempt<TransactionReply.ProducerGiven> refuse(Refusal why) {
        return Attempt.done(TransactionReply.ProducerGiven.refused(why));
    }

    private TransactionState state() {
        return out.state();
    }
}
