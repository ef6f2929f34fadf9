package akkord.sharding.failover;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akkord.protocol.address.HostLookup;
import akkord.sharding.ask.WellKnown;
import akkord.sharding.failover.PeerEvidence.Verdict;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watches one other node: holds a connection to its cluster port and sends heartbeats to its {@link Pulse}. The rules
 * are in {@link PeerEvidence}.
 */
final class PeerWatch {

    sealed interface Command {}

    /** @param failure null when it is connected */
    private record ConnectOutcome(@Nullable Throwable failure) implements Command {}

    /** @param ip null if the host could not be resolved */
    private record Resolved(@Nullable InetAddress ip) implements Command {}

    private record Closed() implements Command {}

    private record Answered(Pulse.Beat beat) implements Command {}

    private enum Tick implements Command {
        PULSE,
        CONNECT
    }

    private final ActorContext<Command> context;
    private final TimerScheduler<Command> timers;
    private final Address address;
    private final FailoverSettings settings;
    private final Consumer<Verdict> listener;
    private final Consumer<Pulse.Beat> heartbeats;
    private final PeerEvidence evidence;
    private final ActorRef<Pulse.Beat> beats;
    private @Nullable PeerConnection connection;

    private PeerWatch(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            Address address,
            FailoverSettings settings,
            Consumer<Verdict> listener,
            Consumer<Pulse.Beat> heartbeats) {
        this.heartbeats = heartbeats;
        this.context = context;
        this.timers = timers;
        this.address = address;
        this.settings = settings;
        this.listener = listener;
        this.evidence =
                new PeerEvidence(settings.grace(), settings.pulseInterval(), settings.reconnectInterval(), nowMillis());
        this.beats = context.messageAdapter(Pulse.Beat.class, Answered::new);
    }

    /**
     * @param address the address of a cluster member
     * @param listener called whenever the verdict changes; must not block
     * @param heartbeats called with each heartbeat response; must not block
     */
    static Behavior<Command> create(
            Address address, FailoverSettings settings, Consumer<Verdict> listener, Consumer<Pulse.Beat> heartbeats) {
        return Behaviors.supervise(Behaviors.<Command>setup(context -> Behaviors.withTimers(
                        timers -> new PeerWatch(context, timers, address, settings, listener, heartbeats).begin())))
                .onFailure(SupervisorStrategy.resume());
    }

    private Behavior<Command> begin() {
        timers.startTimerWithFixedDelay(Tick.PULSE, settings.pulseInterval());
        connect();
        return Behaviors.receive(Command.class)
                .onMessageEquals(Tick.PULSE, this::onPulse)
                .onMessageEquals(Tick.CONNECT, this::connect)
                .onMessage(Resolved.class, resolved -> onResolved(resolved.ip()))
                .onMessage(ConnectOutcome.class, this::onConnectOutcome)
                .onMessage(Closed.class, closed -> onClosed())
                .onMessage(Answered.class, answered -> onAnswered(answered.beat()))
                .onSignal(PostStop.class, stopped -> onStopped())
                .build();
    }

    private Behavior<Command> onPulse() {
        WellKnown.tell(context.getSystem(), address, Pulse.NAME, new Pulse.Ask(nowMillis(), beats));
        return tellListener(evidence.ticked(nowMillis()));
    }

    private Behavior<Command> onAnswered(Pulse.Beat beat) {
        heartbeats.accept(beat);
        return tellListener(evidence.answered(nowMillis()));
    }

    private Behavior<Command> connect() {
        context.pipeToSelf(
                HostLookup.SYSTEM.toConnect(address.getHost().orElseThrow()), (ip, unknown) -> new Resolved(ip));
        return Behaviors.same();
    }

    private Behavior<Command> onResolved(@Nullable InetAddress ip) {
        if (ip == null) {
            timers.startSingleTimer(Tick.CONNECT, settings.reconnectInterval());
            return Behaviors.same();
        }
        InetSocketAddress remote = new InetSocketAddress(ip, address.getPort().orElseThrow());
        PeerConnection opening = PeerConnection.open(context.getSystem(), remote, settings.connectTimeout());
        connection = opening;
        context.pipeToSelf(opening.opened(), (opened, failure) -> new ConnectOutcome(failure));
        return Behaviors.same();
    }

    private Behavior<Command> onConnectOutcome(ConnectOutcome outcome) {
        Throwable failure = outcome.failure();
        PeerConnection opened = connection;
        if (failure == null && opened != null) {
            context.pipeToSelf(opened.closed(), (done, never) -> new Closed());
            return tellListener(evidence.connected(nowMillis()));
        }
        timers.startSingleTimer(Tick.CONNECT, settings.reconnectInterval());
        boolean refused = failure != null && PeerConnection.isRefusal(failure);
        return refused ? tellListener(evidence.refused()) : Behaviors.same();
    }

    private Behavior<Command> onClosed() {
        if (evidence.mayHaveGone(nowMillis())) return connect();
        timers.startSingleTimer(Tick.CONNECT, settings.reconnectInterval());
        return Behaviors.same();
    }

    private Behavior<Command> onStopped() {
        if (connection != null) connection.end().shutdown();
        return Behaviors.same();
    }

    private Behavior<Command> tellListener(Optional<Verdict> changed) {
        changed.ifPresent(listener);
        return Behaviors.same();
    }

    static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
