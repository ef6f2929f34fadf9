package akkord.system.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akkord.system.Akkord;
import akkord.system.kafka.NodePackages;
import akkord.system.kafka.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Confluent's serializers for Python and Node.js, in all three formats, with references and evolving schemas. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(HttpNode.LOCK)
class SchemaClientsTest {

    @RegisterExtension
    static final HttpNode NODE = new HttpNode();

    /** Debian's python3-confluent-kafka is too old to know Protobuf references and GUIDs. */
    private static final Path PYTHON = Path.of(System.getProperty("user.home"), ".cache/akkord/schema-clients");

    private static final String PACKAGES =
            "python-confluent-kafka=2.14.0 httpx authlib cachetools attrs certifi fastavro jsonschema orjson protobuf googleapis-common-protos";

    @Test
    void theSerializersForPythonWriteAndReadThroughKafkasProtocol() {
        ProcessBuilder client = new ProcessBuilder(
                python().toString(),
                "-B",
                Akkord.home()
                        .resolve("src/test/clients/schema-registry/serializers.py")
                        .toString(),
                "http://" + NODE.node().server(),
                NODE.node().kafkaServer());

        assertThat(Ran.of(client).succeeded().out()).contains("all checks hold");
    }

    @Test
    void theSerializersForNodeJsWriteAndRead() {
        ProcessBuilder client = new ProcessBuilder(
                        "/usr/bin/node",
                        "serializers.js",
                        "http://" + NODE.node().server())
                .directory(NodePackages.installed("schema-registry").toFile());

        assertThat(Ran.of(client).succeeded().out()).contains("all checks hold");
    }

    private static Path python() {
        Path python = PYTHON.resolve("bin/python");
        if (Files.exists(python)) return python;
        assumeTrue(
                Ran.of(new ProcessBuilder("sh", "-c", "command -v micromamba")).exitCode() == 0,
                "the client is installed from conda-forge, by micromamba");
        ProcessBuilder create =
                new ProcessBuilder("micromamba", "create", "-y", "-p", PYTHON.toString(), "-c", "conda-forge");
        create.command().addAll(List.of(PACKAGES.split(" ")));
        Ran.of(create).succeeded();
        return python;
    }
}
