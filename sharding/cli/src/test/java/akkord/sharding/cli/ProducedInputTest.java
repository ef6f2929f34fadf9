package akkord.sharding.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.sharding.cli.Commands.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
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
    void everyByteBetweenTwoNewlinesIsStored() throws Exception {
        produce("" + file("marked", "x\r\ny\r\n".getBytes(UTF_8), 0xEF, 0xBB, 0xBF));
        produce("" + file("binary", new byte[] {0, '\r', '\n', (byte) 0xFC}, 0xFF, 0xFE));

        assertThat(node.records("lines", 0))
                .extracting(record -> HexFormat.of().formatHex(record.getValue().toByteArray()))
                .containsExactly("efbbbf780d", "790d", "fffe000d", "fc");
    }

    @Test
    void allFilesAreCheckedBeforeTheFirstRecordIsSent() throws Exception {
        Path there = file("there", "a\n".getBytes(UTF_8));

        assertThat(produce("" + there, "" + folder.resolve("absent")).err())
                .contains("There is no file")
                .contains("absent");
        assertThat(produce("" + there, "" + folder).err()).contains("is a folder");
        assertThat(node.records("lines", 0)).isEmpty();
    }

    @Test
    void aLineWithoutKeyOrTooLargeEndsTheCommandAndIsNamed() throws Exception {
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
    void aRecordThatTheNodeRefusesIsNamedByFileAndLine() throws Exception {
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
