package akkord.protocol.producer;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.producer.ProducerEffect.Complete;
import akkord.protocol.producer.ProducerEffect.Pause;
import akkord.protocol.producer.ProducerEffect.Send;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One idempotent producer's requests to one partition. A request is stored at most once and in the order of {@link #append}; an
 * acknowledged request is stored exactly once. Each method takes an event and returns the effects. One thread at a time.
 *
 * <p>Requests are pipelined until one is refused. The core then holds new requests back, waits for the responses to all attempts
 * in flight, and looks at the first request:
 *
 * <ul>
 *   <li>After a retriable error it is sent again alone, with the same numbers. When it succeeds, pipelining resumes.
 *   <li>If it failed and cannot be in the log, no later request can be either. Those are renumbered in the next epoch.
 *   <li>If it failed but may be in the log, later requests keep their numbers until the partition has accepted or refused each.
 *       New requests wait for the next epoch, which fences late attempts of the failed request.
 * </ul>
 *
 * @param <P> the shell's payload of a request
 */
public final class ProducerCore<P> {

    private static final Set<ErrorCode> RETRIABLE = EnumSet.of(
            ErrorCode.NOT_LEADER_OR_FOLLOWER,
            ErrorCode.LEADER_NOT_AVAILABLE,
            ErrorCode.FENCED_LEADER_EPOCH,
            ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);

    /** Errors that may stand for a missing response, so that the attempt can still reach the partition. */
    private static final Set<ErrorCode> UNANSWERED =
            EnumSet.of(ErrorCode.LEADER_NOT_AVAILABLE, ErrorCode.UNKNOWN_SERVER_ERROR);

    /** Errors after which the batches may have been appended. */
    private static final Set<ErrorCode> AMBIGUOUS = EnumSet.of(
            ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, ErrorCode.KAFKA_STORAGE_ERROR);

    static {
        AMBIGUOUS.addAll(RETRIABLE);
        AMBIGUOUS.addAll(UNANSWERED);
    }

    private static final int UNNUMBERED = -1;

    private final long pauseMillis;
    /** Requests without a final result, oldest first. The numbered ones come first, and are all of the current epoch. */
    private final Deque<Request<P>> queue = new ArrayDeque<>(0);

    private List<ProducerEffect<P>> effects = new ArrayList<>();
    private short epoch;
    private int nextSequence;
    private int inFlight;
    /** New requests are held back. */
    private boolean recovering;
    /** A failed request may have left a gap, so no further request is numbered in this epoch. */
    private boolean epochClosed;

    private boolean epochUsed;

    /** @param pauseMillis between the retries of a request */
    public ProducerCore(long pauseMillis) {
        this(pauseMillis, (short) 0);
    }

    /** @param firstEpoch above all epochs that the producer has used for the partition */
    public ProducerCore(long pauseMillis, short firstEpoch) {
        this.pauseMillis = pauseMillis;
        this.epoch = firstEpoch;
    }

    /** A request in the queue. The flags describe its attempts with its current numbers. */
    public static final class Request<P> {

        private final P payload;
        private final int records;
        private final long deadlineMillis;
        private int baseSequence = UNNUMBERED;
        /** Of the last attempt; null while that is in flight, and before the first. */
        private @Nullable Refusal refusal;
        /** The last attempt was sent when all earlier requests had their results. */
        private boolean sentFirst;

        private boolean retried;
        private boolean mayBeStored;
        private boolean mayStillArrive;

        private Request(P payload, int records, long deadlineMillis) {
            this.payload = payload;
            this.records = records;
            this.deadlineMillis = deadlineMillis;
        }

        public P payload() {
            return payload;
        }

        private boolean isNumbered() {
            return baseSequence != UNNUMBERED;
        }

        private void dropNumbers() {
            baseSequence = UNNUMBERED;
            refusal = null;
            retried = false;
            mayBeStored = false;
            mayStillArrive = false;
        }
    }

    /** A client's request. @param deadlineMillis it is not retried after this time */
    public List<ProducerEffect<P>> append(P payload, int records, long deadlineMillis) {
        Request<P> request = new Request<>(payload, records, deadlineMillis);
        queue.add(request);
        if (!recovering) send(request);
        return drain();
    }

