package akkord.protocol.services.consume;

import akka.Done;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What a member is told. */
sealed interface MemberMessage {

    /** By the client. @param taken completed when the next message may come */
    record ClientRequest(ConsumeRequest request, CompletableFuture<Done> taken) implements MemberMessage {}

    /** The client has room for an answer. */
    record Demand(CompletableFuture<Optional<ConsumeResponse>> answer) implements MemberMessage {}

    /** Something that was asked has been answered, or it is time for something. */
    record Continuation(Runnable run) implements MemberMessage {}

    enum StreamEnd implements MemberMessage {
        /** The client has no more to say: it leaves. */
        REQUESTS_ENDED,
        /** The stream has ended. */
        OVER
    }
}
