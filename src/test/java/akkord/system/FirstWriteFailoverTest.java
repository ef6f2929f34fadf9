package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.stomp.StompClient;
import akkord.system.stomp.StompClient.Received;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's first write needs a producer id from the controller, without which it could not follow a new leader. */
@Tag("faults")
class FirstWriteFailoverTest {

    /** Enough for each node to lead one. */
    private static final List<String> QUEUES =
            IntStream.range(0, 6).mapToObj(number -> "/queue/q" + number).toList();

    private final int firstPort = Ports.freeInARow(6);

    @Test
    void firstMessagesAreConfirmedThoughTheControllersNodeFreezes(@TempDir Path folder) {
        try (RunningCluster cluster =
                RunningCluster.withStomp(folder, 3, firstPort, "-Dbroker.default.replication.factor=3")) {
            RunningNode controller = cluster.controllerAt(cluster.node(1));
            try (StompClient declaring = connect(controller);
                    StompClient sender = connect(cluster.others(controller).get(0))) {
                for (String queue : QUEUES) declaring.send(queue, "creates the queue");
                RunningCluster.await(
                        "the queues are replicated",
                        () -> controller
                                        .run("cluster", "can-stop", "" + controller.nodeId())
                                        .exitCode()
                                == 0,
                        controller);

                RunningCluster.signal(controller, "STOP");
                try {
                    for (String queue : QUEUES)
                        sender.write(StompClient.frame("SEND", "first", "destination:" + queue, "receipt:" + queue));
                    for (String queue : QUEUES) {
                        Received answer = sender.read();
                        assertThat(answer.command())
                                .as("%s: %s", queue, answer.body())
                                .isEqualTo("RECEIPT");
                    }
                } finally {
                    controller.kill9();
                }
            }
        }
    }

    private StompClient connect(RunningNode node) {
        return StompClient.open(firstPort + node.nodeId() - 1).connect();
    }
}
