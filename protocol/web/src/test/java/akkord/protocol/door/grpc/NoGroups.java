package akkord.protocol.door.grpc;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupListing;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Nobody coordinates. */
final class NoGroups implements GroupAccess {

    /** How long the last answer might have taken that need not come at once. */
    volatile Duration patience = Duration.ZERO;

    @Override
    public <R> CompletionStage<R> ask(String group, Duration atMost, Function<ActorRef<R>, GroupCommand> command) {
        patience = atMost;
        return ask(group, command);
    }

    @Override
    public <R> CompletionStage<R> ask(String group, Function<ActorRef<R>, GroupCommand> command) {
        return CompletableFuture.failedFuture(new RefusedException(ErrorCode.NOT_COORDINATOR, "nobody coordinates"));
    }

    @Override
    public void tell(String group, GroupCommand command) {}

    @Override
    public CompletionStage<List<GroupListing>> list() {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletionStage<List<GroupListing>> listHere() {
        return list();
    }
}
