package akkord.actors.controller.shell;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akkord.actors.controller.ControllerCore;
import akkord.actors.controller.ControllerCore.Row;
import akkord.actors.controller.ControllerEvent;
import akkord.actors.controller.ControllerEvent.ClusterFormed;
import akkord.actors.controller.ControllerEvent.ControllerTookOver;
import akkord.actors.controller.ControllerLimits;
import akkord.actors.controller.ControllerRules;
import akkord.actors.controller.ControllerState;
import akkord.actors.controller.Decision;
import akkord.actors.controller.DecisionEvents;
import akkord.actors.controller.Deltas;
import akkord.actors.controller.EventParts;
import akkord.actors.controller.Outcomes;
import akkord.actors.gather.DecidedWrite;
import akkord.actors.gather.Decider;
import akkord.actors.gather.Gatherer;
import akkord.actors.gather.Journaled;
import akkord.actors.gather.Self;
import akkord.actors.migration.MetadataMigration;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.ElectLeaders;
import akkord.protocol.controller.ControllerCommand.Question;
import akkord.protocol.controller.ControllerCommand.Subscribe;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.controller.MetadataUpdate;
import akkord.protocol.controller.UpdatePacking;
import akkord.protocol.domain.TopicId;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.time.SteadyTime;
import com.typesafe.config.Config;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The event-sourced controller. It lets {@link ControllerCore} decide and persists the events. Then it notifies the
 * nodes, the cluster log and the requester, in this order, so that a change is on its way to every node before the
 * response is sent.
 *
 * <p>A second instance is harmless: the journal refuses its first write because of the sequence number, and it stops
 * before it has sent anything.
 */
public final class Controller implements Decider<ControllerEvent, ControllerState> {

    public static final PersistenceId PERSISTENCE_ID = PersistenceId.ofUniqueId("controller");

    private static final Gatherer.Kinds<ControllerCommand> KINDS =
            new Gatherer.Kinds<>(ControllerCommand.class, Set.of(), null);

    private final ActorContext<Object> actor;
    private final ControllerCore core;
    private final DecisionEvents decisionEvents;
    private final Subscribers subscribers;
    private final ReportedHeaps heaps;
    private final int nodeId;
    private final Map<Class<?>, Row<?, ?>> rows = new HashMap<>();
    private boolean begun;

    private Controller(Self self, ControllerContext context, Config config) {
        this.actor = self.actor();
        this.subscribers = new Subscribers(new UpdatePacking(actor.getSystem()));
        this.nodeId = context.nodeId();
        this.decisionEvents = new DecisionEvents(context.events(), SteadyTime::millis);
        this.heaps = new ReportedHeaps(nodeId, NodeMemory.state(actor.getSystem()));
        SecureRandom random = new SecureRandom();
        this.core = new ControllerCore(new ControllerRules(
                nodeId, context.settings(), ControllerLimits.from(config), TopicId::random, random::nextLong, heaps));
        core.table().forEach(row -> rows.put(row.kind(), row));
        schedulePreferredElections(self, context);
    }

    /** Forms the cluster, with a random id, at the first command of its life. Stops when the journal refuses a write. */
    public static Behavior<ControllerCommand> create(ControllerContext context) {
        return Behaviors.setup(actor -> {
            Config config = actor.getSystem().settings().config().getConfig("akkord.controller");
            Gatherer.Bounds bounds = new Gatherer.Bounds(
                    config.getInt("commands-waiting-max"), config.getInt("commands-per-write-max"), Duration.ZERO);
            // Commands are dropped when the queue is full or the controller stops; their senders retry.
            return Journaled.create(
                    PERSISTENCE_ID,
                    config.getInt("snapshot-every"),
                    KINDS,
                    bounds,
                    dropped -> {},
                    self -> new Controller(self, context, config));
        });
    }

    /** Periodically returns leadership to the preferred replicas, if that is enabled. */
    private static void schedulePreferredElections(Self self, ControllerContext context) {
        if (!context.settings().flag("auto.leader.rebalance.enable")) return;
        Duration interval = Duration.ofSeconds(context.settings().number("leader.imbalance.check.interval.seconds"));
        self.repeat(new ElectLeaders(List.of(), false, self.actor().getSystem().ignoreRef()), interval);
    }

    @Override
    public ControllerState empty() {
        return ControllerState.EMPTY;
    }

    @Override
    public ControllerState apply(ControllerState state, ControllerEvent event) {
        return event.applyTo(state);
    }

