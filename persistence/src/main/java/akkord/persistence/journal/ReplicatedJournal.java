package akkord.persistence.journal;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import akka.actor.ExtensionIdProvider;
import akkord.persistence.journal.peer.PeerCalls;
import akkord.persistence.journal.state.JournalState;
import akkord.persistence.journal.state.Operation;
import akkord.persistence.journal.state.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal of this actor system: {@link #start} it once, then the plugins serve. States: not started (plugins
 * wait, bounded by {@code akkord.journal.start-timeout}), starting, serving (leading or following), opening again (the log could
 * not be written), stopped (for good).
 */
public final class ReplicatedJournal implements Extension {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedJournal.class);
    private static final Id ID = new Id();
    private static final String STOPPED = "The journal was stopped.";

    private static final String DISPATCHER = "akkord.journal-dispatcher";

    private final ExtendedActorSystem system;
    private final CompletableFuture<Void> leaderKnown = new CompletableFuture<>();
    private final CompletableFuture<ReplicatedJournal> ready = new CompletableFuture<>();
    private final Leadership leadership = new Leadership();
    private volatile BooleanSupplier newerForms = () -> true;
    private boolean started;
    private boolean stopped;
    private @Nullable PeerCalls peers;
    private @Nullable OpenJournal serving;
    /** While this node's own files cannot be written, and there are others. */
    private @Nullable RemoteJournal remote;

    /** Finds the journal of an actor system. */
    private static final class Id extends AbstractExtensionId<ReplicatedJournal> implements ExtensionIdProvider {
        @Override
        public Id lookup() {
            return ID;
        }

        @Override
        public ReplicatedJournal createExtension(ExtendedActorSystem system) {
            ReplicatedJournal journal = new ReplicatedJournal(system);
            system.registerOnTermination(journal::stop);
            return journal;
        }
    }

    private ReplicatedJournal(ExtendedActorSystem system) {
        this.system = system;
    }

    /** Of a classic or typed system. */
    public static ReplicatedJournal get(ClassicActorSystemProvider system) {
        return ID.get(system.classicSystem());
    }

    /**
     * Opens the journal; a second call changes nothing. Completes when a leader is known, this node or another;
     * fails with a sentence that names the folder when it cannot be opened, or found no leader within
     * {@code start-timeout}. A node without voters waits so to be added by {@link #addVoter}.
     */
    public static CompletionStage<ReplicatedJournal> start(
            ClassicActorSystemProvider system, JournalSettings settings) {
        ReplicatedJournal journal = get(system);
        journal.open(settings);
        return journal.whenReady();
    }

    /** Completes when the journal serves; fails when it could not start or was stopped. */
    public CompletionStage<ReplicatedJournal> whenReady() {
        return ready.copy();
    }

    /**
     * Calls {@code leads} with true when this node leads the journal and has applied all of it, with false when it
     * ceases to; now, if it leads already. On the journal's own threads: it must not block.
     */
    public void onLeadership(Consumer<Boolean> leads) {
        leadership.subscribe(leads);
    }

    /** Whether this node leads the journal and is ready. */
    public boolean isLeader() {
        return leadership.leads();
    }

    /** Raft's term of this node's latest leadership: each leader's is higher than those of all before. */
    public long term() {
        return leadership.term();
    }

    /** The node id of whom this node takes for the leader; empty before an election and when it is lost. */
    public OptionalInt currentLeader() {
        OpenJournal now = serving();
        return now == null ? OptionalInt.empty() : now.raft().leader();
    }

    /** Node ids, as far as this node knows; none while it does not run. */
    public Set<Integer> voters() {
        OpenJournal now = serving();
        return now == null ? Set.of() : Set.copyOf(now.raft().voters());
    }

    /** Where the voters' logs end, by node id: this node's, and the others' while it leads. */
    public Map<Integer, Long> logEnds() {
        OpenJournal now = serving();
        return now == null ? Map.of() : now.raft().logEnds();
    }

    /** Everything below is committed, as far as this node knows; -1 while it does not run. */
    public long committedBelow() {
        OpenJournal now = serving();
        return now == null ? -1 : now.raft().committedBelow();
    }

    /**
     * Makes a node, whose journal was started without voters, a voter; on any node. Completes when it has caught up
     * and the change is committed, at once when it is a voter; fails after {@code voter-change-timeout}. One change
     * at a time.
     */
    public CompletionStage<Void> addVoter(int nodeId) {
        return change(new VoterChange(true, nodeId));
    }

    /** Takes a node, alive or dead, out of the voters; stop its journal and delete its folder afterwards. */
    public CompletionStage<Void> removeVoter(int nodeId) {
        return change(new VoterChange(false, nodeId));
    }

    /**
     * Lets another voter lead, so that nobody has to wait for an election when this node stops. Completes at once
     * when this node does not lead; fails within {@code hand-over-timeout}, and then this node leads on.
     */
    public CompletionStage<Void> handOver(int successor) {
        OpenJournal now = serving();
        return now == null || !isLeader()
                ? CompletableFuture.completedFuture(null)
                : now.raft().handOver(successor);
    }

    /**
     * That node's process has ended, for certain. If it led, the remaining voter with the lowest id starts the {@link Succession}.
     * Only one voter does, because two candidates would split the vote. Does not block.
     */
    public void nodeIsGone(int nodeId) {
        OpenJournal now = serving();
        if (now == null || !now.raft().isFirstBut(nodeId)) return;
        begin(() -> now.raft().succeed(nodeId));
    }

    private CompletionStage<Void> change(VoterChange change) {
        OpenJournal now = serving();
        return now == null ? notRunning() : now.leader().changeVoters(change);
    }

    private static <T> CompletableFuture<T> notRunning() {
        return CompletableFuture.failedFuture(new JournalUnavailableException("The journal is not running.", null));
    }

    private synchronized @Nullable OpenJournal serving() {
        return stopped ? null : serving;
    }

    private synchronized @Nullable JournalAccess access() {
        if (stopped) return null;
        return serving != null ? serving : remote;
    }

    private void open(JournalSettings settings) {
        synchronized (this) {
            if (started || stopped) return;
            started = true;
        }
        begin(() -> openHere(settings));
    }

    private void openHere(JournalSettings settings) {
        try {
            PeerCalls calls = new PeerCalls(system, settings.peers(), settings.peerTuning());
            synchronized (this) {
                peers = calls;
            }
            if (!open(settings, calls)) return;
            new EmptyIdSweep()
                    .lookEvery(
                            settings.tuning().forgetInterval(),
                            () -> isLeader() && usesNewerForms() ? serving() : null,
                            system.scheduler(),
                            system.dispatchers().lookup(DISPATCHER));
            leaderKnown.get(settings.tuning().startTimeout().toMillis(), TimeUnit.MILLISECONDS);
            ready.complete(this);
        } catch (TimeoutException e) {
            fail(
                    settings,
                    "it had no leader within "
                            + settings.tuning().startTimeout().toSeconds() + " s (akkord.journal.start-timeout)",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fail(settings, "its start was interrupted", e);
        } catch (Exception e) {
            fail(settings, Failures.reason(e), e);
        }
    }

    /** False, as {@link #keep}, when the journal was stopped while it opened. */
    private boolean open(JournalSettings settings, PeerCalls calls) throws IOException {
        CompletableFuture<OpenJournal> kept = new CompletableFuture<>();
        AtomicBoolean failed = new AtomicBoolean();
        Consumer<Throwable> logFailed = cause -> {
            // on a thread of its own: closing waits for the one that tells this
            if (failed.compareAndSet(false, true))
                kept.thenAccept(broken -> begin(() -> openAgain(settings, calls, broken, cause)));
        };
        OpenJournal opened = OpenJournal.open(
                settings,
                calls,
                new OpenJournal.Listeners(leadership, () -> leaderKnown.complete(null), logFailed),
                gathered(settings),
                system.dispatcher());
        if (!keep(opened)) return false;
        kept.complete(opened);
        new VoteWatch(system, settings, watched -> serving() == watched, logFailed).begin(opened);
        return true;
    }

    /** Runs what waits until a few writes have come together. */
    private Executor gathered(JournalSettings settings) {
        return CompletableFuture.delayedExecutor(
                settings.tuning().gatherMax().toNanos(),
                TimeUnit.NANOSECONDS,
                system.dispatchers().lookup(DISPATCHER));
    }

    private static void begin(Runnable work) {
        Thread thread = new Thread(work, "akkord-journal-beside");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * The log could not be written, because the disk is full for one: Ratis writes it no more. As soon as there is space, the
     * files are opened again, as a new start of the node would. Meanwhile this node neither leads the journal nor votes, and what
     * runs on it writes and reads through the others.
     */
    private void openAgain(JournalSettings settings, PeerCalls calls, OpenJournal broken, Throwable cause) {
        LOG.error(
                "the journal in {} cannot be written ({}): this node does not vote until it can be",
                settings.folder(),
                Failures.reason(cause));
        if (!takeAway(broken, settings, calls)) return;
        leadership.lost();
        broken.close("The journal could not be written and is opened again.");
        while (!isStopped()) {
            try {
                TimeUnit.MILLISECONDS.sleep(settings.tuning().reopenInterval().toMillis());
                if (!JournalFolder.hasSpace(settings)) continue;
                if (open(settings, calls)) LOG.info("the journal in {} is open again", settings.folder());
                return;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } catch (IOException | RuntimeException e) {
                LOG.warn("the journal in {} cannot be opened again yet: {}", settings.folder(), Failures.reason(e));
            }
        }
    }

    private boolean takeAway(OpenJournal broken, JournalSettings settings, PeerCalls calls) {
        List<Integer> others = broken.raft().otherVoters();
        synchronized (this) {
            if (serving != broken) return false;
            serving = null;
            if (!others.isEmpty()) remote = new RemoteJournal(calls, others, settings.tuning(), gathered(settings));
            return true;
        }
    }

    private synchronized boolean isStopped() {
        return stopped;
    }

    private void fail(JournalSettings settings, String why, Exception cause) {
        ready.completeExceptionally(new JournalUnavailableException(
                "The journal in " + settings.folder() + " did not start: " + why, cause));
        stop();
    }

    private boolean keep(OpenJournal opened) {
        synchronized (this) {
            if (!stopped) {
                serving = opened;
                if (remote != null) remote.retire();
                remote = null;
                return true;
            }
        }
        opened.close(STOPPED);
        return false;
    }

    /** Ends it, waiting until the files are closed. What waits to be written fails. Idempotent. */
    public void stop() {
        OpenJournal now;
        RemoteJournal others;
        PeerCalls calls;
        synchronized (this) {
            if (stopped) return;
            stopped = true;
            now = serving;
            others = remote;
            calls = peers;
        }
        leadership.lost();
        if (calls != null) calls.close();
        if (now != null) now.close(STOPPED);
        if (others != null) others.close(STOPPED);
        ready.completeExceptionally(new JournalUnavailableException(STOPPED, null));
    }

    CompletableFuture<Outcome> submit(Operation operation) {
        // who writes events waits for them before it writes more, and a repeat is recognised
        if (operation instanceof Operation.Write) return whicheverServes(access -> access.submit(operation));
        JournalAccess now = access();
        return now == null ? notRunning() : now.submit(operation);
    }

    /** What was under way when this node's own files failed goes on through the others, and by its own files when they are open again. */
    private <T> CompletableFuture<T> whicheverServes(Function<JournalAccess, CompletableFuture<T>> asked) {
        JournalAccess now = access();
        if (now == null) return notRunning();
        return asked.apply(now).exceptionallyCompose(failure -> {
            JournalAccess next = access();
            return next == null || next == now ? CompletableFuture.failedFuture(failure) : whicheverServes(asked);
        });
    }

    /**
     * Says from when on the journal may store what 0.1.0 cannot read: {@link Operation.Forget}, and snapshots in parts. Unless this is
     * called it may at once.
     */
    public void useNewerFormsWhen(BooleanSupplier allowed) {
        newerForms = allowed;
    }

    boolean usesNewerForms() {
        return newerForms.getAsBoolean();
    }

    /** See {@link JournalAccess#read}. */
    CompletableFuture<JournalState> upToDate(String persistenceId) {
        return whicheverServes(access -> access.read(persistenceId));
    }

    /** Whether an actor's events take more than so many bytes, and more than its snapshot, as far as is known here: it is time for one. */
    public boolean eventsOutweighSnapshot(String persistenceId, long bytesMin) {
        return state().eventsOutweighSnapshot(persistenceId, bytesMin);
    }

    /** See {@link JournalState#hasNoHistory}; false while nothing runs here. */
    public boolean hasNoHistory(String persistenceId, long highestSequenceNr) {
        return state().hasNoHistory(persistenceId, highestSequenceNr);
    }

    /** The persistence ids of which there is something, as far as this node knows; none while nothing runs here. */
    public Set<String> keptIds() {
        return state().kept();
    }

    /** What this node has applied, be it old; empty while nothing runs here. */
    JournalState state() {
        OpenJournal now = serving();
        return now == null ? new JournalState() : now.state();
    }
}
