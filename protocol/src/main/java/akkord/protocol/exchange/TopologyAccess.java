package akkord.protocol.exchange;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reaches the actor that stores the topology, on any node. */
public interface TopologyAccess {

    /** For a door that runs without a node. */
    TopologyAccess NONE = (request, atMost) -> CompletableFuture.failedFuture(
            new RefusedException(ErrorCode.UNSUPPORTED_VERSION, "this node has no exchanges"));

    /** Sends the request once. Fails after {@code atMost}. */
    CompletionStage<TopologyReply> ask(TopologyRequest request, Duration atMost);
}
