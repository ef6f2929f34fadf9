package akkord.sharding;

import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.InterruptHook;
import akkord.sharding.cli.Invocation;
import akkord.sharding.cli.sql.ShopExample;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code akkord example}. */
@Command(
        name = "example",
        description = {
            "Count a made-up shop's new users, active users and goods sold in the last five minutes, by a live query.",
            "Starts a node in a temporary folder, writes events into the topic shop_events, and prints the figures every",
            "ten seconds, with a link to them in the console. With --server it uses that cluster, and leaves its topics there."
        },
        footer = {
            "",
            "Examples:",
            "  akkord example",
            "  akkord example --server 127.0.0.1:8080 --rate 1000 --seconds 60"
        })
public final class ExampleCommand implements Callable<Integer> {

    private static final int STOP_SECONDS_MAX = 60;

    @Mixin
    private final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--rate", paramLabel = "N", description = "Events a second (default: 50000).")
    private int rate = 50_000;

    @Option(names = "--seconds", paramLabel = "N", description = "End after N seconds (default: at Ctrl-C).")
    private int seconds = Integer.MAX_VALUE;

    @Option(
            names = "--grpc-port",
            paramLabel = "PORT",
            description = "Of the node that it starts, and its console (default: 8080).")
    private int grpcPort = 8080;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Invocation.requireAtLeast(spec, "--rate", rate, 1);
        Invocation.requireAtLeast(spec, "--seconds", seconds, 1);
        Invocation.requireAtLeast(spec, "--grpc-port", grpcPort, 1);
        ShopExample example = new ShopExample(rate, seconds, Invocation.out(spec));
        try (InterruptHook interrupt = InterruptHook.calls(example::stop)) {
            if (!Objects.requireNonNull(spec).commandLine().getParseResult().hasMatchedOption("--server"))
                runOnOwnNode(example);
            else
                try (AkkordClient client = connection.open()) {
                    example.run(client);
                }
        }
        return 0;
    }

    private void runOnOwnNode(ShopExample example) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("akkord-example");
        List<String> command = List.of(
                Path.of(System.getProperty("program.home", "."), "bin", "akkord")
                        .toString(),
                StartCommand.NAME,
                "--data=" + folder.resolve("data"),
                "--host=127.0.0.1",
                "--grpc-port=" + grpcPort,
                "--kafka-port=0",
                "--cluster-port=0");
        LocalNode node = LocalNode.start(1, command, folder.resolve("node.log"), Invocation.err(spec)::println);
        try {
            node.ready().get();
            try (AkkordClient client = connection.open(ServerAddress.parse("127.0.0.1:" + grpcPort))) {
                example.run(client);
            }
        } catch (ExecutionException ended) {
            throw new CommandFailedException("The node did not start: "
                    + Objects.requireNonNull(ended.getCause()).getMessage());
        } finally {
            // Its data is thrown away, so an orderly stop would only keep Ctrl-C waiting.
            node.kill();
            node.awaitEnd(STOP_SECONDS_MAX);
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
