package akkord.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.journal.state.Entry;
import akkord.persistence.journal.state.Operation;
import akkord.persistence.journal.state.Outcome;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which writes share an entry. */
final class WriteQueueTest {

    private final List<List<Operation>> entries = new ArrayList<>();
    private final Queue<CompletableFuture<AppendedEntry>> unanswered = new ArrayDeque<>();
    private final Queue<Runnable> gathering = new ArrayDeque<>();
    private boolean isOnlyVoter = true;
    private final WriteQueue queue = new WriteQueue(
            this::append,
            () -> isOnlyVoter,
            JournalSettings.of(Path.of("none"), 1, Set.of(1), ConfigFactory.load())
                    .tuning(),
            gathering::add);

    private CompletableFuture<AppendedEntry> append(byte[] entry, long deadlineNanos) {
        try {
            entries.add(Entry.decode(entry));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        CompletableFuture<AppendedEntry> answer = new CompletableFuture<>();
        unanswered.add(answer);
        return answer;
    }

    private List<CompletableFuture<Outcome>> write(int count) {
        return IntStream.range(0, count)
                .mapToObj(id -> queue.submit(new Operation.DeleteEvents("id-" + id, 1)))
                .toList();
    }

    private void answer() {
        int size = entries.get(entries.size() - unanswered.size()).size();
        unanswered.remove().complete(new AppendedEntry(1, Collections.nCopies(size, new Outcome(true, 1))));
    }

    private List<Integer> sizes() {
        return entries.stream().map(List::size).toList();
    }

    @Test
    void whatComesWhileAnEntryIsOnItsWaySharesTheNext() {
        write(1);
        List<CompletableFuture<Outcome>> later = write(3);
        assertThat(sizes()).containsExactly(1);
        answer();
        assertThat(sizes()).containsExactly(1, 3);
        assertThat(later).noneMatch(CompletableFuture::isDone);
        answer();
        assertThat(later).allMatch(CompletableFuture::isDone);
    }

    @Test
    void withOtherVotersAFewWritesDoNotWaitForEachOther() {
        writeOnceAmongVoters();
        write(7);
        assertThat(sizes()).containsExactly(1, 1, 1, 1, 1);
        for (int i = 0; i < 4; i++) answer();
        assertThat(sizes()).containsExactly(1, 1, 1, 1, 1, 3);
    }

    @Test
    void aWriteWaitsForTheOneInFlightWithItsPersistenceId() {
        writeOnceAmongVoters();
        write(1);
        write(1);
        assertThat(sizes()).containsExactly(1, 1);
        answer();
        assertThat(sizes()).containsExactly(1, 1, 1);
    }

    private void writeOnceAmongVoters() {
        isOnlyVoter = false;
        write(1);
        answer();
    }

    @Test
    void whoWritesAloneNeverWaits() {
        for (int i = 1; i <= 3; i++) {
            write(1);
            assertThat(entries).hasSize(i);
            answer();
        }
        assertThat(gathering).isEmpty();
    }

    @Test
    void afterAnEntryOfSeveralTheNextOneWaitsForAsMany() {
        write(1);
        write(3);
        answer();
        answer();
        write(2);
        assertThat(sizes()).containsExactly(1, 3);
        write(1);
        assertThat(sizes()).containsExactly(1, 3, 3);
        // too late: these have been sent
        gathering.remove().run();
        assertThat(sizes()).containsExactly(1, 3, 3);
    }

    @Test
    void itDoesNotWaitLongerThanAMoment() {
        write(1);
        write(3);
        answer();
        answer();
        List<CompletableFuture<Outcome>> fewer = write(2);
        gathering.remove().run();
        assertThat(sizes()).containsExactly(1, 3, 2);
        answer();
        assertThat(fewer).allMatch(CompletableFuture::isDone);
        // nobody has come: the next one finds the queue idle
        gathering.remove().run();
        write(1);
        assertThat(sizes()).containsExactly(1, 3, 2, 1);
    }
}
