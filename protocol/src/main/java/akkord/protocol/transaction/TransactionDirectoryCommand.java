package akkord.protocol.transaction;

import akka.actor.typed.ActorRef;
import java.util.List;

/**
 * The commands of the directory of transactional ids. Coordinators announce their ids to it, and it answers list
 * requests.
 */
public sealed interface TransactionDirectoryCommand extends TransactionMessage {

    record Announce(DirectoryEntry entry, ActorRef<Announced> replyTo) implements TransactionDirectoryCommand {}

    /** Confirms that the entry is stored. */
    record Announced(DirectoryEntry entry) implements TransactionMessage {}

    /**
     * Requests a part of the list ({@link akkord.protocol.domain.ListParts}).
     *
     * @param after the last transactional id of the previous part; empty for the first part
     */
    record ListEntries(String after, ActorRef<Entries> replyTo) implements TransactionDirectoryCommand {}

    /** @param more whether further parts follow */
    record Entries(List<DirectoryEntry> entries, boolean more) implements TransactionMessage {}

    /** Wakes the coordinators that are due, and those of all ids in use. */
    record WakeDue(long nowMillis) implements TransactionDirectoryCommand {}

    /** Only makes sure that the directory runs. At each start it wakes the coordinators of all ids in use. */
    record Start() implements TransactionDirectoryCommand {}

    /** The shard moves elsewhere. */
    enum Stop implements TransactionDirectoryCommand {
        STOP
    }
}
