package akkord.protocol.door.kafka.transaction;

import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.typed.ActorRef;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.transaction.TransactionAccess;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionListing;
import akkord.protocol.transaction.TransactionReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Coordinators of transactional ids that answer what a test says, and remember what they were asked. */
public final class ScriptedCoordinators implements TransactionAccess {

    public record Asked(String transactionalId, TransactionCommand command) {}

    public static final Refusal AWAY = new Refusal(ErrorCode.NOT_COORDINATOR, "no coordinator has answered");

    public final List<Asked> asked = new ArrayList<>();

    /** By the command; throws {@link RefusedException} where nobody answers. */
    public Function<TransactionCommand, TransactionReply> answer = command -> {
        throw new AssertionError(command);
    };

    final List<TransactionListing> here = new ArrayList<>();
    boolean isAway;

    @Override
    public <R> CompletionStage<R> ask(String transactionalId, Function<ActorRef<R>, TransactionCommand> command) {
        TransactionCommand question = command.apply(TestInbox.<R>create().getRef());
        asked.add(new Asked(transactionalId, question));
        if (isAway) return CompletableFuture.failedFuture(new RefusedException(AWAY));
        @SuppressWarnings("unchecked") // the test answers what the command is answered with
        R reply = (R) answer.apply(question);
        return CompletableFuture.completedFuture(reply);
    }

    @Override
    public <R> CompletionStage<R> ask(
            String transactionalId, Duration atMost, Function<ActorRef<R>, TransactionCommand> command) {
        return ask(transactionalId, command);
    }

    @Override
    public CompletionStage<List<TransactionListing>> list() {
        return isAway
                ? CompletableFuture.failedFuture(new RefusedException(AWAY))
                : CompletableFuture.completedFuture(here);
    }

    @Override
    public CompletionStage<List<TransactionListing>> listHere() {
        return list();
    }
}
