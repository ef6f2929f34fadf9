package akkord.actors.retention;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.persistence.JournalProtocol;
import akka.persistence.Persistence;
import akka.persistence.SnapshotProtocol;
import akka.persistence.SnapshotSelectionCriteria;
import akka.persistence.typed.DeleteEventsCompleted;
import akka.persistence.typed.DeleteEventsFailed;
import akka.persistence.typed.EventSourcedSignal;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.SnapshotCompleted;
import akka.persistence.typed.SnapshotFailed;
import akkord.persistence.journal.ReplicatedJournal;
import akkord.protocol.memory.NodeMemory;
import com.typesafe.config.ConfigFactory;

/**
 * Trims the journal of one persistent actor to its latest snapshot and the events since, and deletes everything once
 * the entity has ended. Akka's own retention only counts events, keeps as many before a snapshot as after it, and never
 * deletes an entity.
 *
 * <p>Used only by its actor. It deletes only obsolete data, so a lost or late reply does no harm.
 */
public final class Retention {

    private static final String DEFAULT_PLUGIN = "";

    private record Settings(long eventBytesMin) implements Extension {}

    /** Read once for a node: parsing a size would be a third of the cost of starting an actor. */
    private static final ExtensionId<Settings> SETTINGS = new ExtensionId<>() {
        @Override
        public Settings createExtension(ActorSystem<?> system) {
            return new Settings(system.settings().config().getBytes("akkord.retention.event-bytes-min"));
        }
    };

    private final ActorContext<?> actor;
    private final PersistenceId id;
    private final int eventsMax;
    private final long eventBytesMin;
    private final int spacing;
    /** The heap for the histories of all actors of this type, above which they take snapshots earlier. */
    private final long typeBytesMax;

    private boolean underWay;
    private long endedAt;

    /**
     * @param eventsMax the maximum number of events between two snapshots
     * @param spacing multiplies {@code event-bytes-min} while memory is not scarce
     */
    public Retention(ActorContext<?> actor, PersistenceId id, int eventsMax, int spacing) {
        this.spacing = spacing;
        this.actor = actor;
        this.id = id;
        this.eventsMax = eventsMax;
        this.eventBytesMin = SETTINGS.apply(actor.getSystem()).eventBytesMin;
        this.typeBytesMax = NodeMemory.state(actor.getSystem()).limits().guaranteedBytes();
    }

    /**
     * For {@code shouldSnapshot}: true every {@code eventsMax} events, or when the events are larger than the last
     * snapshot.
     */
    public boolean isSnapshotDue(long sequenceNr) {
        if (sequenceNr % eventsMax != 0) return isSnapshotDueBySize();
        underWay = true;
        return true;
    }

    /** True when the events are larger than the last snapshot. */
    public boolean isSnapshotDueBySize() {
        if (underWay || !outweighSnapshot()) return false;
        underWay = true;
        return true;
    }

    /** Only the built-in journal reports these sizes. */
    private boolean outweighSnapshot() {
        ReplicatedJournal journal = ReplicatedJournal.get(actor.getSystem());
        boolean isScarce = journal.heapBytes(id.entityTypeHint()) > typeBytesMax;
        return journal.eventsOutweighSnapshot(id.id(), isScarce ? eventBytesMin / 4 : eventBytesMin * spacing);
    }

    /** Must be called with every signal of Akka Persistence. */
    public void onSignal(EventSourcedSignal signal) {
        if (signal instanceof SnapshotCompleted completed)
            deleteEvents(completed.metadata().sequenceNr());
        else if (signal instanceof DeleteEventsCompleted completed) {
            underWay = false;
            long to = completed.toSequenceNr();
            deleteSnapshots(to == endedAt ? to : to - 1);
        } else if (signal instanceof SnapshotFailed || signal instanceof DeleteEventsFailed) underWay = false;
    }

    /**
     * Deletes all events and snapshots. An entity that reuses the id starts empty.
     *
     * @param sequenceNr of the event that ended the entity
     */
    public void ended(long sequenceNr) {
        if (sequenceNr == endedAt) return;
        endedAt = sequenceNr;
        deleteEvents(sequenceNr);
    }

    /** The journal's reply arrives at {@link #onSignal}. */
    private void deleteEvents(long to) {
        akka.actor.ActorRef self = Adapter.toClassic(actor.getSelf());
        Persistence.get(actor.getSystem())
                .journalFor(DEFAULT_PLUGIN, ConfigFactory.empty())
                .tell(new JournalProtocol.DeleteMessagesTo(id.id(), to, self), self);
    }

    /**
     * Runs after the events are deleted: events cannot be replayed without their preceding snapshot, whereas the
     * journal copes with a leftover snapshot.
     */
    private void deleteSnapshots(long to) {
        akka.actor.ActorRef self = Adapter.toClassic(actor.getSelf());
        Persistence.get(actor.getSystem())
                .snapshotStoreFor(DEFAULT_PLUGIN, ConfigFactory.empty())
                .tell(
                        new SnapshotProtocol.DeleteSnapshots(
                                id.id(), SnapshotSelectionCriteria.create(to, Long.MAX_VALUE)),
                        self);
    }
}
