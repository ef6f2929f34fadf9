package akkord.actors.transaction.core;

import akkord.actors.transaction.core.TransactionEffect.Tell;
import akkord.actors.transaction.core.TransactionEvent.Expired;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.transaction.DirectoryEntry;
import akkord.protocol.transaction.TransactionNumber;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply;
import akkord.protocol.transaction.TransactionReply.Described;
import akkord.protocol.transaction.TransactionReply.Ended;
import akkord.protocol.transaction.TransactionReply.Joined;
import akkord.protocol.transaction.TransactionReply.ProducerGiven;
import akkord.protocol.transaction.TransactionRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One transactional id. Each method takes the time, which must not go back, and gives what is to be done; the core has changed by
 * then. One thread at a time.
 */
public final class TransactionCore {

    private static final long NEVER = Long.MAX_VALUE;

    private final String transactionalId;
    private final TransactionLimits limits;
    private final TransactionOutbox out;
    private final Registration registration;
    private final JoinedParticipants attendance = new JoinedParticipants();
    private final FreshProducerIds ids;
    private final MarkerDelivery markers;
    private final EndRules ending;
    private final JoinRules joining;
    private final ProducerRules producers;
    private final WaitingRequests waiting;
    /** A transaction that a former coordinator has left open, and by how much its clock was ahead of this one's. */
    private int leftOpen = TransactionNumber.NONE;

    private long aheadMillis;

    public TransactionCore(String transactionalId, TransactionLimits limits) {
        this.transactionalId = transactionalId;
        this.limits = limits;
        out = new TransactionOutbox(limits.trustedMillis());
        ids = new FreshProducerIds(out);
        TransactionRefusals refusals = new TransactionRefusals(transactionalId);
        registration = new Registration(transactionalId, out);
        markers = new MarkerDelivery(transactionalId, out, attendance, limits.markers());
        ending = new EndRules(out, refusals, ids, markers);
        joining = new JoinRules(out, refusals, registration, attendance);
        producers = new ProducerRules(transactionalId, out, refusals, limits, registration, ids, ending);
        waiting = new WaitingRequests(out, limits);
    }

    public void load(TransactionState snapshot) {
        out.load(snapshot);
    }

    /** What the journal has, oldest first. */
    public void replay(TransactionEvent event) {
        out.replay(event);
    }

    /** After the last event of the journal: what a former coordinator has begun goes on. */
    public List<TransactionEffect> recovered(long nowMillis) {
        leftOpen = out.state().number();
        aheadMillis = Math.max(0, out.state().startMillis() - nowMillis);
        attendance.recovered(out.state());
        markers.begin(nowMillis);
        return out.drain();
    }

    /** What survives; it changes no more. */
    public TransactionState state() {
        return out.state();
    }

    /** What this core has had persisted is on record. @param beganMillis before it was written */
    public void written(long beganMillis) {
        out.written(beganMillis);
    }

    /** Whether the journal has confirmed this coordinator so recently that it cannot have a successor yet. */
    public boolean isTrusted(long nowMillis) {
        return out.isTrusted(nowMillis);
    }

    public List<TransactionEffect> initProducer(
            TransactionRequest.InitProducer request, Consumer<ProducerGiven> to, long nowMillis) {
        waiting.take(now -> producers.init(request, now), ProducerGiven::refused, to, nowMillis);
        return out.drain();
    }

    public List<TransactionEffect> addPartitions(
            TransactionRequest.AddPartitions request, Consumer<Joined> to, long nowMillis) {
        ProducerIdentity by = new ProducerIdentity(request.producerId(), request.epoch());
        return join(by, request.partitions(), List.of(), request.onlyCheck(), to, nowMillis);
    }

    public List<TransactionEffect> addGroup(TransactionRequest.AddGroup request, Consumer<Joined> to, long nowMillis) {
        ProducerIdentity by = new ProducerIdentity(request.producerId(), request.epoch());
        return join(by, List.of(), List.of(request.group()), request.onlyCheck(), to, nowMillis);
    }

    private List<TransactionEffect> join(
            ProducerIdentity by,
            List<TopicIdPartition> partitions,
            List<String> groups,
            boolean onlyCheck,
            Consumer<Joined> to,
            long nowMillis) {
        waiting.take(
                now -> joining.join(by, partitions, groups, onlyCheck, now),
                TransactionReply.Joined::refused,
                to,
                nowMillis);
        return out.drain();
    }

    public List<TransactionEffect> end(TransactionRequest.End request, Consumer<Ended> to, long nowMillis) {
        waiting.take(now -> ending.end(request, now), Ended::refused, to, nowMillis);
        return out.drain();
    }

