package akkord.sharding.failover;

import akka.Done;
import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.MemberDowned;
import akka.cluster.ClusterEvent.MemberExited;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.ClusterEvent.MemberUp;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import akka.pattern.StatusReply;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand.RegisterNode;
import akkord.protocol.controller.ControllerCommand.ReportNodeStatus;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.sharding.allocation.NodeRole;
import akkord.sharding.failover.PeerEvidence.Verdict;
import akkord.sharding.failover.Suspicions.Report;
import akkord.sharding.settings.NodeSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the controller the nodes that this node sees as failed: immediately, and again to each new controller.
 * Also reports this node as up if the cluster's metadata says otherwise.
 */
public final class FailureReporter {

    /** The actor's messages. */
    public sealed interface Command {}

    /** Notifications from the node. After {@code CONTROLLER_FOUND} all current suspicions are reported again. */
    public enum Notification implements Command {
        CONTROLLER_FOUND,
        IMAGE_CHANGED,
        /** This node is stopping and no longer reports itself as up. */
        STOPPING
    }

    private record MembershipEvent(ClusterDomainEvent event) implements Command {}

    private record PeerVerdict(int nodeId, Address address, Verdict verdict) implements Command {}

    private record PeerHeartbeat(Pulse.Beat beat) implements Command {}

    private record ReportOutcome(Report report, @Nullable Throwable failure) implements Command {}

    private record RegistrationOutcome(
            @Nullable StatusReply<String> reply, @Nullable Throwable failure) implements Command {}

    private enum Tick implements Command {
        REPORT_AGAIN,
        RETURN,
        LOOK_FOR_ABSENT,
        RENEW_LEASE
    }

    /**
     * The reporter's dependencies and callbacks.
     *
     * @param self this node's process, as registered
     * @param suspected called immediately with each suspected node
     * @param gone called immediately with each node whose process has ended
     * @param cutOff called with true when this node loses contact with most other nodes, and with false when it regains
     *     it
     * @param lease the lease of this node's partition leaders, which the reporter renews
     */
    public record Dependencies(
            NodeImage self,
            ControllerAccess controller,
            MetadataCache cache,
            ClusterEvents events,
            IntConsumer suspected,
            IntConsumer gone,
            Consumer<Boolean> cutOff,
            NodeLease lease) {

        int nodeId() {
            return self.id();
        }
    }

    private final ActorContext<Command> context;
    private final TimerScheduler<Command> timers;
    private final Dependencies dependencies;
    private final FailoverSettings settings;
    private final Cluster cluster;
    private final Suspicions suspicions = new Suspicions();
    private final MajorityContact contact;
    private final LeaseRules leaseRules;
    private final Map<Address, ActorRef<PeerWatch.Command>> watches = new HashMap<>();
    /** The nodes that were registered but not cluster members at the last check. */
    private Set<Integer> absent = Set.of();

    /** Concurrent because it is also read on the threads that build controller requests. */
    private final Map<Integer, Long> silentSinceNanos = new ConcurrentHashMap<>();

    private boolean stopping;

    private FailureReporter(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            Dependencies dependencies,
            FailoverSettings settings) {
        this.context = context;
        this.timers = timers;
        this.dependencies = dependencies;
        this.settings = settings;
        this.cluster = Cluster.get(context.getSystem());
        this.contact = new MajorityContact(votes(cluster.selfMember()));
        this.leaseRules = new LeaseRules(votes(cluster.selfMember()), settings.lease(), PeerWatch.nowMillis());
    }

    public static Behavior<Command> create(Dependencies dependencies, FailoverSettings settings) {
        return Behaviors.supervise(Behaviors.<Command>setup(context -> Behaviors.withTimers(
                        timers -> new FailureReporter(context, timers, dependencies, settings).begin())))
                .onFailure(SupervisorStrategy.resume());
    }

