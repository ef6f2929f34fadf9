package akkord.persistence.journal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.journal.file.SnapshotFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is left of an id when everything of it was deleted, and that no number of it is ever used again. */
class JournalStateTest {

    private static final SnapshotRange ALL = new SnapshotRange(0, Long.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE);

    /** The file of a state as Akkord wrote it before anything was ever forgotten. */
    private static final String OLDER_FILE = """
            414b4a53000000010000002ef24dbe180000000e61736b656420666f72206f6e6c7900000000000000000000000000000000
            00000000000000000000000000000059cdbe43210000000a636f6e74726f6c6c657200000000000000040000000877726974
            65722d3100000000000000010000000200000000000000046e6f64650000000100000000000000020000018bcfe568000000
            00076173206f66203200000035ac3d48b70000000d67726f75707c64656c6574656400000000000000020000000877726974
            65722d3200000000000000010000000000000000ffffffff00000003
            """;

    private final JournalState state = new JournalState();

    @TempDir
    Path folder;

    private Outcome write(String writer, String id, long from, int count) {
        return state.apply(new Operation.Write(writer, id, from, Collections.nCopies(count, new byte[] {1})));
    }

    private void delete(String id) {
        state.apply(new Operation.DeleteEvents(id, Long.MAX_VALUE));
        state.apply(new Operation.DeleteSnapshots(id, ALL));
    }

    private JournalState reread() throws Exception {
        Path file = folder.resolve("state");
        Files.deleteIfExists(file);
        StateFile.write(file, state.contents());
        JournalState again = new JournalState();
        again.replaceWith(StateFile.read(file));
        return again;
    }

    @Test
    void whoeverWritesUnderAForgottenIdGoesOnAboveAllThatWasEverForgotten() throws Exception {
        write("first", "long", 1, 30);
        write("first", "short", 1, 3);
        for (String id : List.of("long", "short")) {
            delete(id);
            state.apply(new Operation.Forget(id, state.highestSequenceNr(id)));
        }
        assertThat(state.contents().histories()).isEmpty();
        assertThat(reread().highestSequenceNr("short")).isEqualTo(31);
        assertThat(write("first", "long", 31, 1)).as("a writer from before").isEqualTo(new Outcome(false, 31));
        assertThat(write("first", "short", 4, 1).accepted()).as("another one").isFalse();
        assertThat(write("second", "short", 32, 1)).isEqualTo(new Outcome(true, 32));
        assertThat(write("third", "short", 32, 1).accepted())
                .as("one that has been succeeded")
                .isFalse();
        assertThat(reread().events("short", 1, Long.MAX_VALUE, 10)).hasSize(1);
    }

    @Test
    void aSequenceNumberThatGrewByForgettingIsToldFromOneThatGrewByAWrite() {
        assertThat(state.hasNoHistory("unused", 1))
                .as("read from another journal plugin")
                .isFalse();
        write("w", "forgotten", 1, 3);
        delete("forgotten");
        state.apply(new Operation.Forget("forgotten", 3));
        assertThat(state.hasNoHistory("unused", state.highestSequenceNr("unused")))
                .isTrue();
        write("successor", "unused", 5, 1);
        assertThat(state.hasNoHistory("unused", 4)).isFalse();
    }

    @Test
    void whatHasAnythingOrHasGoneOnIsNotForgotten() {
        write("w", "events", 1, 2);
        write("w", "snapshot", 1, 2);
        delete("snapshot");
        state.apply(new Operation.SaveSnapshot("snapshot", 2, 1, new byte[] {1}));
        write("w", "further", 1, 3);
        delete("further");
        assertThat(state.empty()).containsOnlyKeys("further");
        for (String id : List.of("events", "snapshot", "further")) state.apply(new Operation.Forget(id, 2));
        assertThat(state.contents().histories()).containsOnlyKeys("events", "snapshot", "further");
        assertThat(state.highestSequenceNr("nobody")).isZero();
    }

    /** Else nodes that have started since would accept what others refuse. */
    @Test
    void whatWasNeverWrittenIsNotRemembered() {
        delete("a");
        write("w", "b", 7, 1);
        state.apply(new Operation.SaveSnapshot("c", 0, 1, new byte[] {1}));
        delete("c");
        assertThat(state.contents().histories()).isEmpty();
    }

    @Test
    void aStateThatHasForgottenNobodyIsWrittenAsOlderVersionsReadIt() throws Exception {
        write("w", "a", 1, 2);
        reread();
        assertThat(Files.readAllBytes(folder.resolve("state"))).startsWith('A', 'K', 'J', 'S', 0, 0, 0, 1);
    }

