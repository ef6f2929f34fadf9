package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A node with more replicas than its start waits for. One log cannot open until the test writes to a named pipe. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
class ServingWhileOpeningTest {

    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void aNodeServesItsOpenLogsAndIsCaughtUpOnlyWhenAllAreRecovered(@TempDir Path folder) throws Exception {
        try (RunningNode node = RunningNode.start(folder.resolve("node"), "-Dakkord.start.awaited-replicas-max=1")) {
            for (String topic : new String[] {"quick", "slow"}) {
                node.run("topic", "create", topic, "--partitions=1").succeeded();
                node.run("first\n".getBytes(), "produce", topic).succeeded();
            }
            node.kill9();
            Path slow = node.partitionFolder("slow", 0);
            Files.write(NodeFiles.segments(slow).get(0), new byte[] {0, 0, 0}, StandardOpenOption.APPEND);
            Path topicIdFile = slow.resolve("partition.metadata");
            byte[] topicId = Files.readAllBytes(topicIdFile);
            Files.delete(topicIdFile);
            assertThat(new ProcessBuilder("mkfifo", topicIdFile.toString())
                            .start()
                            .waitFor())
                    .isZero();

            node.restart();
            Eventually.holds("the other log is served", DEADLINE, () -> records(node, "quick")
                    .equals("first\n"));
            node.run("second\n".getBytes(), "produce", "quick").succeeded();
            assertThat(node.run("topic", "describe", "slow").out()).contains("being opened");
            assertThat(health(node, "ready").statusCode()).isEqualTo(200);
            assertThat(health(node, "caught-up").body()).contains("still opening its logs");

            // Opening the pipe waits until the node has opened it too.
            try (var pipe = Files.newOutputStream(topicIdFile, StandardOpenOption.WRITE)) {
                Files.delete(topicIdFile);
                Files.write(topicIdFile, topicId);
                pipe.write(topicId);
            }
            Eventually.holds(
                    "all logs are open",
                    DEADLINE,
                    () -> health(node, "caught-up").statusCode() == 200);
            node.run("second\n".getBytes(), "produce", "slow").succeeded();
            assertThat(records(node, "slow")).isEqualTo("first\nsecond\n");
            assertThat(records(node, "quick")).isEqualTo("first\nsecond\n");
        }
    }

    private static String records(RunningNode node, String topic) {
        return node.run("consume", topic).out();
    }

    private HttpResponse<String> health(RunningNode node, String probe) throws Exception {
        URI uri = URI.create("http://" + node.server() + "/health/" + probe);
        return http.send(
                HttpRequest.newBuilder(uri)
                        .version(HttpClient.Version.HTTP_1_1)
                        .timeout(DEADLINE)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
