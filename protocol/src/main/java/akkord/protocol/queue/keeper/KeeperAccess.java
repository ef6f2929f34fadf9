package akkord.protocol.queue.keeper;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A way to ask the keepers of durable queues, wherever they run. Any thread. */
@FunctionalInterface
public interface KeeperAccess {

    /** For doors that run without a node. */
    KeeperAccess NONE = (queue, request) -> CompletableFuture.failedFuture(
            new RefusedException(ErrorCode.UNSUPPORTED_VERSION, "this node has no durable queues"));

    /**
     * Fails with a {@link RefusedException} in place of {@link KeeperReply.Refused}. After COORDINATOR_NOT_AVAILABLE the request may or
     * may not have been executed.
     *
     * @param queue the id of the queue's topic
     */
    CompletionStage<KeeperReply> ask(TopicId queue, KeeperRequest request);
}
