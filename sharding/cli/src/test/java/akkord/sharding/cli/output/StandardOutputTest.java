package akkord.sharding.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;

class StandardOutputTest {

    @Command(name = "any")
    private static final class AnyCommand {}

    private final StringWriter err = new StringWriter();

    @Test
    void whatCannotBeWrittenIsToldAndIsAFailure() {
        assertThat(printTo("No space left on device", false)).isEqualTo(1);
        assertThat(err).hasToString("akkord: cannot write output: No space left on device" + System.lineSeparator());
    }

    @Test
    void aReaderThatWentAwayIsNoFailure() {
        assertThat(printTo("Broken pipe", false)).isZero();
        assertThat(printTo("Datenübergabe unterbrochen", true)).isZero();
        assertThat(err.toString()).isEmpty();
    }

    private int printTo(String failure, boolean isPipe) {
        StandardOutput output = new StandardOutput(
                new OutputStream() {
                    @Override
                    public void write(int oneByte) throws IOException {
                        throw new IOException(failure);
                    }
                },
                () -> isPipe);
        CommandLine any = new CommandLine(new AnyCommand());
        output.serve(any);
        any.getOut().println("a line");
        return output.end(0, new PrintWriter(err));
    }
}