    public Described describe() {
        TransactionState state = out.state();
        return new Described(
                state.phase(),
                state.producer().id(),
                state.producer().epoch(),
                state.timeoutMillis(),
                state.startMillis(),
                state.atRest() ? List.of() : attendance.partitions(),
                state.atRest() ? List.of() : attendance.groups());
    }

    /**
     * Some of those who were told how a transaction ends have answered.
     *
     * @param transaction its number
     * @param partitions that have it on record
     * @param groups that have it on record
     * @param why others have not; null: they may answer yet
     */
    public List<TransactionEffect> markersAnswered(
            int transaction,
            Collection<TopicIdPartition> partitions,
            Collection<String> groups,
            @Nullable Refusal why,
            long nowMillis) {
        markers.answered(transaction, partitions, groups, why, nowMillis);
        if (!out.state().isEnding()) waiting.tryAgain(nowMillis);
        return out.drain();
    }

    /** @param id null: there was none to be had */
    public List<TransactionEffect> producerIdAnswered(@Nullable Long id, long nowMillis) {
        ids.answered(id);
        if (id != null) waiting.tryAgain(nowMillis);
        return out.drain();
    }

    /** The directory has this on record. */
    public List<TransactionEffect> announced(DirectoryEntry entry, long nowMillis) {
        registration.announced(entry, nowMillis);
        if (entry.saysInUse()) waiting.tryAgain(nowMillis);
        return out.drain();
    }

    /** A node was lost, maybe with what it was asked: whoever has not answered is told again at once. */
    public List<TransactionEffect> nodeLost(long nowMillis) {
        markers.send(nowMillis);
        return out.drain();
    }

    /** Aborts what has taken too long, and does again what was not answered. */
    public List<TransactionEffect> timePassed(long nowMillis) {
        if (nowMillis >= timeoutAtMillis()) timeOut(nowMillis);
        markers.timePassed(nowMillis);
        registration.timePassed(nowMillis);
        waiting.timePassed(nowMillis);
        return out.drain();
    }

    private void timeOut(long nowMillis) {
        int timeoutMillis = out.state().timeoutMillis();
        out.add(new Tell(
                "transaction-timed-out",
                "a transaction of transactional id " + transactionalId + " took longer than " + timeoutMillis
                        + " ms, as its producer has set it, and is aborted",
                Map.of(
                        "transactionalId",
                        transactionalId,
                        "producer",
                        Long.toString(out.state().producer().id()))));
        ending.abortAndFence(nowMillis);
    }

    private long timeoutAtMillis() {
        TransactionState state = out.state();
        if (state.phase() != TransactionPhase.ONGOING) return NEVER;
        long ahead = state.number() == leftOpen ? aheadMillis : 0;
        return state.startMillis() - ahead + state.timeoutMillis();
    }

    /** When {@link #timePassed} is to be called, at the latest; Long.MAX_VALUE: never. */
    public long nextDeadlineMillis() {
        return Math.min(
                Math.min(timeoutAtMillis(), markers.nextDeadlineMillis()),
                Math.min(registration.nextDeadlineMillis(), waiting.nextDeadlineMillis()));
    }

    /** Nothing is asked of this core any more; the next one goes on where it was. */
    public List<TransactionEffect> handOver() {
        out.writePutOff();
        return out.drain();
    }

    /** Whether nothing is open, so that nobody waits for anything. */
    public boolean isAtRest() {
        return out.state().atRest();
    }

    /** Nobody has asked for long: an id that nobody uses is forgotten, and what is left need not stay awake. */
    public List<TransactionEffect> rest(long nowMillis) {
        if (!mayRest()) return out.drain();
        TransactionState state = out.state();
        boolean isKnown = state.phase() != TransactionPhase.DEAD;
        if (isKnown && nowMillis >= expiresAtMillis()) out.emit(new Expired(nowMillis));
        out.writePutOff();
        out.confirm(nowMillis);
        registration.rest(atRest(), nowMillis);
        return out.drain();
    }

    /** Whether nothing would be lost, nor anybody kept waiting, if it slept. */
    public boolean isResting() {
        return mayRest() && registration.isKnown(atRest());
    }

    private boolean mayRest() {
        return out.state().atRest() && waiting.isEmpty();
    }

    private DirectoryEntry atRest() {
        TransactionState state = out.state();
        return state.phase() == TransactionPhase.DEAD
                ? DirectoryEntry.gone(transactionalId)
                : new DirectoryEntry(
                        transactionalId, state.phase(), state.producer().id(), expiresAtMillis());
    }

    private long expiresAtMillis() {
        return out.state().changedMillis() + limits.expirationMillis();
    }
}
