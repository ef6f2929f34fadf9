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

/** The commands of a group's coordinator. */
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
     * Like {@link CommitOffsets}, but the offsets take effect when the transaction commits. After receiving them, the
     * group asks the transaction coordinator which transaction they belong to. So a late commit is refused however long
     * it was delayed, even if the group was deleted or moved meanwhile.
     *
     * @param epoch the producer's epoch
     */
    record CommitInTransaction(
            GroupRequest.CommitOffsets request,
            TransactionalProducer producer,
            long producerId,
            short epoch,
            ActorRef<GroupReply.OffsetsCommitted> replyTo)
            implements GroupCommand {}

    /** Applies or discards the transaction's pending offsets. Idempotent; answered once that is done. */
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
     * Asks for which partitions the share group keeps state.
     *
     * @param only limits the reply to this partition; null for all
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

    /**
     * The result of creating the streams group's internal topics.
     *
     * @param refused the error for each topic that was not created
     */
    record TopicsMade(Map<String, String> refused) implements GroupCommand {}

    /** @param ifRevision refuses unless this is the group's {@link GroupRevision}, or is {@link GroupRevision#NONE} */
    record Delete(long ifRevision, ActorRef<GroupReply.Deleted> replyTo) implements GroupCommand {
        public Delete(ActorRef<GroupReply.Deleted> replyTo) {
            this(GroupRevision.NONE, replyTo);
        }
    }

    /**
     * The connection that these members last used has closed. They may have reconnected or left since. Has no reply.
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

    /**
     * Expires old offsets.
     *
     * @param atMillis when the sweep was found to be due
     */
    record Sweep(long atMillis) implements GroupCommand {}

    /** The shard moves elsewhere, or the group has been idle for long. */
    enum Stop implements GroupCommand {
        STOP
    }
}
