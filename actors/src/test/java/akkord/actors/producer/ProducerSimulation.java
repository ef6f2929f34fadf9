package akkord.actors.producer;

import akkord.persistence.log.producers.ProducerOrder;
import akkord.persistence.log.producers.ProducerTable;
import akkord.persistence.log.producers.ProducerVerdict;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.Appended;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.producer.ProducerCore;
import akkord.protocol.producer.ProducerEffect;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One history of {@link ProducerCore} against a partition's real rules for producers. The seed decides every step: which attempt
 * arrives or is answered next, which is lost, abandoned or refused, when the leader changes and how time passes.
 */
final class ProducerSimulation {

    private static final long PRODUCER_ID = 7;
    private static final String CONNECTION = "connection";
    private static final int REQUESTS = 60;
    private static final long PAUSE_MILLIS = 500;
    private static final long TIMEOUT_MILLIS = 1_000_000_000;
    private static final int STEPS_MAX = 200_000;

    /** One sending of a request. */
    private static final class Attempt {
        final ProducerEffect.Send<Integer> send;
        /** The core has had a result for it. */
        boolean reported;
        /** A planted fault has reported it early. */
        boolean overtaken;

        @Nullable
        AppendResult response;

        Attempt(ProducerEffect.Send<Integer> send) {
            this.send = send;
        }

        int request() {
            return send.request().payload();
        }
    }

    private final Random random;
    private final Fault fault;
    private final int window;
    private final int troublePercent;
    private final int reorderPercent;
    /** Some requests fail although they may be stored: by timeouts, short deadlines and too few replicas. */
    private final boolean hasAmbiguousFailures;

    private final ProducerCore<Integer> core = new ProducerCore<>(PAUSE_MILLIS);
    private final ProducerTable table = new ProducerTable(10);
    private final ProducerOrder order = new ProducerOrder();
    private final List<Attempt> travelling = new ArrayList<>();
    /** Abandoned attempts that a paused node will pass on later, in order. */
    private final List<Attempt> delayed = new ArrayList<>();

    private final List<Attempt> answered = new ArrayList<>();
    private final List<Integer> log = new ArrayList<>();
    private final Map<Integer, AppendResult> results = new HashMap<>();
    private final Set<Integer> invalid = new HashSet<>();
    private final List<String> trace = new ArrayList<>();
    private int submitted;
    private int leaderEpoch;
    private long logEndOffset;
    private long nowMillis;
    private long pauseEndMillis = -1;

    ProducerSimulation(long seed, Fault fault) {
        // the first values of neighbouring seeds are alike
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.fault = fault;
        this.window = 1 + random.nextInt(16);
        this.troublePercent = 1 + random.nextInt(12);
        this.reorderPercent = random.nextInt(3) * 20;
        this.hasAmbiguousFailures = random.nextBoolean();
    }

    /** @throws AssertionError with the broken promise and the last steps */
    void run() {
        for (int step = 0; results.size() < REQUESTS; step++) {
            check(step < STEPS_MAX, "some request never gets a result");
            step();
        }
        travelling.forEach(this::arrive);
        delayed.forEach(this::arrive);
        results.forEach((request, result) -> {
            if (result instanceof Appended) check(log.contains(request), "acknowledged " + request + " is lost");
        });
    }

    private void step() {
        switch (random.nextInt(7)) {
            case 0, 1 -> submit();
            case 2, 3 -> {
                if (!travelling.isEmpty()) deliver(pick(travelling));
            }
            case 4 -> {
                if (!answered.isEmpty()) respond(pick(answered));
            }
            case 5 -> passTime();
            default -> {
                if (trouble()) changeLeader();
                if (trouble()) releaseDelayed();
            }
        }
    }

    private boolean trouble() {
        return random.nextInt(100) < troublePercent;
    }

    private Attempt pick(List<Attempt> attempts) {
        return attempts.remove(random.nextInt(100) < reorderPercent ? random.nextInt(attempts.size()) : 0);
    }

    private void submit() {
        if (submitted == REQUESTS || submitted - results.size() >= window) return;
        int request = submitted++;
        if (random.nextInt(25) == 0) invalid.add(request);
        long timeoutMillis = hasAmbiguousFailures && trouble() ? random.nextInt(2000) : TIMEOUT_MILLIS;
        run(core.append(request, records(request), nowMillis + timeoutMillis));
    }

    private static int records(int request) {
        return 1 + request % 3;
    }

    private void passTime() {
        nowMillis += random.nextInt(600);
        if (pauseEndMillis < 0 || nowMillis < pauseEndMillis) return;
        pauseEndMillis = -1;
        run(core.pauseEnded());
    }

    /** The shell abandons the attempts in flight. Those that have not arrived may still do so. */
    private void changeLeader() {
        leaderEpoch++;
        trace.add("the leader changes");
        List<Attempt> abandoned = new ArrayList<>(answered);
        abandoned.addAll(travelling);
        if (random.nextBoolean()) delayed.addAll(travelling);
        answered.clear();
        travelling.clear();
        for (Attempt attempt : abandoned) report(attempt, refused(ErrorCode.LEADER_NOT_AVAILABLE));
    }

    private void releaseDelayed() {
        delayed.forEach(this::arrive);
        delayed.clear();
    }

