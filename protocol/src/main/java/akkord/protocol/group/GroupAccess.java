package akkord.protocol.group;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A way to ask the coordinators of groups, wherever they run. */
public interface GroupAccess {

    /**
     * Sends the command to the coordinator of {@code group} and completes with its answer. Fails with {@link
     * akkord.protocol.domain.RefusedException} NOT_COORDINATOR when none has answered in time, or the node that may
     * have been asked is gone: what was asked may or may not have been done.
     *
     * @param atMost how long the answer may take
     */
    <R> CompletionStage<R> ask(String group, Duration atMost, Function<ActorRef<R>, GroupCommand> command);

    /** As above, for what is answered at once. */
    <R> CompletionStage<R> ask(String group, Function<ActorRef<R>, GroupCommand> command);

    /** Sends the command, which may be lost, to the coordinator of {@code group}. */
    void tell(String group, GroupCommand command);

    /** Every group of the cluster, in no order. Fails as {@link #ask}. */
    CompletionStage<List<GroupListing>> list();

    /** Of these, the groups that this node coordinates: the lists of all nodes together have each group once. */
    CompletionStage<List<GroupListing>> listHere();

    /**
     * A view that reaches only coordinators on this node, and fails with NOT_COORDINATOR for the others. It is for requests that
     * carry no number by which a coordinator could recognise a late one (decision 10). The default suits an implementation
     * whose coordinators all run in this process.
     */
    default GroupAccess onThisNode() {
        return this;
    }
}
