package akkord.sharding.balance;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akkord.actors.balance.BalanceLimits;
import akkord.actors.balance.Balancer;
import akkord.actors.balance.NodeHistory;
import akkord.protocol.balance.BalanceAccess;
import akkord.protocol.balance.BalanceMessage;
import akkord.protocol.balance.BalanceMessage.DescribeBalance;
import akkord.protocol.balance.BalanceMessage.Loads;
import akkord.protocol.balance.BalanceMessage.ReportLoads;
import akkord.protocol.balance.BalanceMessage.StartBalance;
import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.balance.BalanceStatus;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.ConfigChange;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.MovePartitions;
import akkord.protocol.controller.ControllerCommand.PartitionMove;
import akkord.protocol.controller.ControllerCommand.PartitionsMoved;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.time.SteadyTime;
import akkord.sharding.ask.Asks;
import akkord.sharding.ask.WellKnown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs on each node under the same name and reports the node's load. On the controller's node it also runs the {@link Balancer}. */
public final class BalancerHost extends AbstractBehavior<BalancerHost.Command> {
    private static final Logger LOG = LoggerFactory.getLogger(BalancerHost.class);

    /** Under {@code /system}. */
    private static final String NAME = "balancer";

    /** How long a request for the plan waits for fresh load reports. */
    private static final Duration LOADS_WITHIN = Duration.ofMillis(300);

    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(20);

    /** Limit of waiting plan requests; further ones get no response. */
    private static final int QUESTIONS_MAX = 100;

    sealed interface Command {}

    /** A message from the host of any node, this one included. It travels unwrapped and is wrapped on arrival. */
    private record Received(BalanceMessage message) implements Command {}

    private enum Tick implements Command {
        STEP,
        ANSWER
    }

    /** A client's request to this node, to be forwarded to the controller's node. */
    private record Forward(BalanceMessage question) implements Command {}

    private record Answered(Balancer asker, @Nullable PartitionsMoved answer) implements Command {}

    private final BalanceContext node;
    private final BalanceLimits limits;
    private final LoadMeter meter;
    private final NodeHistory nodes = new NodeHistory();
    private final List<DescribeBalance> questions = new ArrayList<>();
    private @Nullable Balancer balancer;
    private boolean startWanted;
    private long nextMeasureMillis;

    private BalancerHost(ActorContext<Command> actor, BalanceContext node, BalanceLimits limits) {
        super(actor);
        this.node = node;
        this.limits = limits;
        this.meter = new LoadMeter(node);
    }

