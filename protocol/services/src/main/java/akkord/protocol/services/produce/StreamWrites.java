package akkord.protocol.services.produce;

import akkord.protocol.grpc.v1.Failure;
import java.util.concurrent.CompletionStage;

/** Writes the requests of one stream. {@link ProduceStreamCall} starts them one at a time, in their order. */
interface StreamWrites<Q, R> {

    /** The most partitions that the request writes to. */
    int partitionsMax(Q request);

    /** Completes once the request is sent to its partitions, with a stage for the response. Either stage may fail. */
    CompletionStage<CompletionStage<R>> start(Q request);

    /** The response to a request that failed as a whole. After a failed start it is called before the next request starts. */
    R refused(Q request, Failure why);
}
