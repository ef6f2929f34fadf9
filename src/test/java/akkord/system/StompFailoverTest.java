package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.stomp.StompClient;
import akkord.system.stomp.StompClient.Received;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** STOMP clients that reconnect to the next node, while one of three nodes is killed and another is stopped. */
@Tag("faults")
class StompFailoverTest {

    private static final int NODES = 3;
    private static final int MESSAGES_BETWEEN_FAULTS = 50;
    private static final Duration WITHIN = Duration.ofSeconds(180);

    private final int firstPort = Ports.freeInARow(NODES);
    private final AtomicInteger sent = new AtomicInteger();
    private final Set<String> inQueue = ConcurrentHashMap.newKeySet();
    private final Set<String> inTopic = ConcurrentHashMap.newKeySet();
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<String> deliveredAfterAck = new CopyOnWriteArrayList<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private volatile boolean isSending = true;
    private volatile boolean isConsuming = true;

    @Test
    void everyMessageWithAReceiptIsDeliveredAndNoneAfterItsAckWasConfirmed(@TempDir Path folder) throws Exception {
        try (RunningCluster cluster = RunningCluster.withStomp(
                        folder,
                        NODES,
                        firstPort,
                        "-Dbroker.default.replication.factor=3",
                        "-Dbroker.min.insync.replicas=2");
                StompClient follower = StompClient.open(firstPort + 2).connect().subscribe("/topic/events");
                StompClient idle = StompClient.open(firstPort + 1).connect()) {
            List<Thread> senders = new ArrayList<>();
            for (int node = 0; node < NODES; node++) {
                senders.add(reconnecting(node, this::send, () -> isSending));
                reconnecting(node, this::consume, () -> isConsuming);
            }
            awaitProgress();
            cluster.node(1).kill9();
            awaitProgress();
            cluster.node(1).restart();
            Eventually.holds(
                    "node 2 can stop",
                    WITHIN,
                    () -> cluster.node(3).run("cluster", "can-stop", "2").exitCode() == 0);
            cluster.node(2).stop();
            awaitProgress();
            isSending = false;
            for (Thread sender : senders) sender.join();

            assertThat(idle.read().body()).contains("the node is stopping");
            Eventually.holds("the queue's messages are delivered", WITHIN, () -> delivered.containsAll(inQueue));
            assertThat(deliveredAfterAck).as("%s", errors).isEmpty();
            List<String> followed = new ArrayList<>();
            while (!inTopic.isEmpty()) {
                followed.add(follower.message().body());
                inTopic.remove(followed.get(followed.size() - 1));
            }
            assertThat(followed).doesNotHaveDuplicates();
        } finally {
            isSending = false;
            isConsuming = false;
        }
    }

    private void awaitProgress() {
        int goal = acknowledged.size() + MESSAGES_BETWEEN_FAULTS;
        RunningCluster.await("more messages are acknowledged", () -> acknowledged.size() >= goal);
    }

    /** A body is never sent twice, so a repeated one is the node's doing. */
    private void send(StompClient client) {
        while (isSending) {
            String body = Integer.toString(sent.incrementAndGet());
            if (!isReceipt(client.request("SEND", body, "destination:/queue/jobs"))) return;
            inQueue.add(body);
            if (!isReceipt(client.request("SEND", body, "destination:/topic/events"))) return;
            inTopic.add(body);
            Pause.of(Duration.ofMillis(20));
        }
    }

    private void consume(StompClient client) {
        Received subscribed = client.request(
                "SUBSCRIBE", "", "id:s", "destination:/queue/jobs", "ack:client-individual", "prefetch-count:5");
        if (!isReceipt(subscribed)) return;
        for (Received next = client.next(); next.command().equals("MESSAGE"); next = client.next()) {
            if (acknowledged.contains(next.body())) deliveredAfterAck.add(next.body());
            delivered.add(next.body());
            if (!isReceipt(client.request("ACK", "", "id:" + next.header("ack")))) return;
            acknowledged.add(next.body());
        }
    }

    private boolean isReceipt(Received response) {
        if (!response.command().equals("RECEIPT")) errors.add(response.body());
        return response.command().equals("RECEIPT");
    }

    private Thread reconnecting(int firstNode, Consumer<StompClient> work, BooleanSupplier goesOn) {
        Thread thread = new Thread(() -> {
            for (int attempt = firstNode; goesOn.getAsBoolean(); attempt++) {
                try (StompClient client = StompClient.open(firstPort + attempt % NODES)) {
                    if (client.tryConnect().command().equals("CONNECTED")) work.accept(client);
                } catch (UncheckedIOException nodeIsAway) {
                    errors.add(nodeIsAway.getMessage());
                }
                Pause.of(Duration.ofMillis(100));
            }
        });
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
