package akkord.actors.group;

import akka.actor.typed.Behavior;
import akka.persistence.typed.PersistenceId;
import akkord.actors.gather.DecidedWrite;
import akkord.actors.gather.Decider;
import akkord.actors.gather.Gatherer;
import akkord.actors.gather.Journaled;
import akkord.actors.group.DirectoryEvent.Listed;
import akkord.actors.group.DirectoryEvent.Unlisted;
import akkord.protocol.domain.ListParts;
import akkord.protocol.group.DirectoryCommand;
import akkord.protocol.group.DirectoryCommand.Announce;
import akkord.protocol.group.DirectoryCommand.Announced;
import akkord.protocol.group.DirectoryCommand.Groups;
import akkord.protocol.group.DirectoryCommand.ListGroups;
import akkord.protocol.group.DirectoryCommand.SweepDue;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lists a subset of all groups, chosen by name. The names are persisted, and whether a group has members. A group's
 * phase is the one that it last announced. Wakes passivated groups whose offsets are due to expire.
 *
 * <p>Thousands of groups may be created within seconds, so announcements that arrive during a write share the next one.
 */
public final class GroupDirectory implements Decider<DirectoryEvent, DirectoryState> {

    /** The entity type, and the prefix of a directory's persistence id. */
    public static final String TYPE = "group-directory";

    private static final Gatherer.Kinds<DirectoryCommand> KINDS =
            new Gatherer.Kinds<>(DirectoryCommand.class, Set.of(), DirectoryCommand.Stop.STOP);

    private final GroupSettings settings;
    private final Consumer<String> sweep;
    private final Consumer<Set<String>> compare;
    private final Map<String, GroupPhase> phases = new HashMap<>();

    private GroupDirectory(GroupSettings settings, Consumer<String> sweep, Consumer<Set<String>> compare) {
        this.settings = settings;
        this.sweep = sweep;
        this.compare = compare;
    }

    /**
     * @param sweep asks the named group to expire its old offsets
     * @param compare periodically receives all listed groups, to find missing and stale entries
     */
    public static Behavior<DirectoryCommand> create(
            String id, GroupSettings settings, Consumer<String> sweep, Consumer<Set<String>> compare) {
        Gatherer.Bounds bounds =
                new Gatherer.Bounds(settings.waitingMax(), settings.commandsPerWriteMax(), settings.stopTimeout());
        // dropped commands need no refusal: groups repeat unconfirmed announcements, and list requests are retried
        return Journaled.create(
                PersistenceId.of(TYPE, id),
                settings.directorySnapshotEvery(),
                KINDS,
                bounds,
                dropped -> {},
                self -> new GroupDirectory(settings, sweep, compare));
    }

    @Override
    public DirectoryState empty() {
        return DirectoryState.empty();
    }

    @Override
    public DirectoryState apply(DirectoryState state, DirectoryEvent event) {
        return state.with(event);
    }

    /** Copies the state, which keeps changing while the snapshot is written. */
    @Override
    public Object snapshot(DirectoryState state) {
        return state.copy();
    }

    @Override
    public DirectoryState restore(Object snapshot) {
        return ((DirectoryState) snapshot).copy();
    }

    /** A swept group announces its phase, which the directory has lost. */
    @Override
    public void recovered(DirectoryState state) {
        state.all().stream().filter(Listed::hasMembers).forEach(listed -> sweep.accept(listed.group()));
    }

    @Override
    public DecidedWrite<DirectoryEvent> decide(DirectoryState state, List<?> messages) {
        Changes changes = new Changes(state);
        boolean stopping = false;
        for (Object command : messages) {
            if (command instanceof Announce announce) onAnnounce(changes, announce);
            else if (command instanceof ListGroups list) changes.afterwards(() -> onList(state, list));
            else if (command instanceof SweepDue due) changes.afterwards(() -> onSweepDue(state, due));
            else stopping |= command == DirectoryCommand.Stop.STOP;
        }
        return stopping
                ? DecidedWrite.last(changes.events(), changes::finish)
                : DecidedWrite.of(changes.events(), changes::finish);
    }

    private void onAnnounce(Changes changes, Announce announce) {
        GroupListing listing = announce.listing();
        if (listing.phase() == GroupPhase.DEAD) {
            phases.remove(listing.group());
            changes.unlist(listing.group());
        } else {
            phases.put(listing.group(), listing.phase());
            changes.list(new Listed(
                    listing.group(),
                    listing.protocolType(),
                    announce.sweepAtMillis(),
                    listing.type(),
                    listing.phase() != GroupPhase.EMPTY));
        }
        changes.afterwards(() -> announce.replyTo().tell(new Announced(listing)));
    }

    private void onList(DirectoryState state, ListGroups list) {
        List<GroupListing> groups = state.all().stream()
                .map(listed -> new GroupListing(
                        listed.group(),
                        listed.protocolType(),
                        phases.getOrDefault(listed.group(), listed.hasMembers() ? GroupPhase.STABLE : GroupPhase.EMPTY),
                        Objects.requireNonNullElse(listed.type(), GroupType.CLASSIC)))
                .toList();
        ListParts.Part<GroupListing> part = ListParts.of(groups, GroupListing::group, list.after());
        list.replyTo().tell(new Groups(part.entries(), part.more()));
    }

    /** Each swept group announces its next sweep time. */
    private void onSweepDue(DirectoryState state, SweepDue due) {
        state.all().stream()
                .filter(listed -> listed.sweepAtMillis() <= due.nowMillis())
                .limit(settings.sweptAtATimeMax())
                .forEach(listed -> sweep.accept(listed.group()));
        compare.accept(Set.copyOf(state.groups().keySet()));
    }

    /** The last change of each group in a batch, and the actions to run after the write. */
    private static final class Changes {

        private final DirectoryState state;
        private final Map<String, DirectoryEvent> events = new LinkedHashMap<>();
        private final List<Runnable> afterwards = new ArrayList<>();

        Changes(DirectoryState state) {
            this.state = state;
        }

        void list(Listed listed) {
            if (listed.equals(state.find(listed.group()))) events.remove(listed.group());
            else events.put(listed.group(), listed);
        }

        void unlist(String group) {
            if (state.find(group) == null) events.remove(group);
            else events.put(group, new Unlisted(group));
        }

        void afterwards(Runnable what) {
            afterwards.add(what);
        }

        List<DirectoryEvent> events() {
            return List.copyOf(events.values());
        }

        void finish() {
            afterwards.forEach(Runnable::run);
        }
    }
}