    @Override
    public ControllerState restore(Object snapshot) {
        return (ControllerState) snapshot;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same message, not an equal one
    public DecidedWrite<ControllerEvent> decide(ControllerState state, List<?> messages) {
        CommandBatch batch = new CommandBatch(state);
        beginIfNeeded(state).forEach(batch::add);
        Map<Integer, Subscribe> latest = new HashMap<>();
        for (Object command : messages)
            if (command instanceof Subscribe subscribe) latest.put(subscribe.nodeId(), subscribe);
        for (Object command : messages) {
            // A node with several pending subscriptions gets the whole image only once.
            boolean isRepeated = command instanceof Subscribe subscribe && latest.get(subscribe.nodeId()) != subscribe;
            if (!isRepeated) decide((ControllerCommand) command, batch);
        }
        // A controller that has a successor would take the newest topics for deleted ones.
        boolean mustBeCurrent = messages.stream()
                .anyMatch(command -> command instanceof ControllerCommand.FindDeletedTopics find && find.haveExisted());
        return new DecidedWrite<>(batch.parts(), batch::tell, false).confirmedIf(mustBeCurrent);
    }

    private void decide(ControllerCommand command, CommandBatch batch) {
        if (command instanceof Subscribe subscribe) {
            heaps.report(subscribe.nodeId(), subscribe.stateBytesMax());
            ControllerState state = batch.state;
            batch.notifications.add(() -> subscribe(subscribe, state));
            return;
        }
        Row<?, ?> row = rows.get(command.getClass());
        if (row == null) throw new IllegalStateException("no handler for " + command);
        decide(row, command, batch);
    }

    private static <C extends Question<R>, R> void decide(Row<C, R> row, ControllerCommand any, CommandBatch batch) {
        C command = row.kind().cast(any);
        Decision<R> decision = row.handler().decide(batch.state, command);
        int parts = decision.event() == null ? 1 : batch.add(decision.event());
        ActorRef<R> replyTo = command.replyTo();
        R reply = shownLater(decision.reply(), parts - 1);
        batch.notifications.add(() -> replyTo.tell(reply));
    }

    /**
     * A response carries the image version that shows the whole change, and each part of a split event raises that
     * version.
     */
    @SuppressWarnings("unchecked")
    private static <R> R shownLater(R reply, int versions) {
        return versions > 0 && reply instanceof TopicResults results
                ? (R) Outcomes.shownLater(results, versions)
                : reply;
    }

    /**
     * The events of several commands that are persisted together, and the notifications to send afterwards, in order.
     */
    private final class CommandBatch {
        private final List<ControllerEvent> events = new ArrayList<>();
        private final List<Runnable> notifications = new ArrayList<>();
        private ControllerState state;

        CommandBatch(ControllerState state) {
            this.state = state;
        }

        /** Returns the number of parts into which the event was split. */
        int add(ControllerEvent event) {
            List<ControllerEvent> parts = EventParts.cut(event, EventParts.BYTES_MAX);
            parts.forEach(this::addPart);
            return parts.size();
        }

        /** Groups the events into journal writes, each with one large event or many small ones. */
        List<List<ControllerEvent>> parts() {
            return EventParts.cut(events, EventParts::bytes, EventParts.BYTES_MAX);
        }

        private void addPart(ControllerEvent event) {
            ControllerState before = state;
            ControllerState after = event.applyTo(before);
            state = after;
            events.add(event);
            notifications.add(() -> publish(event, before, after));
        }

        void tell() {
            notifications.forEach(Runnable::run);
        }
    }

    private void publish(ControllerEvent event, ControllerState before, ControllerState after) {
        event.changedParts().removedNodes().forEach(subscribers::remove);
        Deltas.of(event, after, nodeId).ifPresent(subscribers::send);
        decisionEvents.tell(event, before);
    }

    private void subscribe(Subscribe command, ControllerState state) {
        subscribers.add(command.nodeId(), command.subscriber());
        subscribers.send(new MetadataUpdate.Whole(state.image(nodeId)), command.subscriber());
    }

    @Override
    public void recovered(ControllerState state) {
        actor.getLog()
                .info(
                        "controller recovered clusterId={} version={} topics={}",
                        state.clusterId(),
                        state.version(),
                        state.topics().size());
    }

    private List<ControllerEvent> beginIfNeeded(ControllerState state) {
        List<ControllerEvent> events = new ArrayList<>(2);
        if (!state.isFormed()) events.add(new ClusterFormed(TopicId.random().toString()));
        else if (!begun) {
            events.add(new ControllerTookOver(nodeId));
            events.addAll(MetadataMigration.events(state));
        }
        begun = true;
        return events;
    }
}
