package akkord.protocol.balance;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A way to ask the balancer on the controller's node. */
public interface BalanceAccess {
    /** For a node without a balancer. */
    BalanceAccess NONE = question -> CompletableFuture.failedFuture(
            new RefusedException(ErrorCode.UNSUPPORTED_VERSION, "this node has no balancer"));

    /** Fails with {@link java.util.concurrent.TimeoutException} when none answers in time. */
    CompletionStage<BalanceStatus> ask(Function<ActorRef<BalanceStatus>, BalanceMessage> question);
}
