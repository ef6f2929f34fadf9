package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.stomp.StompClient;
import akkord.system.stomp.StompClient.Received;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Durable queues and a topic on three nodes, under the load of STOMP and AMQP clients: node 1 is killed, node 2 is frozen, and node 1 is
 * stopped. A consumer on node 3 holds a message of several queues all the while.
 */
@Tag("faults")
class StompFailoverTest {

    private static final int NODES = 3;
    private static final int HELD_QUEUES = 4;
    private static final Duration WITHIN = Duration.ofSeconds(180);

    private final int firstPort = Ports.freeInARow(2 * NODES);

    @Test
    void confirmedMessagesAreDeliveredToOneConsumerAtATimeAndNeverAfterTheirAck(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        try (RunningCluster cluster = RunningCluster.withStomp(
                        folder,
                        NODES,
                        firstPort,
                        "-Dbroker.default.replication.factor=3",
                        "-Dbroker.min.insync.replicas=2",
                        "-Dakkord.queue.lease=10s");
                StompClient holder = connect(3);
                StompClient rival = connect(3);
                StompClient follower = connect(3).subscribe(QueueLoad.TOPIC);
                StompClient frozen = connect(2);
                AmqpLoad amqp = new AmqpLoad(firstPort + NODES, NODES);
                JmsLoad jms = new JmsLoad(firstPort + NODES, NODES);
                QueueLoad load = new QueueLoad(firstPort, NODES)) {
            Received[] held = new Received[HELD_QUEUES];
            for (int queue = 0; queue < HELD_QUEUES; queue++) held[queue] = hold(holder, rival, "held-" + queue);
            hold(frozen, rival, "of-the-frozen-node");
            load.start();
            amqp.start();
            jms.start();
            load.awaitProgress();
            amqp.awaitProgress();
            jms.awaitProgress();

            cluster.node(1).kill9();
            load.awaitProgress();
            amqp.awaitProgress();
            jms.awaitProgress();
            cluster.node(1).restart();

            awaitSpare(cluster, 2);
            RunningCluster.signal(cluster.node(2), "STOP");
            Received takenOver = rival.message();
            assertThat(takenOver.body()).isEqualTo("of-the-frozen-node");
            assertThat(takenOver.header("redelivered")).isEqualTo("true");
            load.awaitProgress();
            amqp.awaitProgress();
            jms.awaitProgress();
            load.excuseConnectionsTo(2);
            RunningCluster.signal(cluster.node(2), "CONT");

            awaitSpare(cluster, 1);
            try (StompClient idle = connect(1)) {
                cluster.node(1).stop();
                assertThat(idle.read().body()).contains("the node is stopping");
            }
            load.awaitProgress();
            amqp.awaitProgress();
            jms.awaitProgress();

            for (Received message : held) holder.ack(message);
            rival.send("/queue/of-the-frozen-node", "the end");
            assertThat(rival.message().body()).as("the rival's next message").isEqualTo("the end");
            load.endAndCheck(follower);
            amqp.endAndCheck();
            jms.endAndCheck();
            System.out.println(load + "; " + amqp + "; " + jms);
        }
    }

    /** The holder gets the queue's one message, and the rival waits for it. */
    private static Received hold(StompClient holder, StompClient rival, String queue) {
        holder.send("/queue/" + queue, queue).subscribe("/queue/" + queue, "id:" + queue, "ack:client-individual");
        Received message = holder.message();
        rival.subscribe("/queue/" + queue, "id:" + queue);
        return message;
    }

    private static void awaitSpare(RunningCluster cluster, int nodeId) {
        Eventually.holds(
                "the cluster can spare node " + nodeId,
                WITHIN,
                () -> RunningCluster.upAt(cluster.node(3)) == NODES
                        && cluster.node(3)
                                        .run("cluster", "can-stop", "" + nodeId)
                                        .exitCode()
                                == 0);
    }

    private StompClient connect(int nodeId) {
        return StompClient.open(firstPort + nodeId - 1).connect();
    }
}
