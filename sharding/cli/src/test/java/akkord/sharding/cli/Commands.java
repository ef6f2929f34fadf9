package akkord.sharding.cli;

import akkord.sharding.cli.cluster.ClusterCommand;
import akkord.sharding.cli.consume.ConsumeCommand;
import akkord.sharding.cli.produce.ProduceCommand;
import akkord.sharding.cli.topic.TopicCommand;
import akkord.sharding.cli.transaction.TransactionCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Runs commands in this process, against a node in memory. */
final class Commands {

    @Command(
            name = "akkord",
            subcommands = {
                TopicCommand.class,
                ProduceCommand.class,
                ConsumeCommand.class,
                ClusterCommand.class,
                TransactionCommand.class
            })
    private static final class Root {}

    record Outcome(int exitCode, String out, String err) {}

    private Commands() {}

    /** With {@code input} as standard input, and the node's address added where a node is asked. */
    static Outcome run(InMemoryNode node, byte[] input, String... arguments) {
        InputStream realIn = System.in;
        PrintStream realOut = System.out;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        System.setIn(new ByteArrayInputStream(input));
        System.setOut(new PrintStream(bytes, false));
        try {
            int exitCode = FailureMessages.install(
                            new CommandLine(new Root()).setCaseInsensitiveEnumValuesAllowed(true))
                    .setOut(new PrintWriter(out, true))
                    .setErr(new PrintWriter(err, true))
                    .execute(withServer(node, arguments));
            System.out.flush();
            return new Outcome(exitCode, out + bytes.toString(StandardCharsets.ISO_8859_1), err.toString());
        } finally {
            System.setIn(realIn);
            System.setOut(realOut);
        }
    }

    private static String[] withServer(InMemoryNode node, String... arguments) {
        boolean asksANode = arguments.length > 1 && !List.of(arguments).contains("--server");
        if (!asksANode) return arguments;
        String[] all = Arrays.copyOf(arguments, arguments.length + 1);
        all[arguments.length] = "--server=" + node.address();
        return all;
    }
}
