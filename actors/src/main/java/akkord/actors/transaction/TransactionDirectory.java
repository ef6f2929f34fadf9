package akkord.actors.transaction;

import akka.actor.typed.Behavior;
import akka.persistence.typed.PersistenceId;
import akkord.actors.gather.DecidedWrite;
import akkord.actors.gather.Decider;
import akkord.actors.gather.Gatherer;
import akkord.actors.gather.Journaled;
import akkord.actors.transaction.TransactionDirectory.Entries;
import akkord.actors.transaction.TransactionDirectory.EntriesChanged;
import akkord.actors.transaction.core.TransactionPersisted;
import akkord.protocol.domain.ListParts;
import akkord.protocol.transaction.DirectoryEntry;
import akkord.protocol.transaction.TransactionDirectoryCommand;
import akkord.protocol.transaction.TransactionDirectoryCommand.Announce;
import akkord.protocol.transaction.TransactionDirectoryCommand.Announced;
import akkord.protocol.transaction.TransactionDirectoryCommand.ListEntries;
import akkord.protocol.transaction.TransactionDirectoryCommand.WakeDue;
import akkord.protocol.transaction.TransactionPhase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Which transactional ids there are: a share of all, by their names. It knows which of them are in use, so that their coordinators can
 * be woken elsewhere when a node is lost: what they have open must not stay so because nobody asks.
 */
public final class TransactionDirectory implements Decider<EntriesChanged, Entries> {

    /** The entity type, and the first part of what the journal calls a directory. */
    public static final String TYPE = "transaction-directory";

    private static final Gatherer.Kinds<TransactionDirectoryCommand> KINDS =
            new Gatherer.Kinds<>(TransactionDirectoryCommand.class, Set.of(), TransactionDirectoryCommand.Stop.STOP);

    /** All nodes see that one is lost, more than once. */
    private static final long WAKE_INTERVAL_MILLIS = 1_000;

    private final Consumer<String> wake;
    private long wokenMillis;

    /** New ones, and those that are not what they were; phase DEAD: no more. */
    record EntriesChanged(List<DirectoryEntry> entries) implements TransactionPersisted {}

    /** By transactional id. Changes in place: a directory's actor has it for itself, and the journal is given a copy. */
    record Entries(Map<String, DirectoryEntry> byId) implements TransactionPersisted {

        Entries copy() {
            return new Entries(new HashMap<>(byId));
        }
    }

    private TransactionDirectory(Consumer<String> wake) {
        this.wake = wake;
    }

    /** @param wake has the coordinator of that transactional id look after what is open */
    public static Behavior<TransactionDirectoryCommand> create(
            String id, TransactionSettings settings, Consumer<String> wake) {
        Gatherer.Bounds bounds =
                new Gatherer.Bounds(settings.waitingMax(), settings.commandsPerWriteMax(), settings.stopTimeout());
        // coordinators say again what was not confirmed, and whoever wants a list asks again
        return Journaled.create(
                PersistenceId.of(TYPE, id),
                settings.directorySnapshotEvery(),
                KINDS,
                bounds,
                dropped -> {},
                self -> new TransactionDirectory(wake));
    }

    @Override
    public Entries empty() {
        return new Entries(new HashMap<>());
    }

    @Override
    public Entries apply(Entries state, EntriesChanged event) {
        for (DirectoryEntry entry : event.entries()) {
            if (entry.phase() == TransactionPhase.DEAD) state.byId().remove(entry.transactionalId());
            else state.byId().put(entry.transactionalId(), entry);
        }
        return state;
    }

    @Override
    public Object snapshot(Entries state) {
        return state.copy();
    }

    @Override
    public Entries restore(Object snapshot) {
        return ((Entries) snapshot).copy();
    }

    /**
     * Whoever ran where this directory did may have ended with it, and when all nodes have, nobody is left who would miss them: what
     * was committed would not be seen, and what is open hold up all readers, until somebody asks.
     */
    @Override
    public void recovered(Entries state) {
        state.byId().values().stream()
                .filter(DirectoryEntry::saysInUse)
                .forEach(entry -> wake.accept(entry.transactionalId()));
    }

    @Override
    public DecidedWrite<EntriesChanged> decide(Entries state, List<?> messages) {
        Map<String, DirectoryEntry> announced = new LinkedHashMap<>();
        List<Runnable> afterwards = new ArrayList<>();
        boolean stopping = false;
        for (Object command : messages) {
            if (command instanceof Announce announce) {
                announced.put(announce.entry().transactionalId(), announce.entry());
                afterwards.add(() -> announce.replyTo().tell(new Announced(announce.entry())));
            } else if (command instanceof ListEntries list) {
                afterwards.add(() -> onList(state, list));
            } else if (command instanceof WakeDue due) afterwards.add(() -> wake(state, due.nowMillis()));
            else stopping |= command == TransactionDirectoryCommand.Stop.STOP;
        }
        List<DirectoryEntry> changed = announced.values().stream()
                .filter(entry -> isNews(entry, state.byId().get(entry.transactionalId())))
                .toList();
        List<EntriesChanged> events = changed.isEmpty() ? List.of() : List.of(new EntriesChanged(changed));
        Runnable all = () -> afterwards.forEach(Runnable::run);
        return stopping ? DecidedWrite.last(events, all) : DecidedWrite.of(events, all);
    }

    private static void onList(Entries state, ListEntries list) {
        ListParts.Part<DirectoryEntry> part =
                ListParts.of(state.byId().values(), DirectoryEntry::transactionalId, list.after());
        list.replyTo().tell(new TransactionDirectoryCommand.Entries(part.entries(), part.more()));
    }

    private static boolean isNews(DirectoryEntry entry, @Nullable DirectoryEntry known) {
        return entry.phase() == TransactionPhase.DEAD ? known != null : !entry.equals(known);
    }

    private void wake(Entries state, long nowMillis) {
        if (Math.abs(nowMillis - wokenMillis) < WAKE_INTERVAL_MILLIS) return;
        wokenMillis = nowMillis;
        state.byId().values().stream()
                .filter(entry -> entry.wakeAtMillis() <= nowMillis)
                .forEach(entry -> wake.accept(entry.transactionalId()));
    }
}
