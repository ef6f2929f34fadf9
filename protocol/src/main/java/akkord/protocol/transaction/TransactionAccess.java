package akkord.protocol.transaction;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A way to ask the coordinators of transactional ids, wherever they run. Any thread. */
public interface TransactionAccess {

    /** Where there are no coordinators. */
    TransactionAccess NONE = new TransactionAccess() {
        @Override
        public <R> CompletionStage<R> ask(
                String transactionalId, Duration atMost, Function<ActorRef<R>, TransactionCommand> command) {
            return CompletableFuture.failedFuture(
                    new RefusedException(ErrorCode.COORDINATOR_NOT_AVAILABLE, "transactions are not coordinated here"));
        }

        @Override
        public <R> CompletionStage<R> ask(String transactionalId, Function<ActorRef<R>, TransactionCommand> command) {
            return ask(transactionalId, Duration.ZERO, command);
        }

        @Override
        public CompletionStage<List<TransactionListing>> list() {
            return CompletableFuture.completedFuture(List.of());
        }

        @Override
        public CompletionStage<List<TransactionListing>> listHere() {
            return list();
        }
    };

    /**
     * Sends the command to the coordinator of {@code transactionalId} and completes with its reply. Fails with {@link
     * akkord.protocol.domain.RefusedException} NOT_COORDINATOR after a timeout, or if the node that may have received
     * it is gone; the command may or may not have been executed then.
     *
     * @param atMost the timeout
     */
    <R> CompletionStage<R> ask(
            String transactionalId, Duration atMost, Function<ActorRef<R>, TransactionCommand> command);

    /** The same with the default timeout. */
    <R> CompletionStage<R> ask(String transactionalId, Function<ActorRef<R>, TransactionCommand> command);

    /** Every transactional id of the cluster, in no order. Fails as {@link #ask}. */
    CompletionStage<List<TransactionListing>> list();

    /** The ids that this node coordinates. The lists of all nodes together contain each id once. */
    CompletionStage<List<TransactionListing>> listHere();

    /**
     * A view that reaches only coordinators on this node, and fails with NOT_COORDINATOR for the others. It is for requests that
     * carry no number by which a coordinator could recognise a late one (decision 10). The default suits an implementation
     * whose coordinators all run in this process.
     */
    default TransactionAccess onThisNode() {
        return this;
    }
}
