package akkord.system.http;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Akkord;
import akkord.system.kafka.CondaForge;
import akkord.system.kafka.NodePackages;
import akkord.system.kafka.Ran;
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
    private static final String PACKAGES =
            "python-confluent-kafka=2.14.0 httpx authlib cachetools attrs certifi fastavro jsonschema orjson protobuf googleapis-common-protos";

    @Test
    void theSerializersForPythonWriteAndReadThroughKafkasProtocol() {
        ProcessBuilder client = new ProcessBuilder(
                CondaForge.installed("schema-clients", PACKAGES.split(" "))
                        .resolve("python")
                        .toString(),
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
}
