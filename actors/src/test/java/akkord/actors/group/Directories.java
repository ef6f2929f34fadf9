package akkord.actors.group;

import akkord.protocol.group.DirectoryCommand;
import akkord.protocol.group.GroupListing;

/** Stands in for the directory of groups. */
final class Directories {

    private Directories() {}

    /** Confirms an announcement, and returns its listing. */
    static GroupListing confirm(DirectoryCommand command) {
        DirectoryCommand.Announce announce = (DirectoryCommand.Announce) command;
        announce.replyTo().tell(new DirectoryCommand.Announced(announce.listing()));
        return announce.listing();
    }
}
