package akkord.protocol.producer;

import akkord.protocol.partition.AppendResult;
import akkord.protocol.producer.ProducerCore.Request;

/** An action that {@link ProducerCore} asks of its shell, which runs the actions in order. @param <P> the shell's payload */
public sealed interface ProducerEffect<P> {

    /**
     * Write the request once with these numbers, and report the result to {@link ProducerCore#responded} exactly once.
     *
     * @param epoch negative: the epochs are used up, and the batches are written without a producer id
     */
    record Send<P>(Request<P> request, short epoch, int baseSequence) implements ProducerEffect<P> {}

    /** Give the client the request's final result. */
    record Complete<P>(P payload, AppendResult result) implements ProducerEffect<P> {}

    /** Call {@link ProducerCore#pauseEnded} after this time. */
    record Pause<P>(long millis) implements ProducerEffect<P> {}
}