    @Test
    void whatAnOlderAkkordHasWrittenIsRead() throws Exception {
        Path file = folder.resolve("older");
        Files.write(file, HexFormat.of().parseHex(OLDER_FILE.replaceAll("\\s", "")));
        state.replaceWith(StateFile.read(file));
        assertThat(state.events("controller", 1, Long.MAX_VALUE, 10))
                .extracting(event -> event.sequenceNr() + new String(event.bytes(), StandardCharsets.UTF_8))
                .containsExactly("4node");
        assertThat(state.newestSnapshot("controller", ALL))
                .hasValueSatisfying(snapshot -> assertThat(new String(snapshot.bytes(), StandardCharsets.UTF_8))
                        .isEqualTo("as of 2"));
        assertThat(write("writer-1", "group|deleted", 1, 2).accepted()).isFalse();
        assertThat(write("writer-3", "group|deleted", 3, 1).accepted()).isTrue();
        assertThat(write("writer-4", "asked for only", 1, 1).accepted()).isTrue();
    }

    private void snapshot(String id, long at, int bytes) {
        state.apply(new Operation.SaveSnapshot(id, at, 1, new byte[bytes]));
    }

    /** Its events go first: whoever is killed then leaves the snapshot. */
    @Test
    void aSnapshotFromBeforeEventsThatWereDeletedBringsNothingBack() throws Exception {
        write("w", "ended", 1, 3);
        snapshot("ended", 2, 1);
        write("w", "goes on", 1, 3);
        snapshot("goes on", 2, 1);
        state.apply(new Operation.DeleteEvents("ended", 3));
        state.apply(new Operation.DeleteEvents("goes on", 2));
        for (JournalState each : List.of(state, reread())) {
            assertThat(each.newestSnapshot("ended", ALL)).isEmpty();
            assertThat(each.newestSnapshot("goes on", ALL)).isPresent();
            assertThat(each.empty()).containsOnlyKeys("ended");
            assertThat(each.kept()).containsExactly("goes on");
        }
        write("w", "ended", 4, 1);
        assertThat(state.newestSnapshot("ended", ALL)).as("under a new one").isEmpty();
        state.apply(new Operation.DeleteEvents("ended", 4));
        state.apply(new Operation.Forget("ended", 4));
        assertThat(state.contents().histories()).containsOnlyKeys("goes on");
    }

    @Test
    void eventsAreWeighedAgainstAllPartsOfASnapshot() {
        write("w", "a", 1, 1);
        snapshot(SnapshotParts.id("a", 0), 1, 50);
        snapshot(SnapshotParts.id("a", 1), 1, 30);
        state.apply(new Operation.SaveSnapshot("a", 1, 1, SnapshotParts.head(2)));
        write("w", "a", 2, 79);
        assertThat(state.eventsOutweighSnapshot("a", 10)).isFalse();
        write("w", "a", 81, 20);
        assertThat(state.eventsOutweighSnapshot("a", 10)).isTrue();
        assertThat(state.eventsOutweighSnapshot("a", 1_000)).isFalse();
    }

    /** On a full disk it would hold the space that the log waits for. */
    @Test
    void aFileThatCouldNotBeWrittenLeavesNoDraft() throws Exception {
        write("w", "a", 1, 2);
        Path target = folder.resolve("snapshot.1_2");
        Files.createDirectories(target.resolve("in the way"));
        assertThatThrownBy(() -> SnapshotFiles.write(target, state.contents())).isInstanceOf(IOException.class);
        assertThat(folder).isDirectoryNotContaining("glob:**draft*");
    }

    /** Whoever starts reads a snapshot first and the events then, and its former self may not have ended yet. */
    @Test
    void whoeverReplaysIsToldOfEventsThatASnapshotHasReplacedMeanwhile() {
        write("w", "a", 1, 9);
        assertThat(state.lacks("a", 1)).isFalse();
        snapshot("a", 3, 1);
        snapshot("a", 6, 1);
        state.apply(new Operation.DeleteEvents("a", 6));
        assertThat(state.lacks("a", 1)).as("found no snapshot").isTrue();
        assertThat(state.lacks("a", 4)).as("has read the older one").isTrue();
        assertThat(state.lacks("a", 7)).isFalse();
        delete("a");
        assertThat(state.lacks("a", 1)).as("one that begins anew").isFalse();
        assertThat(state.lacks("a", 7)).as("one that had read what has ended").isTrue();
    }
}
