package akkord.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.journal.state.Entry;
import akkord.persistence.journal.state.Operation;
import akkord.persistence.journal.state.Outcome;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the nodes want appended at the same time is one entry, and each is told of its own writes. */
final class LeaderQueueTest {

    private final List<byte[]> log = new ArrayList<>();
    private final Queue<CompletableFuture<RaftNode.Applied>> unanswered = new ArrayDeque<>();
    private final JournalSettings.Tuning tuning = JournalSettings.of(
                    Path.of("none"), 1, Set.of(1), ConfigFactory.load())
            .tuning();
    private final LeaderQueue queue = new LeaderQueue(this::append, tuning, later -> {});

    private boolean broken;

    private CompletableFuture<RaftNode.Applied> append(byte[] entry) {
        if (broken) throw new IllegalStateException("broken");
        log.add(entry);
        CompletableFuture<RaftNode.Applied> answer = new CompletableFuture<>();
        unanswered.add(answer);
        return answer;
    }

    /** An entry that deletes events up to each of these numbers. */
    private static byte[] entry(int... numbers) {
        List<Operation> operations = IntStream.of(numbers)
                .<Operation>mapToObj(number -> new Operation.DeleteEvents("id", number))
                .toList();
        return Entry.encode(operations, 100);
    }

    /** As the state machine would: the outcome of each operation tells its number. */
    private void apply(long index) throws IOException {
        List<Outcome> outcomes = Entry.decode(log.get(log.size() - 1)).stream()
                .map(operation -> new Outcome(true, ((Operation.DeleteEvents) operation).to()))
                .toList();
        unanswered.remove().complete(new RaftNode.Applied(index, Entry.encodeOutcomes(outcomes)));
    }

    private static List<Long> numbers(CompletableFuture<byte[]> answer) {
        return AppendedEntry.decode(answer.join()).outcomes().stream()
                .map(Outcome::highestSequenceNr)
                .toList();
    }

    @Test
    void entriesThatComeMeanwhileBecomeOneAndEachHearsOfItsOwn() throws IOException {
        byte[] alone = entry(1);
        CompletableFuture<byte[]> first = queue.append(alone);
        CompletableFuture<byte[]> second = queue.append(entry(2, 3));
        CompletableFuture<byte[]> barrier = queue.append(ReadBarrier.NOTHING);
        CompletableFuture<byte[]> third = queue.append(entry(4));
        assertThat(log).containsExactly(alone);
        apply(7);
        assertThat(numbers(first)).containsExactly(1L);
        assertThat(log).hasSize(2);
        assertThat(second).isNotDone();
        apply(8);
        assertThat(numbers(second)).containsExactly(2L, 3L);
        assertThat(numbers(barrier)).isEmpty();
        assertThat(numbers(third)).containsExactly(4L);
        assertThat(AppendedEntry.decode(barrier.join()).index()).isEqualTo(8);
    }

    @Test
    void whoCeasesToLeadFailsAllOfThem() {
        queue.append(entry(1));
        List<CompletableFuture<byte[]>> waiting = List.of(queue.append(entry(2)), queue.append(entry(3)));
        unanswered.remove().completeExceptionally(new IOException("not the leader"));
        unanswered.remove().completeExceptionally(new IOException("not the leader"));
        for (CompletableFuture<byte[]> answer : waiting)
            assertThatThrownBy(answer::join).hasMessageContaining("not the leader");
        assertThat(log).hasSize(2);
    }

    @Test
    void aLogThatBreaksDownOverOneEntryTakesTheNext() throws IOException {
        broken = true;
        CompletableFuture<byte[]> unlucky = queue.append(entry(1));
        assertThatThrownBy(unlucky::join).hasMessageContaining("broken");
        broken = false;
        CompletableFuture<byte[]> next = queue.append(entry(2));
        apply(1);
        assertThat(numbers(next)).containsExactly(2L);
    }

    @Test
    void whatWaitsWhenItIsClosedIsRefused() {
        queue.append(entry(1));
        CompletableFuture<byte[]> waiting = queue.append(entry(2));
        queue.close("The journal was stopped.");
        assertThatThrownBy(waiting::join).hasMessageContaining("The journal was stopped.");
        assertThatThrownBy(() -> queue.append(entry(3)).join()).hasMessageContaining("was closed");
    }
}