    private Behavior<Command> begin() {
        ActorRef<ClusterDomainEvent> akka = context.messageAdapter(ClusterDomainEvent.class, MembershipEvent::new);
        cluster.subscriptions().tell(Subscribe.create(akka, ClusterDomainEvent.class));
        timers.startTimerWithFixedDelay(Tick.LOOK_FOR_ABSENT, settings.grace());
        timers.startTimerWithFixedDelay(Tick.RENEW_LEASE, settings.pulseInterval());
        return Behaviors.receive(Command.class)
                .onMessage(MembershipEvent.class, news -> onMembershipEvent(news.event()))
                .onMessage(PeerVerdict.class, this::onPeerVerdict)
                .onMessage(PeerHeartbeat.class, heartbeat -> onHeartbeat(heartbeat.beat()))
                .onMessageEquals(Tick.RENEW_LEASE, this::renewLease)
                .onMessage(ReportOutcome.class, this::onReportOutcome)
                .onMessage(RegistrationOutcome.class, this::onRegistrationOutcome)
                .onMessageEquals(Notification.CONTROLLER_FOUND, this::reportAll)
                .onMessageEquals(Tick.REPORT_AGAIN, this::reportAll)
                .onMessageEquals(Notification.IMAGE_CHANGED, this::onImage)
                .onMessageEquals(Tick.RETURN, this::onReturn)
                .onMessageEquals(Tick.LOOK_FOR_ABSENT, this::onLookForAbsent)
                .onMessageEquals(Notification.STOPPING, this::onStopping)
                .build();
    }

    /**
     * Ignores Akka's unreachability events: {@link PeerWatch} detects failures sooner, and a node that wakes from a
     * pause sees all the others as unreachable.
     */
    private Behavior<Command> onMembershipEvent(ClusterDomainEvent event) {
        if (!isActiveMember()) return Behaviors.same();
        if (event instanceof MemberUp up) return onUp(up.member());
        if (event instanceof MemberExited exited) return membershipChanged(exited.member(), NodeStatus.LEAVING);
        if (event instanceof MemberDowned downed) return membershipChanged(downed.member(), NodeStatus.DOWN);
        if (event instanceof MemberRemoved removed) {
            ActorRef<PeerWatch.Command> watch = watches.remove(removed.member().address());
            if (watch != null) context.stop(watch);
            NodeRole.nodeId(removed.member()).ifPresent(node -> {
                announceCutOff(contact.removed(node));
                leaseRules.removed(node);
            });
            return membershipChanged(removed.member(), NodeStatus.DOWN);
        }
        return Behaviors.same();
    }

    /** False once this node is leaving or downed, because Akka then reports all other members as removed. */
    private boolean isActiveMember() {
        MemberStatus self = cluster.selfMember().status();
        return !stopping && (self.equals(MemberStatus.up()) || self.equals(MemberStatus.weaklyUp()));
    }

    private Behavior<Command> onUp(Member member) {
        int node = NodeRole.nodeId(member).orElse(dependencies.nodeId());
        if (node == dependencies.nodeId()) return Behaviors.same();
        dependencies.lease().judged(node, Verdict.FINE);
        suspicions.rejoined(node);
        silentSinceNanos.remove(node);
        if (votes(member)) {
            announceCutOff(contact.added(node));
            leaseRules.added(node, PeerWatch.nowMillis());
        }
        Address address = member.address();
        watches.computeIfAbsent(
                address,
                any -> context.spawnAnonymous(PeerWatch.create(
                        address,
                        settings,
                        verdict -> context.getSelf().tell(new PeerVerdict(node, address, verdict)),
                        beat -> context.getSelf().tell(new PeerHeartbeat(beat)))));
        return renewLease();
    }

    private Behavior<Command> onHeartbeat(Pulse.Beat beat) {
        leaseRules.answered(beat.nodeId(), beat.sentMillis(), beat.imageVersion());
        return renewLease();
    }

    private Behavior<Command> renewLease() {
        dependencies
                .lease()
                .renew(leaseRules.confirmedAt(dependencies.cache().image().version(), PeerWatch.nowMillis()));
        return Behaviors.same();
    }

