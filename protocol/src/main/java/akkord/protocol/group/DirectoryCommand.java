package akkord.protocol.group;

import akka.actor.typed.ActorRef;
import java.util.List;

/** The commands of the group directory. Groups announce themselves to it, and it answers list requests. */
public sealed interface DirectoryCommand extends GroupMessage {

    /**
     * @param listing the phase DEAD removes the group
     * @param sweepAtMillis when to ask the group to expire offsets, unless it announces itself again before;
     *     Long.MAX_VALUE for never
     */
    record Announce(GroupListing listing, long sweepAtMillis, ActorRef<Announced> replyTo)
            implements DirectoryCommand {}

    /** Confirms that the announcement is stored. */
    record Announced(GroupListing listing) implements GroupMessage {}

    /**
     * Requests a part of the list ({@link akkord.protocol.domain.ListParts}).
     *
     * @param after the last group of the previous part; empty for the first part
     */
    record ListGroups(String after, ActorRef<Groups> replyTo) implements DirectoryCommand {}

    /** @param more whether further parts follow */
    record Groups(List<GroupListing> groups, boolean more) implements GroupMessage {}

    /** Asks the groups whose sweep is due to expire their offsets. */
    record SweepDue(long nowMillis) implements DirectoryCommand {}

    /** The shard moves elsewhere. */
    enum Stop implements DirectoryCommand {
        STOP
    }
}
