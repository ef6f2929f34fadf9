package akkord.actors.group;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.persistence.typed.PersistenceId;
import akkord.actors.gather.Gatherer;
import akkord.actors.gather.Journaled;
import akkord.persistence.journal.ReplicatedJournal;
import akkord.protocol.group.DirectoryCommand.Announced;
import akkord.protocol.group.GroupCommand;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates the coordinator actor of one group. Commands are queued while {@link PersistentGroup} writes. */
public final class GroupCoordinator {

    /** The entity type, and the prefix of a group's persistence id. */
    public static final String TYPE = "group";

    private static final Gatherer.Kinds<GroupCommand> KINDS = new Gatherer.Kinds<>(
            GroupCommand.class, Set.of(Announced.class, CommitVerified.class), GroupCommand.Stop.STOP);

    private static final String PREFIX = TYPE + "|";

    private GroupCoordinator() {}

    static String persistenceId(String group) {
        return PREFIX + group;
    }

    /** See {@link akkord.protocol.group.GroupAccess#storedVersion}. */
    public static long storedVersion(ActorSystem<?> system, String group) {
        return ReplicatedJournal.get(system).highestSequenceNr(persistenceId(group));
    }

    /** The reverse of {@link #persistenceId}; null if the id is not a group's. */
    public static @Nullable String groupOf(String persistenceId) {
        return persistenceId.startsWith(PREFIX) ? persistenceId.substring(PREFIX.length()) : null;
    }

    /** @param passivate asks the shard to send {@link GroupCommand.Stop} to this actor */
    public static Behavior<GroupCommand> create(
            GroupContext context, String group, Consumer<ActorRef<GroupCommand>> passivate) {
        Gatherer.Bounds bounds = new Gatherer.Bounds(
                context.settings().waitingMax(),
                context.settings().commandsPerWriteMax(),
                context.settings().stopTimeout());
        return Journaled.create(
                PersistenceId.ofUniqueId(persistenceId(group)),
                context.settings().snapshotEvery(),
                KINDS,
                bounds,
                StopRefusals::refuse,
                self -> new PersistentGroup(
                        self, context, group, () -> passivate.accept(self.ref().narrow())));
    }
}
