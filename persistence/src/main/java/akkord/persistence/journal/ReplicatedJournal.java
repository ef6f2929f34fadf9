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
    private boolean started;
    private boolean stopped;
    private @Nullable PeerCalls peers;
    private volatile @Nullable OpenJournal serving;
    /** Set while this node's own files cannot be written, if there are other voters. */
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

    /** Returns the journal of a classic or typed actor system. */
    public static ReplicatedJournal get(ClassicActorSystemProvider system) {
        return ID.get(system.classicSystem());
    }

    /**
     * Opens the journal; a second call has no effect. Completes when a leader is known. Fails, naming the folder, if
     * the journal cannot be opened or finds no leader within {@code start-timeout}. A node without voters waits that
     * long to be added by {@link #addVoter}.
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
     * Calls {@code leads} with true when this node becomes leader and has applied the whole log (at once if it already
     * has), and with false when it loses leadership. The listener runs on the journal's threads and must not block.
     */
    public void onLeadership(Consumer<Boolean> leads) {
        leadership.subscribe(leads);
    }

    /** Whether this node leads the journal and is ready. */
    public boolean isLeader() {
        return leadership.leads();
    }

    /** The Raft term of this node's latest leadership. Each leader's term is higher than all earlier ones. */
    public long term() {
        return leadership.term();
    }

    /** The leader's node id, as far as this node knows; empty while no leader is known. */
    public OptionalInt currentLeader() {
        OpenJournal now = serving();
        return now == null ? OptionalInt.empty() : now.raft().leader();
    }

    /** The voters' node ids, as far as this node knows; empty while the journal is not running. */
    public Set<Integer> voters() {
        OpenJournal now = serving();
        return now == null ? Set.of() : Set.copyOf(now.raft().voters());
    }

    /** Where the voters' logs end, by node id: this node's, and the others' while it leads. */
    public Map<Integer, Long> logEnds() {
        OpenJournal now = serving();
        return now == null ? Map.of() : now.raft().logEnds();
    }

    /**
     * The index below which all entries are committed, as far as this node knows; -1 while the journal is not running.
     */
    public long committedBelow() {
        OpenJournal now = serving();
        return now == null ? -1 : now.raft().committedBelow();
    }

    /**
     * Adds a node whose journal was started without voters. May be called on any node, one change at a time. Completes
     * when the node has caught up and the change is committed, or at once if it is already a voter. Fails after {@code
     * voter-change-timeout}.
     */
    public CompletionStage<Void> addVoter(int nodeId) {
        return change(new VoterChange(true, nodeId));
    }

    /** Takes a node, alive or dead, out of the voters; stop its journal and delete its folder afterwards. */
    public CompletionStage<Void> removeVoter(int nodeId) {
        return change(new VoterChange(false, nodeId));
    }

    /**
     * Transfers leadership, so that stopping this node needs no election. Completes at once if this node does not lead.
     * Otherwise completes or fails within {@code hand-over-timeout}; after a failure this node remains leader.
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
        if (now == null || !now.raft().isLowestVoterExcept(nodeId)) return;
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
                    .sweepEvery(
                            settings.tuning().forgetInterval(),
                            () -> isLeader() ? serving() : null,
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

    /** Returns false if the journal was stopped while it was opening. */
    private boolean open(JournalSettings settings, PeerCalls calls) throws IOException {
        CompletableFuture<OpenJournal> kept = new CompletableFuture<>();
        AtomicBoolean failed = new AtomicBoolean();
        Consumer<Throwable> logFailed = cause -> {
            // Reopen on a new thread: closing waits for the thread that reports the failure.
            if (failed.compareAndSet(false, true))
                kept.thenAccept(broken -> begin(() -> reopen(settings, calls, broken, cause)));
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

    /** Runs a task after the delay in which writes are batched. */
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
     * Reopens the journal after a write to the log has failed, for example on a full disk, since Ratis never writes
     * that log again. Waits for free space and opens the files as a restart would. Meanwhile this node neither leads
     * nor votes, and its actors read and write through the other voters.
     */
    private void reopen(JournalSettings settings, PeerCalls calls, OpenJournal broken, Throwable cause) {
        LOG.error(
                "the journal in {} cannot be written ({}): this node does not vote until it can be",
                settings.folder(),
                Failures.reason(cause));
        if (!switchToRemote(broken, settings, calls)) return;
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

    private boolean switchToRemote(OpenJournal broken, JournalSettings settings, PeerCalls calls) {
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

    /** Stops the journal and blocks until its files are closed. Queued writes fail. Idempotent. */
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
        // Event writes are safe to retry: a writer has one in flight at a time, and duplicates are detected.
        if (operation instanceof Operation.Write) return withFailover(access -> access.submit(operation));
        JournalAccess now = access();
        return now == null ? notRunning() : now.submit(operation);
    }

    /** Retries a failed request if the access changed meanwhile, from the local files to the other voters or back. */
    private <T> CompletableFuture<T> withFailover(Function<JournalAccess, CompletableFuture<T>> asked) {
        JournalAccess now = access();
        if (now == null) return notRunning();
        return asked.apply(now).exceptionallyCompose(failure -> {
            JournalAccess next = access();
            return next == null || next == now ? CompletableFuture.failedFuture(failure) : withFailover(asked);
        });
    }

    /** See {@link JournalAccess#read}. */
    CompletableFuture<JournalState> upToDate(String persistenceId) {
        return withFailover(access -> access.read(persistenceId));
    }

    /**
     * Whether a snapshot is due: the actor's events are larger than {@code bytesMin} and than its snapshot, as far as
     * this node knows.
     */
    public boolean eventsOutweighSnapshot(String persistenceId, long bytesMin) {
        return state().eventsOutweighSnapshot(persistenceId, bytesMin);
    }

    /** See {@link JournalState#heapBytes}; 0 while the local journal is not running. */
    public long heapBytes(String type) {
        // without the lock, because event loops ask
        OpenJournal now = serving;
        return now == null ? 0 : now.state().heapBytes(type);
    }

    /** The number of the actor's last event, as far as this node knows; 0 while the local journal is not running. */
    public long highestSequenceNr(String persistenceId) {
        return state().highestSequenceNr(persistenceId);
    }

    /** See {@link JournalState#hasNoHistory}; false while the local journal is not running. */
    public boolean hasNoHistory(String persistenceId, long highestSequenceNr) {
        return state().hasNoHistory(persistenceId, highestSequenceNr);
    }

    /**
     * The persistence ids with events or snapshots, as far as this node knows; empty while the local journal is not
     * running.
     */
    public Set<String> keptIds() {
        return state().kept();
    }

    /** The state that this node has applied, possibly stale; empty while the local journal is not running. */
    JournalState state() {
        OpenJournal now = serving();
        return now == null ? new JournalState() : now.state();
    }
}
