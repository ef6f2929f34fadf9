package akkord.actors.group;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.StreamsHeartbeatSeen;
import java.util.Collections;
import java.util.List;

/** The replies to requests that do not reach a group's core, as when its coordinator stops. */
final class StopRefusals {

    private static final Refusal STOPPED = new Refusal(
            ErrorCode.NOT_COORDINATOR, "the group's coordinator has stopped here: look for it and ask again");

    private StopRefusals() {}

    /** Reads get no refusal: their senders use a short timeout. */
    static void refuse(GroupCommand command) {
        refuse(command, STOPPED);
    }

    static void refuse(GroupCommand command, Refusal why) {
        if (command instanceof GroupCommand.Join join)
            join.replyTo().tell(GroupReply.Joined.refused(join.request().memberId(), why));
        else if (command instanceof GroupCommand.Sync sync) sync.replyTo().tell(GroupReply.Synced.refused(why));
        else if (command instanceof GroupCommand.Heartbeat heartbeat)
            heartbeat.replyTo().tell(new GroupReply.HeartbeatSeen(why));
        else if (command instanceof GroupCommand.ConsumerHeartbeat beat)
            beat.replyTo().tell(GroupReply.ConsumerHeartbeatSeen.refused(why));
        else if (command instanceof GroupCommand.ShareHeartbeat beat)
            beat.replyTo().tell(GroupReply.ConsumerHeartbeatSeen.refused(why));
        else if (command instanceof GroupCommand.StreamsBeat beat)
            beat.replyTo().tell(StreamsHeartbeatSeen.refused(why));
        else if (command instanceof GroupCommand.KeepShares keep)
            keep.replyTo().tell(new GroupReply.SharesChanged(why));
        else if (command instanceof GroupCommand.DropShares drop)
            drop.replyTo().tell(new GroupReply.SharesChanged(why));
        else if (command instanceof GroupCommand.Leave leave) leave.replyTo().tell(new GroupReply.Left(why, List.of()));
        else if (command instanceof GroupCommand.CommitOffsets commit)
            commit.replyTo().tell(refused(commit.request(), why));
        else if (command instanceof GroupCommand.CommitInTransaction commit)
            commit.replyTo().tell(refused(commit.request(), why));
        else if (command instanceof GroupCommand.EndTransaction end)
            end.replyTo().tell(new GroupReply.TransactionEnded(why));
        else if (command instanceof GroupCommand.DeleteOffsets delete)
            delete.replyTo().tell(new GroupReply.OffsetsDeleted(why, List.of()));
        else if (command instanceof GroupCommand.Delete delete) delete.replyTo().tell(new GroupReply.Deleted(why));
        else if (command instanceof GroupCommand.Locate locate) locate.replyTo().tell(GroupReply.Located.NOWHERE);
    }

    private static GroupReply.OffsetsCommitted refused(GroupRequest.CommitOffsets commit, Refusal why) {
        return new GroupReply.OffsetsCommitted(
                Collections.nCopies(commit.offsets().size(), why));
    }
}
