package akkord.sharding.cli;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.NewRecord;
import akkord.sharding.cli.Commands.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Files as people have them: saved by all kinds of programs, missing, wrong in one line. */
@Isolated("its commands have the standard streams of the process")
class ProducedInputTest {

    private static final String TEXT = "Müller:1\nStraße 😀:NULL\n";
    private static final String WINDOWS_TEXT = TEXT.replace("\n", "\r\n");

    private InMemoryNode node;

    @TempDir
    Path folder;

    @BeforeEach
    void startANode() throws Exception {
        node = new InMemoryNode();
        node.topic("lines", 1);
    }

    @AfterEach
    void stopIt() {
        node.close();
    }

    @Test
    void textIsTheSameWhateverProgramSavedIt() throws Exception {
        assertRead(file("plain", TEXT.getBytes(UTF_8)));
        assertRead(file("marked", TEXT.getBytes(UTF_8), 0xEF, 0xBB, 0xBF), "byte-order mark");
        assertRead(file("windows", WINDOWS_TEXT.getBytes(UTF_8)), "Windows");
        assertRead(file("shell", WINDOWS_TEXT.getBytes(UTF_16LE), 0xFF, 0xFE), "UTF-16", "Windows");
        assertRead(file("big", TEXT.getBytes(UTF_16BE), 0xFE, 0xFF), "UTF-16");
    }

    private void assertRead(Path file, String... remarks) {
        node.topic("lines", 1);

        Outcome outcome = produce("--key-separator=:", "--null-marker=NULL", "" + file);

        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        List<NewRecord> records = node.records("lines", 0);
        assertThat(records.stream().map(record -> record.getKey().toStringUtf8()))
                .containsExactly("Müller", "Straße 😀");
        assertThat(records.get(0).getValue().toStringUtf8()).isEqualTo("1");
        assertThat(records.get(1).hasValue()).as("a tombstone").isFalse();
        for (String remark : remarks) assertThat(outcome.err()).contains(remark);
        assertThat(outcome.err().lines().filter(line -> line.contains("--binary")))
                .as("each thing is said once")
                .hasSize(remarks.length);
    }

    @Test
    void bytesStayAsTheyAreWhenAskedForAndInWhatIsNoText() throws Exception {
        produce("--binary", "" + file("a", "x\r\n".getBytes(UTF_8), 0xEF, 0xBB, 0xBF));
        produce("" + file("b", new byte[] {0, '\r', '\n'}));
        produce("" + file("c", "mixed\r\nends\n".getBytes(UTF_8)));

        assertThat(node.records("lines", 0).stream()
                        .map(record -> record.getValue().toStringUtf8()))
                .containsExactly("\uFEFFx\r", "\0\r", "mixed\r", "ends");
    }

    @Test
    void allFilesAreLookedAtBeforeTheFirstRecordIsSent() throws Exception {
        Path there = file("there", "a\n".getBytes(UTF_8));

        assertThat(produce("" + there, "" + folder.resolve("absent")).err())
                .contains("There is no file")
                .contains("absent");
        assertThat(produce("" + there, "" + folder).err()).contains("is a folder");
        assertThat(node.records("lines", 0)).isEmpty();
    }

    @Test
    void theFirstLineThatDoesNotFitEndsItWithItsPlaceAndWhatWasWritten() throws Exception {
        node.messageBytesMax = 1000;
        Path first = file("first", "k:1\nk:2\n".getBytes(UTF_8));
        Path bare = file("bare", "k:3\nbare\nk:4\n".getBytes(UTF_8));
        Path large = file("large", ("k:" + "x".repeat(1000) + "\nk:5\n").getBytes(UTF_8));

        Outcome withoutKey = produce("--key-separator=:", "" + first, "" + bare);
        Outcome tooLarge = produce("--key-separator=:", "" + first, "" + large);

        assertThat(withoutKey.exitCode()).isEqualTo(1);
        assertThat(withoutKey.err()).contains(bare + ", line 2 has no key").contains("3 records acknowledged");
        assertThat(tooLarge.exitCode()).isEqualTo(1);
        assertThat(tooLarge.err())
                .contains(large + ", line 1 is too large", "at most 1,000 (max.message.bytes). 2 records acknowledged");
        assertThat(node.records("lines", 0)).as("nothing behind them").hasSize(5);
    }

    @Test
    void whatTheNodeRefusesIsNamedByFileAndLine() throws Exception {
        node.acceptedRequests = 3;
        String lines = IntStream.range(0, 4).mapToObj(i -> "record " + i).collect(Collectors.joining("\n"));
        Path first = file("first", "a\n".getBytes(UTF_8));

        Outcome outcome = produce("--batch-bytes=1", "" + first, "" + file("second", lines.getBytes(UTF_8)));

        assertThat(outcome.err())
                .contains("second, line 3: No space is left.", "3 records acknowledged")
                .hasLineCount(1);
    }

    private Outcome produce(String... arguments) {
        String[] all = new String[arguments.length + 2];
        all[0] = "produce";
        all[1] = "lines";
        System.arraycopy(arguments, 0, all, 2, arguments.length);
        return Commands.run(node, new byte[0], all);
    }

    private Path file(String name, byte[] content, int... mark) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int part : mark) bytes.write(part);
        bytes.write(content);
        return Files.write(folder.resolve(name), bytes.toByteArray());
    }
}
