package akkord.sharding.queue;

import akka.actor.typed.ActorSystem;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.queue.keeper.KeeperAccess;
import akkord.protocol.queue.keeper.KeeperCommand;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.sharding.group.EntityAsks;
import akkord.sharding.group.FirstUse;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Sends requests to queue keepers through their shards, on any node. Thread-safe. */
public final class KeeperLink implements KeeperAccess {

    private static final EntityAsks.Errors ERRORS =
            new EntityAsks.Errors(ErrorCode.COORDINATOR_NOT_AVAILABLE, "the keeper of the queue");

    private final ActorSystem<?> system;
    private final Duration answerWithin;
    private final EntityAsks asks;

    /** @param region starts the shard region, which every request needs */
    public KeeperLink(ActorSystem<?> system, Duration answerWithin, FirstUse region) {
        this.system = system;
        this.answerWithin = answerWithin;
        this.asks = new EntityAsks(system, region, ERRORS);
    }

    @Override
    public CompletionStage<KeeperReply> ask(TopicId queue, KeeperRequest request) {
        return asks.<KeeperCommand, KeeperReply>ask(
                        () -> ClusterSharding.get(system).entityRefFor(KeeperSharding.KEEPERS, queue.toString()),
                        answerWithin,
                        replyTo -> new KeeperCommand.Ask(request, replyTo))
                .thenApply(reply -> {
                    if (reply instanceof KeeperReply.Refused refused) throw new RefusedException(refused.why());
                    return reply;
                });
    }

    /** See {@link EntityAsks#stop}. */
    public void stop() {
        asks.stop();
    }

    /** See {@link EntityAsks#nodeLost}. */
    public void nodeLost() {
        asks.nodeLost();
    }
}
