package akkord.protocol.door.amqp.v091.channel;

import akkord.protocol.door.amqp.v091.frame.AmqpException;
import akkord.protocol.door.amqp.v091.frame.ReplyCode;
import akkord.protocol.services.client.BrokerFailure;
import akkord.protocol.time.Stages;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Maps the failures of the node's services to reply codes. */
public final class Failures {

    private Failures() {}

    /** A failure that may pass closes the connection, because that makes clients reconnect and declare again. */
    public static AmqpException of(Throwable failure) {
        if (Stages.cause(failure) instanceof AmqpException own) return own;
        return of(BrokerFailure.of(failure));
    }

    static AmqpException of(BrokerFailure failure) {
        ReplyCode code =
                switch (failure.kind()) {
                    case NOT_FOUND -> ReplyCode.NOT_FOUND;
                    case ACCESS_REFUSED, IN_USE -> ReplyCode.ACCESS_REFUSED;
                    case RESOURCE_LOCKED -> ReplyCode.RESOURCE_LOCKED;
                    case PRECONDITION_FAILED, FULL -> ReplyCode.PRECONDITION_FAILED;
                    case UNAUTHENTICATED, UNAVAILABLE -> ReplyCode.CONNECTION_FORCED;
                    case NOT_IMPLEMENTED -> ReplyCode.NOT_IMPLEMENTED;
                    case INTERNAL -> ReplyCode.INTERNAL_ERROR;
                };
        return code.because(failure.message());
    }

    static boolean isMissing(Throwable failure) {
        return of(failure).code() == ReplyCode.NOT_FOUND;
    }

    /** Null if the stage has succeeded, or is incomplete. */
    static @Nullable Throwable causeOf(CompletableFuture<?> stage) {
        return stage.isCompletedExceptionally()
                ? stage.handle((result, failure) -> failure).join()
                : null;
    }
}
