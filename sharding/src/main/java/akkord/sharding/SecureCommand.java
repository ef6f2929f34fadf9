package akkord.sharding;

import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.Invocation;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code akkord secure}: writes a {@link SecureFolder} for nodes on several machines. */
@Command(
        name = "secure",
        description =
                "Generate certificates, a cluster secret, an administrator, and the settings of nodes and clients.",
        footer = {
            "",
            "Copy DIR/node to each machine, and start the node there with --secure and that folder.",
            "Keep the rest of DIR: it has the administrator's password and the authority's key.",
            "",
            "Example:",
            "  akkord secure --hosts a.example.com,b.example.com,c.example.com"
        })
public final class SecureCommand implements Runnable {
    @Parameters(paramLabel = "DIR", arity = "0..1", description = "The folder for the files (default: secure).")
    private Path folder = Path.of(SecureFolder.DEFAULT);

    @Option(
            names = "--hosts",
            paramLabel = "HOST",
            split = ",",
            description = "The names or addresses of the nodes (default: 127.0.0.1).")
    private final List<String> hosts = new ArrayList<>();

    @Option(names = "--kafka-port", paramLabel = "PORT", description = "The nodes' Kafka port (default: 9092).")
    private @Nullable Integer kafkaPort;

    @Option(names = "--grpc-port", paramLabel = "PORT", description = "The nodes' gRPC port (default: 8080).")
    private @Nullable Integer grpcPort;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public void run() {
        SecureFolder files = new SecureFolder(folder);
        if (files.exists()) throw new CommandFailedException(files.config() + " exists already: name another folder.");
        String written = files.generate(
                hosts.isEmpty() ? List.of("127.0.0.1") : hosts,
                Objects.requireNonNullElse(kafkaPort, 9092),
                Objects.requireNonNullElse(grpcPort, 8080),
                portSetting("akkord.kafka.port", kafkaPort) + portSetting("akkord.grpc.port", grpcPort));
        PrintWriter out = Invocation.out(spec);
        out.println("akkord: " + written);
        out.println("akkord: copy only " + files.copyNodeFiles() + " to the nodes, and name that folder in --secure");
        out.println("akkord: " + files.instructions());
    }

    private String portSetting(String key, @Nullable Integer port) {
        if (port == null) return "";
        if (port < 1 || port > 65_535)
            throw Invocation.misuse(spec, "A port is between 1 and 65535, not " + port + ".");
        return key + " = " + port + "\n";
    }
}
