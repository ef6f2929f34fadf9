package akkord.system.http;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.RunningNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
class HttpAssignmentLimitTest {

    private static final int PARTITIONS = 600;

    /** Of 355 KiB each, in seven eighths of a pool of 6 MiB. */
    private static final int CONSUMERS_MAX = 15;

    @Test
    void aLargeAssignmentIsRefusedUntilAnotherConsumerCloses(@TempDir Path folder) {
        try (RunningNode node = RunningNode.start(folder.resolve("node"), "-Dakkord.memory.heap-size-max=16MiB")) {
            node.run("topic", "create", "wide", "--partitions", "" + PARTITIONS).succeeded();
            Http http = new Http(node.server());
            http.produce("wide", 0, 0, 1);
            List<RestConsumer> others = new ArrayList<>();
            for (int i = 0; i < CONSUMERS_MAX; i++) {
                others.add(RestConsumer.of(http, "others"));
                assign(others.get(i), PARTITIONS).succeeded();
            }
            RestConsumer last = RestConsumer.of(http, "last");
            assign(last, 200).succeeded();

            assertThat(assign(last, PARTITIONS).text()).contains("no memory for another consumer of 600 partitions");
            assertThat(last.partitions()).isEqualTo(200);
            assertThat(last.take(1)).containsExactly(0);

            others.get(0).close();
            assign(last, PARTITIONS).succeeded();
        }
    }

    private static Http.Answer assign(RestConsumer consumer, int partitions) {
        return consumer.post(
                "/assignments",
                IntStream.range(0, partitions)
                        .mapToObj(partition -> "{'topic':'wide','partition':" + partition + "}")
                        .collect(Collectors.joining(",", "{'partitions':[", "]}")));
    }
}
