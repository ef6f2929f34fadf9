package akkord.protocol.group;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A way to ask the coordinators of groups, wherever they run. */
public interface GroupAccess {

    /**
     * Sends the command to the coordinator of {@code group} and completes with its reply. Fails with {@link
     * akkord.protocol.domain.RefusedException} NOT_COORDINATOR after a timeout, or if the node that may have received
     * it is gone; the command may or may not have been executed then.
     *
     * @param atMost the timeout
     */
    <R> CompletionStage<R> ask(String group, Duration atMost, Function<ActorRef<R>, GroupCommand> command);

    /** The same with the default timeout, for commands that are answered at once. */
    <R> CompletionStage<R> ask(String group, Function<ActorRef<R>, GroupCommand> command);

    /** Sends the command, which may be lost, to the coordinator of {@code group}. */
    void tell(String group, GroupCommand command);

    /** Every group of the cluster, in no order. Fails as {@link #ask}. */
    CompletionStage<List<GroupListing>> list();

    /** The groups that this node coordinates. The lists of all nodes together contain each group once. */
    CompletionStage<List<GroupListing>> listHere();

    /** Returns a number that grows with each stored change of the group that this node has seen, or 0 if it is unknown. Wakes no group. */
    default long storedVersion(String group) {
        return 0;
    }

    /**
     * A view that reaches only coordinators on this node, and fails with NOT_COORDINATOR for the others. It is for requests that
     * carry no number by which a coordinator could recognise a late one (decision 10). The default suits an implementation
     * whose coordinators all run in this process.
     */
    default GroupAccess onThisNode() {
        return this;
    }
}
