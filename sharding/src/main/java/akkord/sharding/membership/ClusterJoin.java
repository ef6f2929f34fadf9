package akkord.sharding.membership;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import akka.cluster.typed.JoinSeedNodes;
import akka.cluster.typed.SelfUp;
import akka.cluster.typed.Subscribe;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.time.Backoff;
import akkord.sharding.membership.Handshake.Answer;
import akkord.sharding.membership.Handshake.Hello;
import akkord.sharding.membership.Handshake.Kind;
import akkord.sharding.membership.JoinPlan.Step;
import akkord.sharding.settings.HostPort;
import akkord.sharding.settings.NodeSettings.Joining;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this node a cluster member: polls the known nodes, then joins their cluster or forms one as {@link JoinPlan}
 * decides. It keeps polling until it is admitted, and later whenever the journal has no leader. If the cluster has
 * ended or another one exists, the node restarts (see {@link JoinedCluster}). Also starts this node's {@link
 * Doorkeeper}, which answers join requests.
 */
public final class ClusterJoin {

    /**
     * The node's state before it joins.
     *
     * @param others addresses of nodes that may be in the cluster
     * @param votesAnew see {@link Hello#votesAnew}
     */
    public record Start(int nodeId, Collection<HostPort> others, Formation formation, boolean votesAnew) {}

    /**
     * The local state against which join requests are checked.
     *
     * @param clusterId the data folder's cluster id; null before it has been in a cluster
     * @param folderLevel the feature level that the data folder has noted
     * @param image the metadata; empty until the controller has sent it
     * @param voters the journal's voters; empty while the journal does not run here
     * @param takesIn whether others may join; false until a new cluster's journal exists, so that they are not left
     *     without one
     * @param journalIsLed whether this node sees a leader of the journal; always true if it has no journal
     */
    public record LocalState(
            Supplier<@Nullable String> clusterId,
            IntSupplier folderLevel,
            Supplier<MetadataImage> image,
            Supplier<Set<Integer>> voters,
            ForgottenVotes forgotten,
            BooleanSupplier takesIn,
            BooleanSupplier journalIsLed) {}

    private sealed interface Command {}

    private record Answered(Answer answer) implements Command {}

    /** The response to a request that claimed a level below {@link FeatureLevel#SERVED_MIN}. */
    private record LevelProbed(Answer answer) implements Command {}

    private record Up() implements Command {}

    private enum Tick implements Command {
        ASK,
        LOG_STATUS,
        GIVE_UP
    }

    /** An answer stays valid for this many polling intervals. */
    private static final int FRESH_INTERVALS = 6;

    private static final Duration LOG_INTERVAL = Duration.ofSeconds(5);

    private static final Duration LOG_INTERVAL_MAX = Duration.ofMinutes(5);

