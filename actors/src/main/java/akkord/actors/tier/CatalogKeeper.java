package akkord.actors.tier;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.persistence.typed.PersistenceId;
import akkord.actors.gather.DecidedWrite;
import akkord.actors.gather.Decider;
import akkord.actors.gather.Gatherer;
import akkord.actors.gather.Journaled;
import akkord.actors.gather.Self;
import akkord.actors.tier.CatalogCommand.Reply;
import akkord.persistence.tier.core.Catalog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The event-sourced actor that holds the {@link Catalog} of one tiered partition. It stops when it has been idle for a minute. */
public final class CatalogKeeper implements Decider<CatalogEvent, Catalog> {

    /** The prefix of a catalog's persistence id. */
    public static final String PREFIX = "tier|";

    /** Keeps a reply well below the size limit of messages between nodes. */
    static final int PAGE_SEGMENTS = 2000;

    private static final int SNAPSHOT_EVERY = 200;
    private static final Duration IDLE = Duration.ofMinutes(1);
    private static final Gatherer.Bounds BOUNDS = new Gatherer.Bounds(100, 100, Duration.ofSeconds(10));
    private static final Gatherer.Kinds<CatalogCommand> KINDS =
            new Gatherer.Kinds<>(CatalogCommand.class, Set.of(), CatalogCommand.Stop.STOP);

    private final Self self;
    private final Runnable passivate;
    private boolean isForgotten;
    private int eventsSinceSnapshot;

    private CatalogKeeper(Self self, Runnable passivate) {
        this.self = self;
        this.passivate = passivate;
    }

    /** @param passivate asks the shard to send {@link CatalogCommand.Stop} to this actor */
    public static Behavior<CatalogCommand> create(String catalogId, Consumer<ActorRef<CatalogCommand>> passivate) {
        return Journaled.create(
                PersistenceId.ofUniqueId(PREFIX + catalogId),
                SNAPSHOT_EVERY,
                KINDS,
                BOUNDS,
                CatalogKeeper::refuse,
                self -> new CatalogKeeper(
                        self, () -> passivate.accept(self.ref().narrow())));
    }

    private static void refuse(CatalogCommand command) {
        if (command instanceof CatalogCommand.Request request)
            request.replyTo().tell(Reply.refused("its keeper has stopped"));
    }

    @Override
    public Catalog empty() {
        return Catalog.EMPTY;
    }

    @Override
    public Catalog apply(Catalog catalog, CatalogEvent event) {
        isForgotten = event instanceof CatalogEvent.Forgotten;
        eventsSinceSnapshot = isForgotten || event instanceof CatalogEvent.Parked ? 0 : eventsSinceSnapshot + 1;
        return after(catalog, event);
    }

    private static Catalog after(Catalog catalog, CatalogEvent event) {
        if (event instanceof CatalogEvent.Attached attached) return catalog.attached(attached.leaderEpoch());
        if (event instanceof CatalogEvent.Changed changed) return catalog.changed(changed.change());
        return event instanceof CatalogEvent.Forgotten ? Catalog.EMPTY : catalog;
    }

    @Override
    public Object snapshot(Catalog catalog) {
        return new CatalogEvent.Snapshot(catalog);
    }

    @Override
    public Catalog restore(Object snapshot) {
        return ((CatalogEvent.Snapshot) snapshot).catalog();
    }

    @Override
    public boolean callsForSnapshot(CatalogEvent event) {
        return event instanceof CatalogEvent.Parked;
    }

    @Override
    public boolean hasEnded() {
        return isForgotten;
    }

    @Override
    public DecidedWrite<CatalogEvent> decide(Catalog persisted, List<?> messages) {
        Catalog catalog = persisted;
        List<CatalogEvent> events = new ArrayList<>();
        List<Runnable> replies = new ArrayList<>();
        for (Object message : messages) {
            if (!(message instanceof CatalogCommand.Request request)) continue;
            String refusal = refusal(catalog, request);
            CatalogEvent event = refusal == null ? event(request) : null;
            if (event != null) {
                events.add(event);
                catalog = after(catalog, event);
            }
            Reply reply = refusal == null ? reply(catalog, request) : Reply.refused(refusal);
            replies.add(() -> request.replyTo().tell(reply));
        }
        Runnable reply = () -> replies.forEach(Runnable::run);
        if (messages.contains(CatalogCommand.Stop.STOP)) return DecidedWrite.last(events, reply);
        self.checkIdleIn(IDLE);
        if (!replies.isEmpty()) return DecidedWrite.of(events, reply);
        // A snapshot rewrites the whole catalog, so it must replace enough events to be worth that.
        boolean parks = eventsSinceSnapshot
                > Math.min(SNAPSHOT_EVERY, catalog.segments().size() / 10) + 2;
        return parks
                ? DecidedWrite.of(List.of(new CatalogEvent.Parked()), () -> {})
                : DecidedWrite.of(List.of(), passivate);
    }

    private static @Nullable String refusal(Catalog catalog, CatalogCommand.Request request) {
        boolean isFenced = request instanceof CatalogCommand.Attach attach && !catalog.mayAttach(attach.leaderEpoch())
                || request instanceof CatalogCommand.Change change
                        && !catalog.mayChange(change.leaderEpoch(), change.basedOnVersion());
        return isFenced
                ? "the catalog is at version " + catalog.version() + " and leader epoch " + catalog.leaderEpoch()
                : null;
    }

    private static @Nullable CatalogEvent event(CatalogCommand.Request request) {
        if (request instanceof CatalogCommand.Attach attach) return new CatalogEvent.Attached(attach.leaderEpoch());
        if (request instanceof CatalogCommand.Change change) return new CatalogEvent.Changed(change.change());
        return request instanceof CatalogCommand.Forget ? new CatalogEvent.Forgotten() : null;
    }

    private static Reply reply(Catalog catalog, CatalogCommand.Request request) {
        if (request instanceof CatalogCommand.Read read)
            return page(catalog, catalog.segments().indexOf(read.offset()), read.segmentsMax());
        return page(catalog, 0, request instanceof CatalogCommand.Attach ? PAGE_SEGMENTS : 0);
    }

    private static Reply page(Catalog catalog, int from, int segmentsMax) {
        int to = Math.min(catalog.segments().size(), from + segmentsMax);
        return new Reply(
                catalog.withSegments(catalog.segments().slice(from, to)),
                to < catalog.segments().size(),
                null);
    }
}
