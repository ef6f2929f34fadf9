package akkord.actors.group;

import akkord.actors.group.core.GroupPersisted;
import akkord.protocol.group.GroupType;
import org.jspecify.annotations.Nullable;

/** The events of the group directory. */
sealed interface DirectoryEvent extends GroupPersisted {

    /**
     * A group was added, or its entry changed.
     *
     * @param sweepAtMillis the latest time for its next sweep; Long.MAX_VALUE for never
     * @param type null in events from before there were types other than classic
     * @param hasMembers false in events of 0.3.0 and earlier
     */
    record Listed(
            String group,
            String protocolType,
            long sweepAtMillis,
            @Nullable GroupType type,
            boolean hasMembers) implements DirectoryEvent {}

    record Unlisted(String group) implements DirectoryEvent {}
}