    public static BalanceAccess start(ActorSystem<?> system, BalanceContext node) {
        BalanceLimits limits = BalanceLimits.from(system.settings().config().getConfig("akkord.balance"));
        Behavior<Command> begin = Behaviors.setup(actor -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Tick.STEP, Duration.ofMillis(limits.stepMillis()));
            return new BalancerHost(actor, node, limits);
        }));
        // wraps only BalanceMessages; Commands pass through unchanged
        Behavior<BalanceMessage> wrapping = Behaviors.transformMessages(
                BalanceMessage.class,
                Behaviors.supervise(begin).onFailure(SupervisorStrategy.resume()),
                messages -> messages.matchAny(Received::new));
        ActorRef<Command> host = system.systemActorOf(
                        wrapping, NAME, DispatcherSelector.fromConfig("akkord.balance-dispatcher"))
                .unsafeUpcast();
        return question -> Asks.<Command, BalanceStatus>ask(
                system, host, ANSWER_WITHIN, replyTo -> new Forward(question.apply(replyTo)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Tick.STEP, this::onStep)
                .onMessage(Answered.class, this::onAnswered)
                .onMessage(Received.class, this::onReceived)
                .onMessage(Forward.class, this::onForward)
                .onMessageEquals(Tick.ANSWER, this::onAnswer)
                .build();
    }

    private Behavior<Command> onReceived(Received received) {
        BalanceMessage message = received.message();
        if (message instanceof ReportLoads request) return onReportLoads(request);
        if (message instanceof Loads loads) return onLoads(loads);
        if (message instanceof DescribeBalance request) return onDescribe(request);
        if (message instanceof StartBalance request) return onStart(request);
        return Behaviors.unhandled();
    }

    private Behavior<Command> onStep() {
        MetadataImage image = node.metadata().image();
        long now = SteadyTime.millis();
        nodes.observe(image, now);
        if (image.controllerNode() != node.id()) {
            balancer = null;
            return this;
        }
        BalanceSettings settings = settings(image);
        forgetRemoved(image, settings);
        if (image.nodes().size() < 2) return this;
        boolean isNew = balancer == null;
        Balancer core = balancer();
        boolean due = now >= nextMeasureMillis;
        if (due) nextMeasureMillis = now + limits.measureMillis();
        measure(image, id -> due || !core.hasLoadsOf(id));
        // a new balancer has no load reports until the next step
        if (isNew) return this;
        List<PartitionMove> moves = core.step(image, settings, now);
        if (!moves.isEmpty())
            getContext()
                    .pipeToSelf(
                            node.controller().<PartitionsMoved>ask(replyTo -> new MovePartitions(moves, replyTo)),
                            (answer, failure) -> new Answered(core, answer));
        return this;
    }

    private Behavior<Command> onAnswered(Answered answered) {
        if (answered.answer() == null) LOG.info("the controller has not answered the balancer, which plans anew");
        answered.asker().onAnswer(answered.answer());
        return this;
    }

    private Balancer balancer() {
        if (balancer == null) balancer = new Balancer(limits, nodes, node.events()::tell);
        return balancer;
    }

    private BalanceSettings settings(MetadataImage image) {
        return BalanceSettings.of(node.settings(), image.nodeConfig());
    }

    /** Takes removed nodes off the drain list, because a new node may reuse the id. Repeated until the image shows the change. */
    private void forgetRemoved(MetadataImage image, BalanceSettings settings) {
        // only the cluster-wide setting is pruned: a config file may name nodes that have not joined yet
        if (!image.nodeConfig().getOrDefault(LiveSettings.ALL_NODES, Map.of()).containsKey(BalanceSettings.DRAINED))
            return;
        String removed = settings.drained().stream()
                .filter(id -> !image.nodes().containsKey(id))
                .map(String::valueOf)
                .collect(Collectors.joining(","));
        if (removed.isEmpty()) return;
        List<ConfigChange> change = BalanceSettings.change(BalanceSettings.DRAINED, ConfigOp.Kind.SUBTRACT, removed);
        node.controller().<TopicResults>ask(replyTo -> new AlterConfigs(change, false, replyTo));
    }

    private void measure(MetadataImage image, IntPredicate wanted) {
        for (NodeImage other : image.nodes().values())
            if (other.status() == NodeStatus.UP && wanted.test(other.id()))
                send(other.id(), new ReportLoads(getContext().getSelf().unsafeUpcast()));
    }

    private Behavior<Command> onReportLoads(ReportLoads ask) {
        meter.measure(SteadyTime.millis()).forEach(ask.replyTo()::tell);
        return this;
    }

    private Behavior<Command> onLoads(Loads loads) {
        if (balancer != null) balancer.onLoads(loads, SteadyTime.millis());
        return this;
    }

    private Behavior<Command> onForward(Forward forward) {
        send(node.metadata().image().controllerNode(), forward.question());
        return this;
    }

    private Behavior<Command> onStart(StartBalance start) {
        startWanted = true;
        return onDescribe(new DescribeBalance(List.of(), start.replyTo()));
    }

    private Behavior<Command> onDescribe(DescribeBalance question) {
        if (questions.isEmpty()) {
            balancer();
            measure(node.metadata().image(), id -> true);
            getContext().scheduleOnce(LOADS_WITHIN, getContext().getSelf(), Tick.ANSWER);
        }
        if (questions.size() < QUESTIONS_MAX) questions.add(question);
        return this;
    }

    /** Answers the waiting requests. Those with the same drained nodes share one plan. */
    private Behavior<Command> onAnswer() {
        List<DescribeBalance> asked = List.copyOf(questions);
        questions.clear();
        MetadataImage image = node.metadata().image();
        long now = SteadyTime.millis();
        nodes.observe(image, now);
        if (startWanted && image.nodes().size() > 1) balancer().start();
        startWanted = false;
        Map<List<Integer>, BalanceStatus> plans = new HashMap<>();
        for (DescribeBalance question : asked)
            question.replyTo().tell(plans.computeIfAbsent(question.drained(), drained -> balancer()
                    .describe(image, settings(image), drained, now)));
        return this;
    }

    private void send(int to, BalanceMessage message) {
        if (to == node.id()) getContext().getSelf().tell(new Received(message));
        else
            node.addresses()
                    .apply(to)
                    .ifPresent(there -> WellKnown.tell(getContext().getSystem(), there, NAME, message));
    }
}