    /** How often a member checks that the journal has a leader. */
    private static final Duration LEADER_CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);

    private final ActorContext<Command> context;
    private final TimerScheduler<Command> timers;
    private final Start start;
    private final Joining bounds;
    private final Clock clock;
    private final CompletableFuture<Boolean> up;
    private final Cluster cluster;
    private final HostPort self;
    private final ActorRef<Answer> answers;
    private final LocalState local;
    private final Set<String> callers;
    private final AtomicBoolean bound;
    private final Duration patience;
    private final long begunNanos = System.nanoTime();
    private final JoinPlan plan;
    private Duration logInterval = LOG_INTERVAL;
    private boolean formed;
    /** Whether the cluster is known to be at a level at which older nodes may serve beside this one. */
    private boolean mayJoinOlderNodes;

    private @Nullable ActorRef<Answer> probeAnswers;
    private JoinedCluster joined;

    private ClusterJoin(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            Start start,
            Joining bounds,
            Clock clock,
            LocalState local,
            Set<String> callers,
            AtomicBoolean bound,
            CompletableFuture<Boolean> up) {
        this.context = context;
        this.timers = timers;
        this.start = start;
        this.bounds = bounds;
        this.clock = clock;
        this.local = local;
        this.callers = callers;
        this.bound = bound;
        this.up = up;
        this.cluster = Cluster.get(context.getSystem());
        this.self = HostPort.parse(Doorkeeper.hostPort(cluster.selfMember().address()));
        this.answers = context.messageAdapter(Answer.class, Answered::new);
        this.mayJoinOlderNodes = local.folderLevel().getAsInt() >= FeatureLevel.SERVED_MIN;
        Duration freshness = bounds.askInterval().multipliedBy(FRESH_INTERVALS);
        this.patience = freshness.multipliedBy(2);
        this.joined = new JoinedCluster(patience, nowMillis());
        this.plan = new JoinPlan(
                start.nodeId(),
                self,
                start.others(),
                start.formation(),
                freshness,
                bounds.lookAround(),
                // the other half of the promise is the time for forming the cluster
                bounds.formPromise().dividedBy(2),
                nowMillis());
    }

    /** A monotonic clock that is never 0, because 0 means unknown. */
    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos) + 1;
    }

    /**
     * Completes when this node is up, with whether it formed the cluster. Fails with {@link ClusterJoinException} if
     * the cluster refuses the node or none is found, and with {@link ClusterLostException} if the cluster ends during
     * the join. If that is detected later, the node downs itself.
     *
     * @param local the state against which join requests of other nodes are checked
     */
    public static CompletionStage<Boolean> join(
            ActorSystem<?> system, Start start, Joining bounds, Clock clock, LocalState local) {
        Address self = Cluster.get(system).selfMember().address();
        Admission admission = new Admission(
                start.nodeId(),
                Doorkeeper.hostPort(self),
                Cluster.get(system).selfMember().uniqueAddress().longUid(),
                bounds.clockSkewMax(),
                bounds.formPromise(),
                start.votesAnew(),
                start.formation() instanceof Formation.UnlessFound);
        AtomicBoolean bound = new AtomicBoolean();
        Set<String> callers = ConcurrentHashMap.newKeySet();
        system.systemActorOf(
                Doorkeeper.create(admission, local, bound::get, callers::add, clock), Doorkeeper.NAME, Props.empty());
        CompletableFuture<Boolean> up = new CompletableFuture<>();
        Behavior<Command> join = Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new ClusterJoin(context, timers, start, bounds, clock, local, callers, bound, up).begin()));
        system.systemActorOf(join, "cluster-join", Props.empty());
        return up;
    }

    private Behavior<Command> begin() {
        ActorRef<SelfUp> selfUp = context.messageAdapter(SelfUp.class, event -> new Up());
        cluster.subscriptions().tell(Subscribe.create(selfUp, SelfUp.class));
        timers.startSingleTimer(Tick.GIVE_UP, bounds.timeout());
        timers.startSingleTimer(Tick.LOG_STATUS, logInterval);
        return onAsk();
    }

    private Behavior<Command> asking() {
        return Behaviors.receive(Command.class)
                .onMessage(Answered.class, answered -> onAnswer(answered.answer()))
                .onMessage(LevelProbed.class, probed -> onLevelProbed(probed.answer()))
                .onMessage(Up.class, isUp -> onUp())
                .onMessageEquals(Tick.ASK, this::onAsk)
                .onMessageEquals(Tick.LOG_STATUS, () -> logStatus(plan.status(nowMillis())))
                .onMessageEquals(Tick.GIVE_UP, () -> failed(ClusterJoinException.timedOut(plan.status(nowMillis()))))
                .build();
    }

    /** Waits while Akka sends join requests to the members until one accepts. */
    private Behavior<Command> joining() {
        return Behaviors.receive(Command.class)
                .onMessage(Up.class, isUp -> onUp())
                .onMessage(Answered.class, answered -> onAnswerOfMember(answered.answer()))
                .onMessageEquals(Tick.ASK, this::onAskWhileJoining)
                .onMessageEquals(Tick.LOG_STATUS, () -> logStatus("its members have not taken this node in yet"))
                .onMessageEquals(
                        Tick.GIVE_UP,
                        () -> failed(ClusterJoinException.timedOut(
                                "the cluster's members have not taken this node in; look at their logs")))
                .onAnyMessage(late -> Behaviors.same())
                .build();
    }

    private Behavior<Command> member() {
        return Behaviors.receive(Command.class)
                .onMessage(Answered.class, answered -> onAnswerOfMember(answered.answer()))
                .onMessageEquals(Tick.ASK, this::onLeaderCheck)
                .onAnyMessage(late -> Behaviors.same())
                .build();
    }

    private Behavior<Command> onAsk() {
        if (!(plan.next(nowMillis()) instanceof Step.Ask)) return act();
        callers.forEach(caller -> plan.wasAskedBy(HostPort.parse(caller)));
        ask(plan.asked(), plan.wantsToForm(nowMillis()), start.votesAnew());
        timers.startSingleTimer(Tick.ASK, bounds.askInterval());
        return asking();
    }

    /** A member must not claim a lost journal any more, or its vote would be removed when it stops. */
    private void askAsMember() {
        ask(others(), false, false);
    }

    private void ask(Collection<HostPort> nodes, boolean wantsToForm, boolean votesAnew) {
        Hello hello = hello(wantsToForm, votesAnew, FeatureLevel.NEWEST, answers);
        nodes.forEach(address -> Doorkeeper.ask(context.getSystem(), address, hello));
    }

    private Hello hello(boolean wantsToForm, boolean votesAnew, int featureLevelMax, ActorRef<Answer> replyTo) {
        return new Hello(
                Handshake.PROTOCOL_VERSION,
                start.nodeId(),
                self.toString(),
                local.clusterId().get(),
                clock.millis(),
                wantsToForm,
                votesAnew,
                nowMillis(),
                featureLevelMax,
                replyTo);
    }

    private Behavior<Command> onAnswer(Answer answer) {
        if (answer.featureLevelMax() < FeatureLevel.NEWEST && !mayJoinOlderNodes && answer.kind() != Kind.REFUSED) {
            if (local.clusterId().get() != null) return needsFullStop(answer);
            if (answer.kind() == Kind.COME_IN) return probeLevel(answer);
        }
        plan.answered(answer, nowMillis());
        return act();
    }

    /**
     * A new data folder does not show the cluster's level, and an older member does not send it. But the member refuses a node
     * that knows only a lower level, so this node asks once more as such a node.
     */
    private Behavior<Command> probeLevel(Answer ofMember) {
        ActorRef<Command> parent = context.getSelf();
        if (probeAnswers == null)
            probeAnswers = context.spawnAnonymous(Behaviors.<Answer>receiveMessage(answer -> {
                parent.tell(new LevelProbed(answer));
                return Behaviors.same();
            }));
        Doorkeeper.ask(
                context.getSystem(),
                HostPort.parse(ofMember.address()),
                hello(false, start.votesAnew(), FeatureLevel.SERVED_MIN - 1, probeAnswers));
        return Behaviors.same();
    }

    private Behavior<Command> onLevelProbed(Answer answer) {
        if (answer.kind() == Kind.REFUSED) mayJoinOlderNodes = true;
        return answer.kind() == Kind.COME_IN && !mayJoinOlderNodes ? needsFullStop(answer) : Behaviors.same();
    }

    private Behavior<Command> needsFullStop(Answer ofOlderNode) {
        return failed(ClusterJoinException.refused(FeatureLevel.needsFullStop(ofOlderNode.nodeId(), start.nodeId())));
    }

    private Behavior<Command> act() {
        Step step = plan.next(nowMillis());
        if (step instanceof Step.GiveUp giveUp) return failed(ClusterJoinException.refused(giveUp.why()));
        if (step instanceof Step.Ask) return asking();
        // stop making promises before any node can count this one as a member
        bound.set(true);
        joined = new JoinedCluster(patience, nowMillis());
        if (step instanceof Step.Join join) {
            LOG.debug("joining the cluster of {}", join.members());
            join.members().forEach(member -> joined.hasMember(member.toString(), plan.systemOf(member)));
            cluster.manager().tell(new JoinSeedNodes(addresses(join.members())));
        } else {
            formed = true;
            cluster.manager().tell(Join.create(cluster.selfMember().address()));
        }
        timers.startSingleTimer(Tick.ASK, bounds.askInterval());
        timers.startSingleTimer(Tick.GIVE_UP, bounds.takenInWithin());
        return joining();
    }

    private Behavior<Command> onAnswerOfMember(Answer answer) {
        if (!answer.address().equals(self.toString())) joined.answered(answer, nowMillis());
        return Behaviors.same();
    }

    private Behavior<Command> onAskWhileJoining() {
        learnMembers();
        if (joined.hasEnded(nowMillis()))
            return failed(new ClusterLostException("the cluster that was about to take this node in has ended"));
        askAsMember();
        timers.startSingleTimer(Tick.ASK, bounds.askInterval());
        return Behaviors.same();
    }

    /**
     * Without a journal leader this cluster does not work. Checks whether another one was formed while this one was cut
     * off.
     */
    private Behavior<Command> onLeaderCheck() {
        // A stopping node closes its journal and leaves, and would then take its own cluster for another one.
        if (CoordinatedShutdown.get(context.getSystem()).getShutdownReason().isPresent()) return Behaviors.stopped();
        timers.startSingleTimer(Tick.ASK, LEADER_CHECK_INTERVAL);
        if (local.journalIsLed().getAsBoolean()) {
            joined = new JoinedCluster(patience, nowMillis());
            return Behaviors.same();
        }
        learnMembers();
        if (joined.seesAnotherCluster(nowMillis())) {
            LOG.warn(
                    "this node's cluster has no majority, and there is another one: the node leaves it and joins anew");
            cluster.manager().tell(new Down(cluster.selfMember().address()));
            return Behaviors.stopped();
        }
        askAsMember();
        return Behaviors.same();
    }

    private void learnMembers() {
        for (Member member : cluster.state().getMembers())
            if (!member.uniqueAddress().equals(cluster.selfMember().uniqueAddress()))
                joined.hasMember(
                        Doorkeeper.hostPort(member.address()),
                        member.uniqueAddress().longUid());
    }

    /** The nodes known at the start and those discovered since. */
    private Set<HostPort> others() {
        Set<HostPort> others = new HashSet<>(plan.asked());
        for (NodeImage node : local.image().get().nodes().values())
            others.add(new HostPort(node.host(), node.clusterPort()));
        for (Member member : cluster.state().getMembers())
            others.add(HostPort.parse(Doorkeeper.hostPort(member.address())));
        others.remove(self);
        return others;
    }

    /** Logs the join status at growing intervals, because a node that is cut off may search for days. */
    private Behavior<Command> logStatus(String how) {
        LOG.info("looking for the cluster: {}", how);
        timers.startSingleTimer(Tick.LOG_STATUS, logInterval);
        logInterval = Backoff.of(LOG_INTERVAL, LOG_INTERVAL_MAX).after(logInterval);
        return Behaviors.same();
    }

    private Behavior<Command> onUp() {
        up.complete(formed);
        timers.cancel(Tick.GIVE_UP);
        timers.startSingleTimer(Tick.ASK, LEADER_CHECK_INTERVAL);
        return member();
    }

    private Behavior<Command> failed(RuntimeException why) {
        up.completeExceptionally(why);
        return Behaviors.stopped();
    }

    private List<Address> addresses(List<HostPort> members) {
        Address own = cluster.selfMember().address();
        List<Address> addresses = new ArrayList<>();
        for (HostPort member : members)
            addresses.add(AddressFromURIString.parse(own.protocol() + "://" + own.system() + "@" + member));
        return addresses;
    }
}
