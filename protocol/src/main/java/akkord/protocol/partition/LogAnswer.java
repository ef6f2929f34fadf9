package akkord.protocol.partition;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metrics.TopicTraffic;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The result of a read from a local partition's log. All readers use it, so that errors are handled in one place. */
public sealed interface LogAnswer<T> {

    /** A read may need several remote objects in turn. More attempts mean that the cache drops them before they are used. */
    int ATTEMPTS_MAX = 1_000;

    record Given<T>(T value) implements LogAnswer<T> {}

    /** The log does not hold that offset, or holds it no more. */
    record OutOfRange<T>(String why) implements LogAnswer<T> {}

    /** The log cannot be read now. The error has been logged or, if it is damage, reported to the replica. */
    record Unreadable<T>(String why, boolean isDamaged) implements LogAnswer<T> {}

    /** The records are being fetched from the object store. See {@link RemoteReadPendingException#ready}. */
    record Pending<T>(String why, CompletionStage<?> ready) implements LogAnswer<T> {}

    /** A read from the log. Unchecked exceptions propagate to the caller. */
    interface Question<T> {
        T ask() throws IOException;
    }

    /** Runs a read from the log of {@code partition}. */
    static <T> LogAnswer<T> of(LocalPartition partition, Question<T> question) {
        try {
            return new Given<>(question.ask());
        } catch (OffsetOutOfRangeException outside) {
            return new OutOfRange<>(String.valueOf(outside.getMessage()));
        } catch (RemoteReadPendingException pending) {
            return new Pending<>(String.valueOf(pending.getMessage()), pending.ready());
        } catch (RemoteReadException unreadable) {
            partition.traffic().add(TopicTraffic.Count.FAILED_FETCHES, 1);
            return new Unreadable<>(String.valueOf(unreadable.getMessage()), false);
        } catch (DamagedLogException damaged) {
            partition.traffic().add(TopicTraffic.Count.FAILED_FETCHES, 1);
            if (damaged.isInCache()) return new Unreadable<>(String.valueOf(damaged.getMessage()), false);
            partition.actor().tell(damaged.report());
            return new Unreadable<>(String.valueOf(damaged.getMessage()), true);
        } catch (IOException unreadable) {
            partition.traffic().add(TopicTraffic.Count.FAILED_FETCHES, 1);
            Log.LOG.error("{} cannot be read", partition.view().partition(), unreadable);
            return new Unreadable<>(String.valueOf(unreadable.getMessage()), false);
        }
    }

    /** As {@link #of}, but repeats a pending read on {@code executor} when its data has arrived. The result may still be pending. */
    static <T> CompletableFuture<LogAnswer<T>> whenReady(
            LocalPartition partition, Question<T> question, Executor executor) {
        return whenReady(partition, question, executor, ATTEMPTS_MAX);
    }

    private static <T> CompletableFuture<LogAnswer<T>> whenReady(
            LocalPartition partition, Question<T> question, Executor executor, int attempts) {
        LogAnswer<T> answer = of(partition, question);
        if (attempts == 1 || !(answer instanceof Pending<T> pending)) return CompletableFuture.completedFuture(answer);
        return pending.ready()
                .toCompletableFuture()
                .thenComposeAsync(ready -> whenReady(partition, question, executor, attempts - 1), executor);
    }

    /**
     * Returns the value.
     *
     * @throws RefusedException if the read has failed
     */
    default T orRefuse(TopicPartition partition) {
        if (this instanceof Given<T> given) return given.value();
        if (this instanceof OutOfRange<T> outside)
            throw new RefusedException(ErrorCode.OFFSET_OUT_OF_RANGE, outside.why());
        if (this instanceof Pending<T> pending)
            throw new RefusedException(ErrorCode.OFFSET_NOT_AVAILABLE, partition + ": " + pending.why());
        Unreadable<T> unreadable = (Unreadable<T>) this;
        throw unreadable.isDamaged()
                ? new RefusedException(ErrorCode.CORRUPT_MESSAGE, partition + ": " + unreadable.why())
                : new RefusedException(
                        ErrorCode.KAFKA_STORAGE_ERROR, partition + " cannot be read now: " + unreadable.why());
    }

    /** Interfaces have no private fields. */
    final class Log {
        private static final Logger LOG = LoggerFactory.getLogger(LogAnswer.class);

        private Log() {}
    }
}
