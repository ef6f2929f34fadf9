package akkord.protocol.partition;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metrics.TopicTraffic;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What came of a question to the log of a partition of this node: the one way to read it, for whoever asks. */
public sealed interface LogAnswer<T> {

    record Given<T>(T value) implements LogAnswer<T> {}

    /** The log does not hold that offset, or holds it no more. */
    record OutOfRange<T>(String why) implements LogAnswer<T> {}

    /** Nothing can be read there now. The node's log says why, and the replica has been told of damage. */
    record Unreadable<T>(String why, boolean isDamaged) implements LogAnswer<T> {}

    /** Reads. What it throws besides is the caller's. */
    interface Question<T> {
        T ask() throws IOException;
    }

    /** @param question to the log of {@code partition} */
    static <T> LogAnswer<T> of(LocalPartition partition, Question<T> question) {
        try {
            return new Given<>(question.ask());
        } catch (OffsetOutOfRangeException outside) {
            return new OutOfRange<>(String.valueOf(outside.getMessage()));
        } catch (DamagedLogException damaged) {
            partition.traffic().add(TopicTraffic.Count.FAILED_FETCHES, 1);
            partition.actor().tell(damaged.report());
            return new Unreadable<>(String.valueOf(damaged.getMessage()), true);
        } catch (IOException unreadable) {
            partition.traffic().add(TopicTraffic.Count.FAILED_FETCHES, 1);
            Log.LOG.error("{} cannot be read", partition.view().partition(), unreadable);
            return new Unreadable<>(String.valueOf(unreadable.getMessage()), false);
        }
    }

    /** What was answered. @throws RefusedException that says why {@code partition} gave nothing */
    default T orRefuse(TopicPartition partition) {
        if (this instanceof Given<T> given) return given.value();
        if (this instanceof OutOfRange<T> outside)
            throw new RefusedException(ErrorCode.OFFSET_OUT_OF_RANGE, outside.why());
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
