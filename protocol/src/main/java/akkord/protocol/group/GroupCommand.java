package akkord.protocol.group;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.LocalRequest;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionalProducer;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the coordinator of a group understands. */
public sealed interface GroupCommand extends GroupMessage {

    record Join(GroupRequest.Join request, ActorRef<GroupReply.Joined> replyTo) implements GroupCommand {}

    record Sync(GroupRequest.Sync request, ActorRef<GroupReply.Synced> replyTo) implements GroupCommand {}

    record Heartbeat(GroupRequest.Heartbeat request, ActorRef<GroupReply.HeartbeatSeen> replyTo)
            implements GroupCommand {}

    record ConsumerHeartbeat(GroupRequest.ConsumerHeartbeat request, ActorRef<GroupReply.ConsumerHeartbeatSeen> replyTo)
            implements GroupCommand {}

    record Leave(GroupRequest.Leave request, ActorRef<GroupReply.Left> replyTo) implements GroupCommand {}

    record CommitOffsets(GroupRequest.CommitOffsets request, ActorRef<GroupReply.OffsetsCommitted> replyTo)
            implements GroupCommand {}

    /**
     * As {@link CommitOffsets}, but the offsets count when the transaction is committed. The group itself asks the producer's
     * coordinator to which transaction they belong, once it has them: what comes late is refused, however long it was on its
     * way, and though the group was deleted or moved meanwhile.
     *
     * @param epoch of the producer
     */
    record CommitInTransaction(
            GroupRequest.CommitOffsets request,
            TransactionalProducer producer,
            long producerId,
            short epoch,
            ActorRef<GroupReply.OffsetsCommitted> replyTo)
            implements GroupCommand {}

    /** Answered when what was committed in the transaction counts, or is forgotten; also if that was so before. */
    record EndTransaction(TransactionMarker marker, ActorRef<GroupReply.TransactionEnded> replyTo)
            implements GroupCommand {}

    record FetchOffsets(GroupRequest.FetchOffsets request, ActorRef<GroupReply.OffsetsFetched> replyTo)
            implements GroupCommand {}

    record DeleteOffsets(GroupRequest.DeleteOffsets request, ActorRef<GroupReply.OffsetsDeleted> replyTo)
            implements GroupCommand {}

    record Describe(ActorRef<GroupReply.Described> replyTo) implements GroupCommand {}

    record DescribeConsumers(ActorRef<GroupReply.ConsumersDescribed> replyTo) implements GroupCommand {}

    record ShareHeartbeat(GroupRequest.ShareHeartbeat request, ActorRef<GroupReply.ConsumerHeartbeatSeen> replyTo)
            implements GroupCommand {}

    record DescribeSharers(ActorRef<GroupReply.ConsumersDescribed> replyTo) implements GroupCommand {}

    /**
     * Asks of which partitions the share group keeps state.
     *
     * @param only about this one, so that the answer is small; null: about all
     */
    record DescribeShares(@Nullable TopicIdPartition only, ActorRef<GroupReply.SharesDescribed> replyTo)
            implements GroupCommand {

        public static DescribeShares all(ActorRef<GroupReply.SharesDescribed> replyTo) {
            return new DescribeShares(null, replyTo);
        }
    }

    record KeepShares(GroupRequest.KeepShares request, ActorRef<GroupReply.SharesChanged> replyTo)
            implements GroupCommand {}

    record DropShares(GroupRequest.DropShares request, ActorRef<GroupReply.SharesChanged> replyTo)
            implements GroupCommand {}

    record StreamsBeat(StreamsHeartbeat request, ActorRef<StreamsHeartbeatSeen> replyTo) implements GroupCommand {}

    record DescribeStreams(ActorRef<StreamsDescribed> replyTo) implements GroupCommand {}

    /** What has come of topics that were to be made for the streams group. @param refused why not, by name */
    record TopicsMade(Map<String, String> refused) implements GroupCommand {}

    record Delete(ActorRef<GroupReply.Deleted> replyTo) implements GroupCommand {}

    /**
     * A client has closed the connection on which it was heard of these. They may be heard of on another one by now, or may
     * have left; nobody waits for an answer.
     */
    record ConnectionClosed(List<String> memberIds) implements GroupCommand {}

    /**
     * Asks on which node the coordinator runs.
     *
     * @param local runs instead, if this message has not left its node
     */
    record Locate(@JsonIgnore @Nullable LocalRequest local, ActorRef<GroupReply.Located> replyTo)
            implements GroupCommand, LocalRequest.Carrier {
        @JsonCreator(mode = JsonCreator.Mode.PROPERTIES)
        public static Locate of(ActorRef<GroupReply.Located> replyTo) {
            return new Locate(null, replyTo);
        }
    }

    /** Look after what is kept: offsets may have come of age. @param atMillis when that was found */
    record Sweep(long atMillis) implements GroupCommand {}

    /** The shard moves elsewhere, or nobody has asked for long. */
    enum Stop implements GroupCommand {
        STOP
    }
}