    private Behavior<Command> membershipChanged(Member member, NodeStatus status) {
        int node = NodeRole.nodeId(member).orElse(dependencies.nodeId());
        if (node != dependencies.nodeId())
            suspicions.membershipChanged(node, status).ifPresent(this::report);
        return Behaviors.same();
    }

    private Behavior<Command> onPeerVerdict(PeerVerdict news) {
        // a late verdict from a stopped watch
        if (!watches.containsKey(news.address())) return Behaviors.same();
        noteSilence(news);
        leaseRules.judged(news.nodeId(), news.verdict());
        dependencies.lease().judged(news.nodeId(), news.verdict());
        announceVerdict(news);
        announceCutOff(contact.heard(news.nodeId(), news.verdict()));
        Optional<Report> report = suspicions.evidence(news.nodeId(), news.verdict());
        if (news.verdict() == Verdict.GONE) dependencies.gone().accept(news.nodeId());
        if (news.verdict() != Verdict.FINE) dependencies.suspected().accept(news.nodeId());
        report.ifPresent(this::report);
        return renewLease();
    }

    private static boolean votes(Member member) {
        return member.hasRole(NodeSettings.CONTROLLER_ROLE);
    }

    private void announceCutOff(Optional<Boolean> cutOff) {
        cutOff.ifPresent(now -> {
            dependencies.cutOff().accept(now);
            if (!now) suspicions.contactRegained(PeerWatch.nowMillis(), settings.grace());
            String what = now
                    ? " hears most of the others no more: it takes no records until it does"
                    : " hears most of the others again";
            String node = Integer.toString(dependencies.nodeId());
            dependencies.events().tell(now ? "node-cut-off" : "node-back", "node " + node + what, Map.of("node", node));
        });
    }

    private void noteSilence(PeerVerdict news) {
        switch (news.verdict()) {
            case FINE -> silentSinceNanos.remove(news.nodeId());
            case GONE -> silentSinceNanos.putIfAbsent(news.nodeId(), System.nanoTime());
            case SILENT ->
                silentSinceNanos.putIfAbsent(
                        news.nodeId(), System.nanoTime() - settings.grace().toNanos());
        }
    }

    private void announceVerdict(PeerVerdict news) {
        if (!isActiveMember() || suspicions.isLeaving(news.nodeId())) return;
        String node = Integer.toString(news.nodeId());
        String what =
                switch (news.verdict()) {
                    case FINE -> "answers node " + dependencies.nodeId() + " again";
                    case GONE ->
                        "is gone: its connection to node " + dependencies.nodeId() + " was closed and is refused";
                    case SILENT ->
                        "has not answered node " + dependencies.nodeId() + " for "
                                + settings.grace().toMillis() + " ms";
                };
        String kind = news.verdict() == Verdict.FINE ? "node-answers" : "node-suspected";
        dependencies.events().tell(kind, "node " + node + " " + what, Map.of("node", node));
    }

    /**
     * Reports registered nodes that are not cluster members as down. After all nodes have stopped at once, those that
     * do not return are never seen failing, and stay recorded as up. A node must be absent in two checks, because the
     * membership event of a newly registered node may still be in transit.
     */
    private Behavior<Command> onLookForAbsent() {
        Set<Integer> now = new HashSet<>();
        for (NodeImage node : dependencies.cache().image().nodes().values())
            if (node.id() != dependencies.nodeId() && node.status() != NodeStatus.DOWN) now.add(node.id());
        cluster.state().getMembers().forEach(member -> NodeRole.nodeId(member).ifPresent(now::remove));
        for (int node : now) if (absent.contains(node)) report(new Report(node, NodeStatus.DOWN));
        absent = now;
        return Behaviors.same();
    }

    private Behavior<Command> reportAll() {
        suspicions.current().forEach(this::report);
        return Behaviors.same();
    }

    private void report(Report report) {
        NodeImage node = dependencies.cache().image().nodes().get(report.nodeId());
        if (node == null || !isActiveMember() || isKnownAlready(node.status(), report.status())) return;
        if (suspicions.mustWait(report, dependencies.lease().holds(), PeerWatch.nowMillis()))
            timers.startSingleTimer(Tick.REPORT_AGAIN, settings.reportRetry());
        else tell(report, node.incarnation());
    }

