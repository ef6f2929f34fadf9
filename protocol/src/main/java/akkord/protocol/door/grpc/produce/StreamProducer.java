package akkord.protocol.door.grpc.produce;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.grpc.service.GrpcStatuses;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.time.SteadyTime;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Writes what comes on one stream outside of transactions as an idempotent producer of its own. So what a partition has not taken
 * because another node leads it by now, or what was lost with its leader, is written again: once, and in its place. Any thread.
 *
 * <p>A request that is refused for good leaves a gap, and those behind it that are under way are refused for that. They are sent
 * again in the producer's next epoch, one after the other, before anything that has come since.
 */
final class StreamProducer {

    private static final Set<ErrorCode> PASSING = EnumSet.of(
            ErrorCode.NOT_LEADER_OR_FOLLOWER,
            ErrorCode.LEADER_NOT_AVAILABLE,
            ErrorCode.FENCED_LEADER_EPOCH,
            ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);

    /** Who is refused so may have been written all the same. */
    private static final Set<ErrorCode> AMBIGUOUS = EnumSet.copyOf(PASSING);

    static {
        AMBIGUOUS.addAll(EnumSet.of(
                ErrorCode.REQUEST_TIMED_OUT,
                ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                ErrorCode.KAFKA_STORAGE_ERROR,
                ErrorCode.UNKNOWN_SERVER_ERROR));
    }

    private static final long NOBODY = -1;

    private final long id;
    private final Duration pause;
    private final Map<TopicPartition, Line> lines = new HashMap<>();

    /** @param id that nobody else has @param pause before a request is sent again */
    StreamProducer(long id, Duration pause) {
        this.id = id;
        this.pause = pause;
    }

    /** The requests to one partition. */
    private static final class Line {

        /** Negative: they have run out, and nothing is numbered any more. */
        private short epoch;

        private int nextSequence;
        /** In which epoch the latest was sent. */
        private short sentIn;
        /** Those without an answer, in their order. */
        private final Set<Request> open = new LinkedHashSet<>();
        /** Completes when all have been sent. */
        private CompletableFuture<?> sent = CompletableFuture.completedFuture(null);
        /** Completes when all have their answers. */
        private CompletableFuture<?> answered = CompletableFuture.completedFuture(null);

        private void beginEpoch() {
            if (epoch >= 0) epoch++;
            nextSequence = 0;
        }
    }

    /**
     * @param batches may be changed until there is an answer
     * @param write sends them once
     * @return does not fail
     */
    CompletableFuture<AppendResult> append(
            TopicPartition to,
            ByteBuffer batches,
            long deadlineMillis,
            Supplier<CompletableFuture<AppendResult>> write) {
        Request request;
        CompletableFuture<?> before;
        synchronized (this) {
            Line line = lines.computeIfAbsent(to, first -> new Line());
            request = new Request(line, batches, deadlineMillis, write);
            before = line.sent;
            line.sent = request.sent;
            line.answered = CompletableFuture.allOf(line.answered, request.answer);
            line.open.add(request);
        }
        before.thenRun(request::begin);
        return request.answer;
    }

    private final class Request {

        private final Line line;
        private final ByteBuffer batches;
        private final long deadlineMillis;
        private final Supplier<CompletableFuture<AppendResult>> write;
        private final CompletableFuture<?> allBeforeAnswered;
        private final CompletableFuture<Void> sent = new CompletableFuture<>();
        private final CompletableFuture<AppendResult> answer = new CompletableFuture<>();
        private short epoch;
        private boolean wasRefused;
        /** Its numbers are behind some that are missing for good, so that it was never taken with them. */
        private boolean isBehindGap;

        Request(Line line, ByteBuffer batches, long deadlineMillis, Supplier<CompletableFuture<AppendResult>> write) {
            this.line = line;
            this.batches = batches;
            this.deadlineMillis = deadlineMillis;
            this.write = write;
            this.allBeforeAnswered = line.answered;
        }

        /** All before it have been sent; it follows at once, unless some of them are to be sent again in another epoch. */
        void begin() {
            if (follows()) send();
            else
                allBeforeAnswered.thenRun(() -> {
                    beginAnew();
                    send();
                });
        }

        private boolean follows() {
            synchronized (StreamProducer.this) {
                if (line.sentIn != line.epoch) return false;
                number();
                return true;
            }
        }

        private void beginAnew() {
            synchronized (StreamProducer.this) {
                number();
                line.sentIn = epoch;
            }
        }

        /** With the lock. */
        private void number() {
            epoch = line.epoch;
            isBehindGap = false;
            for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
                if (epoch < 0) RecordBatch.setProducer(batches, at, NOBODY, (short) NOBODY, (int) NOBODY);
                else RecordBatch.setProducer(batches, at, id, epoch, line.nextSequence);
                line.nextSequence = (line.nextSequence + RecordBatch.recordCount(batches, at)) & Integer.MAX_VALUE;
            }
        }

        private void send() {
            CompletableFuture<AppendResult> result;
            try {
                result = write.get();
            } catch (RuntimeException unexpected) {
                result = CompletableFuture.failedFuture(unexpected);
            }
            sent.complete(null);
            result.exceptionally(failure -> new NotAppended(GrpcStatuses.refusal(failure)))
                    .thenAccept(this::answered);
        }

        private void answered(AppendResult result) {
            if (!(result instanceof NotAppended not)) end(result);
            else if (epoch < 0 || !PASSING.contains(not.why().code())) refuse(not);
            else if (!wasRefused) {
                // maybe only for those before it
                wasRefused = true;
                allBeforeAnswered.thenRun(this::sendAgain);
            } else if (SteadyTime.millis() + pause.toMillis() >= deadlineMillis) refuse(not);
            else {
                // nothing is before it any more
                if (not.why().code() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) findGap(false);
                CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS)
                        .execute(this::sendAgain);
            }
        }

        /** With the same numbers if it may be there by these. */
        private void sendAgain() {
            synchronized (StreamProducer.this) {
                if (isBehindGap && epoch == line.epoch) line.beginEpoch();
                if (isBehindGap) number();
            }
            send();
        }

        /** What comes from now on has numbers of the next epoch. */
        private void refuse(NotAppended why) {
            synchronized (StreamProducer.this) {
                if (epoch == line.epoch) line.beginEpoch();
            }
            if (!AMBIGUOUS.contains(why.why().code())) findGap(true);
            end(why);
        }

        /** @param isThis or else it is somewhere before this */
        private void findGap(boolean isThis) {
            synchronized (StreamProducer.this) {
                boolean isBehind = false;
                for (Request each : line.open) {
                    isBehind |= each == this && !isThis;
                    each.isBehindGap |= isBehind && each.epoch == epoch;
                    isBehind |= each == this;
                }
            }
        }

        private void end(AppendResult result) {
            synchronized (StreamProducer.this) {
                line.open.remove(this);
            }
            answer.complete(result);
        }
    }
}