    private void deliver(Attempt attempt) {
        if (trouble()) attempt.response = refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        else if (hasAmbiguousFailures && trouble())
            attempt.response =
                    refused(random.nextBoolean() ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NOT_ENOUGH_REPLICAS);
        else {
            attempt.response = arrive(attempt);
            // the batch is in the log, but the leader is deposed or times out before the followers confirm it
            if (attempt.response instanceof Appended && trouble())
                attempt.response = refused(
                        hasAmbiguousFailures && random.nextBoolean()
                                ? ErrorCode.REQUEST_TIMED_OUT
                                : ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        answered.add(attempt);
    }

    private AppendResult arrive(Attempt attempt) {
        int request = attempt.request();
        short epoch = fault == Fault.EPOCH_STAYS ? 0 : attempt.send.epoch();
        int sequence = attempt.send.baseSequence();
        order.inLeaderEpoch(leaderEpoch);
        ProducerVerdict verdict = invalid.contains(request)
                ? new ProducerVerdict.Refused(ErrorCode.INVALID_RECORD, "invalid")
                : order.judge(table, batch(request, epoch, sequence), CONNECTION, leaderEpoch, nowMillis);
        table.commit();
        trace.add(request + " arrives as " + epoch + "/" + sequence + ": " + verdict);
        if (verdict instanceof ProducerVerdict.Refused refused) {
            order.refused(PRODUCER_ID, epoch, sequence, CONNECTION);
            return refused(refused.code());
        }
        if (verdict == ProducerVerdict.Fits.FITS) {
            check(!log.contains(request), request + " is stored twice");
            check(log.isEmpty() || log.get(log.size() - 1) < request, request + " is stored after a later request");
            log.add(request);
            logEndOffset += records(request);
        }
        return new Appended(-1, -1, 0);
    }

    private ByteBuffer batch(int request, short epoch, int sequence) {
        BatchBuilder builder = new BatchBuilder(BatchCompression.NONE, 100);
        for (int i = 0; i < records(request); i++) builder.add(1, null, ByteString.EMPTY, List.of());
        ByteBuffer batch = builder.build();
        batch.putLong(0, logEndOffset);
        RecordBatch.setProducer(batch, 0, PRODUCER_ID, epoch, sequence);
        return batch;
    }

    private void respond(Attempt attempt) {
        AppendResult response = Objects.requireNonNull(attempt.response);
        if (attempt.overtaken && code(response) == ErrorCode.INVALID_PRODUCER_EPOCH)
            checkRefusal(attempt.request(), ErrorCode.INVALID_PRODUCER_EPOCH);
        List<Attempt> inFlight = List.copyOf(travelling);
        report(attempt, response);
        if (fault != Fault.NEW_EPOCH_OVERTAKES_ATTEMPTS || code(response) != ErrorCode.INVALID_RECORD) return;
        for (Attempt other : inFlight) {
            other.overtaken = true;
            report(other, refused(ErrorCode.NOT_LEADER_OR_FOLLOWER));
        }
    }

    private void report(Attempt attempt, AppendResult result) {
        if (attempt.reported) return;
        attempt.reported = true;
        trace.add(attempt.request() + " is answered: " + code(result));
        run(core.responded(attempt.send.request(), misread(result), nowMillis));
    }

    private AppendResult misread(AppendResult result) {
        ErrorCode code = code(result);
        if (fault == Fault.TIMEOUT_MEANS_NOT_STORED && code == ErrorCode.REQUEST_TIMED_OUT)
            return refused(ErrorCode.NOT_ENOUGH_REPLICAS);
        if (fault == Fault.ABANDONED_ATTEMPT_NEVER_ARRIVES && code == ErrorCode.LEADER_NOT_AVAILABLE)
            return refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        if (fault == Fault.NOT_LEADER_MEANS_GAP && code == ErrorCode.NOT_LEADER_OR_FOLLOWER)
            return refused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        return result;
    }

    private void run(List<ProducerEffect<Integer>> effects) {
        for (ProducerEffect<Integer> effect : effects) {
            if (effect instanceof ProducerEffect.Send<Integer> send) {
                trace.add(send.request().payload() + " is sent as " + send.epoch() + "/" + send.baseSequence());
                travelling.add(new Attempt(send));
            } else if (effect instanceof ProducerEffect.Pause<Integer> pause) {
                check(pauseEndMillis < 0, "two pauses overlap");
                pauseEndMillis = nowMillis + pause.millis();
            } else if (effect instanceof ProducerEffect.Complete<Integer> complete) {
                trace.add(complete.payload() + " ends: " + code(complete.result()));
                check(results.put(complete.payload(), complete.result()) == null, "a request has two results");
                if (complete.result() instanceof NotAppended not)
                    checkRefusal(complete.payload(), not.why().code());
            }
        }
    }

    /** A valid request may fail only by a timeout or by too few replicas, its own or an earlier request's. */
    private void checkRefusal(int request, ErrorCode code) {
        boolean isAboutNumbers =
                code == ErrorCode.INVALID_PRODUCER_EPOCH || code == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
        check(!isAboutNumbers, request + " is refused as " + code);
        if (invalid.contains(request) || hasAmbiguousFailures) return;
        check(
                code == ErrorCode.REQUEST_TIMED_OUT && !invalid.isEmpty() && leaderEpoch > 0,
                "valid " + request + " is refused as " + code);
    }

    private static @Nullable ErrorCode code(AppendResult result) {
        return result instanceof NotAppended not ? not.why().code() : null;
    }

    private static NotAppended refused(ErrorCode code) {
        return new NotAppended(new Refusal(code, "simulated"));
    }

    private void check(boolean holds, String broken) {
        if (holds) return;
        throw new AssertionError(
                broken + "\n" + String.join("\n", trace.subList(Math.max(0, trace.size() - 40), trace.size())));
    }
}