    /** Whether the recorded status already covers the reported one. */
    private static boolean isKnownAlready(NodeStatus known, NodeStatus reported) {
        return known == reported
                || known == NodeStatus.DOWN
                || known == NodeStatus.LEAVING && reported != NodeStatus.DOWN;
    }

    private void tell(Report report, String incarnation) {
        context.pipeToSelf(
                dependencies
                        .controller()
                        .<StatusReply<Done>>ask(replyTo -> new ReportNodeStatus(
                                report.nodeId(), incarnation, report.status(), silentMillis(report), replyTo)),
                (reply, failure) -> new ReportOutcome(report, failure));
    }

    /**
     * How long the node has been silent. Computed when a controller is available, because the failed node may have been
     * the controller's.
     */
    private long silentMillis(Report report) {
        Long since = silentSinceNanos.get(report.nodeId());
        boolean serves = report.status() == NodeStatus.UP || report.status() == NodeStatus.LEAVING;
        if (serves || since == null) return 0;
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since));
    }

    private Behavior<Command> onReportOutcome(ReportOutcome outcome) {
        if (outcome.failure() == null || stopping) return Behaviors.same();
        context.getLog()
                .debug(
                        "the controller did not confirm {}: {}",
                        outcome.report(),
                        outcome.failure().toString());
        boolean ofItself = outcome.report().nodeId() == dependencies.nodeId();
        timers.startSingleTimer(ofItself ? Tick.RETURN : Tick.REPORT_AGAIN, settings.reportRetry());
        return Behaviors.same();
    }

    private Behavior<Command> onImage() {
        if (isRecordedAsAbsent() && !timers.isTimerActive(Tick.RETURN))
            timers.startSingleTimer(Tick.RETURN, settings.returnDelay());
        return renewLease();
    }

    private Behavior<Command> onReturn() {
        if (isOtherProcessRegistered()) registerAgain();
        else if (isRecordedAsAbsent())
            tell(
                    new Report(dependencies.nodeId(), NodeStatus.UP),
                    dependencies.self().incarnation());
        return Behaviors.same();
    }

    /** A late message of an earlier process can overwrite this process's registration at the controller. */
    private void registerAgain() {
        String clusterId = dependencies.cache().image().clusterId();
        context.pipeToSelf(
                dependencies
                        .controller()
                        .<StatusReply<String>>ask(replyTo -> new RegisterNode(dependencies.self(), clusterId, replyTo)),
                RegistrationOutcome::new);
    }

    private Behavior<Command> onRegistrationOutcome(RegistrationOutcome outcome) {
        StatusReply<String> reply = outcome.reply();
        if (reply != null && reply.isError())
            context.getLog()
                    .error(
                            "the controller refused to register node {} again: {}",
                            dependencies.nodeId(),
                            reply.getError().getMessage());
        boolean heard = reply != null && reply.isSuccess();
        if (!heard && !stopping) timers.startSingleTimer(Tick.RETURN, settings.reportRetry());
        return Behaviors.same();
    }

    /** Whether the metadata does not show this process as up. */
    private boolean isRecordedAsAbsent() {
        NodeImage shown = dependencies.cache().image().nodes().get(dependencies.nodeId());
        return !stopping && (isOtherProcessRegistered() || shown != null && shown.status() != NodeStatus.UP);
    }

    /**
     * Whether another process is registered under this node's id. False for a removed node, which must not re-register
     * by itself.
     */
    private boolean isOtherProcessRegistered() {
        NodeImage shown = dependencies.cache().image().nodes().get(dependencies.nodeId());
        NodeImage self = dependencies.self();
        return !stopping
                && shown != null
                && !(shown.incarnation().equals(self.incarnation())
                        && Objects.equals(shown.recordsId(), self.recordsId()));
    }

    private Behavior<Command> onStopping() {
        stopping = true;
        return Behaviors.same();
    }
}