    /**
     * The result of a {@link Send}. The shell reports an attempt whose response it no longer waits for as LEADER_NOT_AVAILABLE.
     */
    public List<ProducerEffect<P>> responded(Request<P> request, AppendResult result, long nowMillis) {
        inFlight--;
        if (result instanceof NotAppended not && !isExhausted()) {
            request.refusal = not.why();
            request.mayBeStored |= AMBIGUOUS.contains(not.why().code());
            request.mayStillArrive |= UNANSWERED.contains(not.why().code());
            recovering = true;
        } else {
            complete(request, result);
        }
        if (recovering && inFlight == 0) recover(!(result instanceof NotAppended), nowMillis);
        return drain();
    }

    /** The end of a {@link Pause}. */
    public List<ProducerEffect<P>> pauseEnded() {
        send(queue.element());
        return drain();
    }

    /** Whether the epochs are used up. Requests are then sent once, without numbers. */
    public boolean isExhausted() {
        return epoch < 0;
    }

    /** The epoch from which a new core can replace this one. Negative if this one has requests or sequence numbers to keep. */
    public short unusedEpoch() {
        return queue.isEmpty() && !epochUsed ? epoch : -1;
    }

    /** @param leaderAccepts the last response was a success, so the leader knows this producer and takes its batches */
    private void recover(boolean leaderAccepts, long nowMillis) {
        for (Request<P> first = queue.peek(); first != null && first.refusal != null; first = queue.peek()) {
            Refusal why = first.refusal;
            boolean isBehindGap = first.sentFirst && why.code() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
            boolean isExpired = nowMillis + pauseMillis >= first.deadlineMillis;
            // late attempts may yet fill the gap and store this request, so it must not be renumbered
            if (!RETRIABLE.contains(why.code()) || isExpired || (isBehindGap && first.mayStillArrive)) {
                fail(first, why);
            } else if (isBehindGap) {
                beginEpoch();
            } else if (leaderAccepts) {
                break;
            } else {
                retry(first);
                return;
            }
        }
        resume(nowMillis);
    }

    private void fail(Request<P> first, Refusal why) {
        // the client has no sequence numbers, so that error would mean nothing to it
        Refusal reported = why.code() != ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
                ? why
                : new Refusal(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "an earlier request to the partition failed; these records may or may not be written");
        complete(first, new NotAppended(reported));
        if (first.mayBeStored) epochClosed = true;
        else beginEpoch();
    }

    private void retry(Request<P> first) {
        if (first.retried) effects.add(new Pause<>(pauseMillis));
        else send(first);
        first.retried = true;
    }

    /** Requires that no attempt is in flight, and that no request in the queue can be stored with its current numbers. */
    private void beginEpoch() {
        // overflows to a negative epoch after 32767
        epoch++;
        nextSequence = 0;
        epochClosed = false;
        epochUsed = false;
        for (Request<P> request : List.copyOf(queue)) {
            Refusal why = request.refusal;
            if (why != null && !RETRIABLE.contains(why.code())) complete(request, new NotAppended(why));
            else request.dropNumbers();
        }
    }

    /** Pipelines the queue up to the first request that has failed or needs the next epoch. */
    private void resume(long nowMillis) {
        if (epochClosed && queue.stream().noneMatch(Request::isNumbered)) beginEpoch();
        for (Request<P> request : List.copyOf(queue)) {
            Refusal why = request.refusal;
            if (why != null ? !RETRIABLE.contains(why.code()) : epochClosed) return;
            if (request.isNumbered() || nowMillis < request.deadlineMillis) send(request);
            else
                complete(
                        request,
                        new NotAppended(new Refusal(
                                ErrorCode.REQUEST_TIMED_OUT,
                                "the request timed out behind an earlier one to the partition; it was not written")));
        }
        recovering = epochClosed;
    }

    private void send(Request<P> request) {
        if (!request.isNumbered()) {
            request.baseSequence = nextSequence;
            nextSequence = (nextSequence + request.records) & Integer.MAX_VALUE;
        }
        request.refusal = null;
        request.sentFirst = queue.peek() == request;
        epochUsed = true;
        inFlight++;
        effects.add(new Send<>(request, epoch, request.baseSequence));
    }

    private void complete(Request<P> request, AppendResult result) {
        queue.remove(request);
        effects.add(new Complete<>(request.payload, result));
    }

    private List<ProducerEffect<P>> drain() {
        List<ProducerEffect<P>> due = effects;
        effects = new ArrayList<>(1);
        return due;
    }
}
