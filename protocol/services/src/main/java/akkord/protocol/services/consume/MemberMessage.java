package akkord.protocol.services.consume;

import akka.Done;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The messages of a member actor. */
sealed interface MemberMessage {

    /**
     * A message from the client.
     *
     * @param taken completed when the next message may be delivered
     */
    record ClientRequest(ConsumeRequest request, CompletableFuture<Done> taken) implements MemberMessage {}

    /** The client has room for an answer. */
    record Demand(CompletableFuture<Optional<ConsumeResponse>> answer) implements MemberMessage {}

    /** A callback to run in the actor, for a reply or a timer. */
    record Continuation(Runnable run) implements MemberMessage {}

    enum StreamEnd implements MemberMessage {
        /** The client has closed its side of the stream, and so leaves the group. */
        REQUESTS_ENDED,
        /** The stream has ended. */
        OVER
    }
}
