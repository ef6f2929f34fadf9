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
 * Lists a subset of all transactional ids, chosen by name, and which of them are in use. When a node is lost, it
 * restarts their coordinators, so that open transactions end even if no request arrives.
 */
public final class TransactionDirectory implements Decider<EntriesChanged, Entries> {

    /** The entity type, and the prefix of a directory's persistence id. */
    public static final String TYPE = "transaction-directory";

    private static final Gatherer.Kinds<TransactionDirectoryCommand> KINDS =
            new Gatherer.Kinds<>(TransactionDirectoryCommand.class, Set.of(), TransactionDirectoryCommand.Stop.STOP);

    /** Limits the wake-ups, because every node reports a lost node, more than once. */
    private static final long WAKE_INTERVAL_MILLIS = 1_000;

    private final Consumer<String> wake;
    private long wokenMillis;

    /** Added and changed entries. The phase DEAD removes an entry. */
    record EntriesChanged(List<DirectoryEntry> entries) implements TransactionPersisted {}

    /** By transactional id. Mutable: only the directory's actor uses it, and snapshots get a copy. */
    record Entries(Map<String, DirectoryEntry> byId) implements TransactionPersisted {

        Entries copy() {
            return new Entries(new HashMap<>(byId));
        }
    }

    private TransactionDirectory(Consumer<String> wake) {
        this.wake = wake;
    }

    /** @param wake starts the coordinator of the named transactional id, so that it finishes its transaction */
    public static Behavior<TransactionDirectoryCommand> create(
            String id, TransactionSettings settings, Consumer<String> wake) {
        Gatherer.Bounds bounds =
                new Gatherer.Bounds(settings.waitingMax(), settings.commandsPerWriteMax(), settings.stopTimeout());
        // dropped commands need no refusal: coordinators repeat unconfirmed announcements, and list requests are
        // retried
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
     * Wakes all ids in use. Their coordinators may have stopped with this directory's node, and after a full restart no
     * node reports the loss. Until the next request, commits would stay invisible and open transactions would block
     * readers.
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
                .filter(entry -> isChanged(entry, state.byId().get(entry.transactionalId())))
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

    private static boolean isChanged(DirectoryEntry entry, @Nullable DirectoryEntry known) {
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
