package akkord.persistence.journal;

import akkord.persistence.journal.state.Entry;
import akkord.persistence.journal.state.JournalState;
import akkord.persistence.journal.state.Operation;
import akkord.persistence.journal.state.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The real write queues of several nodes, the leader's queue and the journal's state, in simulated time. Node 0 leads.
 * A Raft round takes a given time, after which its entry is on a majority's disks and is applied.
 */
final class SimulatedJournal {

    final JournalState state = new JournalState();
    /** The committed operations, in log order. */
    final List<Operation> log = new ArrayList<>();

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atMicros).thenComparingLong(Task::number));
    private final List<WriteQueue> nodes = new ArrayList<>();
    private final LeaderQueue leader;
    private final Random random;
    private final Delays delays;
    private long nowMicros;
    private long scheduled;
    private int rounds;
    private int messages;

    /** Each delay is drawn from half to one and a half times its mean, so messages overtake each other. */
    record Delays(int roundMicros, int messageMicros) {}

    private record Task(long atMicros, long number, Runnable action) {}

    SimulatedJournal(int nodeCount, JournalSettings.Tuning tuning, Delays delays, Random random) {
        this.random = random;
        this.delays = delays;
        Executor gathered = task -> after(tuning.gatherMax().toNanos() / 1000, task);
        leader = new LeaderQueue(this::replicate, tuning, gathered);
        nodes.add(new WriteQueue(
                (entry, deadline) -> leader.append(entry).thenApply(AppendedEntry::decode),
                () -> nodeCount == 1,
                tuning,
                gathered));
        while (nodes.size() < nodeCount)
            nodes.add(new WriteQueue((entry, deadline) -> call(entry), () -> false, tuning, gathered));
    }

    CompletableFuture<Outcome> submit(int node, Operation operation) {
        return nodes.get(node).submit(operation);
    }

    private CompletableFuture<AppendedEntry> call(byte[] entry) {
        messages++;
        CompletableFuture<AppendedEntry> response = new CompletableFuture<>();
        afterAbout(delays.messageMicros(), () -> leader.append(entry)
                .thenAccept(appended ->
                        afterAbout(delays.messageMicros(), () -> response.complete(AppendedEntry.decode(appended)))));
        return response;
    }

    private CompletableFuture<RaftNode.Applied> replicate(byte[] entry) {
        int index = ++rounds;
        CompletableFuture<RaftNode.Applied> applied = new CompletableFuture<>();
        afterAbout(delays.roundMicros(), () -> applied.complete(new RaftNode.Applied(index, apply(entry))));
        return applied;
    }

    private byte[] apply(byte[] entry) {
        try {
            List<Operation> operations = Entry.decode(entry);
            log.addAll(operations);
            return Entry.encodeOutcomes(operations.stream().map(state::apply).toList());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    void afterAbout(int meanMicros, Runnable action) {
        after(meanMicros / 2 + random.nextInt(meanMicros + 1), action);
    }

    private void after(long micros, Runnable action) {
        tasks.add(new Task(nowMicros + micros, scheduled++, action));
    }

    /** Runs until nothing is left to do. */
    void run() {
        for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
            nowMicros = task.atMicros();
            task.action().run();
        }
    }

    long nowMicros() {
        return nowMicros;
    }

    int rounds() {
        return rounds;
    }

    /** The number of entries that followers have sent to the leader. */
    int messages() {
        return messages;
    }
}
