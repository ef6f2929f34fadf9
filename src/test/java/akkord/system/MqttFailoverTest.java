package akkord.system;

import static akkord.system.mqtt.MqttSocket.client;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.mqtt.Bytes;
import akkord.system.mqtt.MqttSocket;
import akkord.system.mqtt.Packet;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Persistent sessions that move between three nodes with the default settings. The clients drop their connections at random, in the
 * middle of any flow, while one node after the other is killed.
 */
@Tag("faults")
class MqttFailoverTest {

    private static final int NODES = 3;
    private static final int MESSAGES_BETWEEN_FAULTS = 20;
    private static final Duration WITHIN = Duration.ofSeconds(180);

    private final int firstPort = Ports.freeInARow(NODES);
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private volatile boolean isPublishing = true;
    private volatile boolean isRunning = true;

    @Test
    void everyAcknowledgedMessageArrivesInOrderAndAtQos2ExactlyOnce(@TempDir Path folder) {
        try (RunningCluster cluster = RunningCluster.withPorts("--mqtt-port", folder, NODES, firstPort);
                MqttSocket doomed = connect(1, client("doomed").will("wills", "node 1 is dead", 0))) {
            List<Reader> readers = List.of(new Reader("exact", "data/#", 2), new Reader("lazy", "data/#", 1));
            List<Reader> workers =
                    List.of(new Reader("w1", "$share/all/data/#", 1), new Reader("w2", "$share/all/data/#", 1));
            subscribeAndLeave("mourner", "wills", 1);
            List<Writer> writers = List.of(new Writer("p1", 1), new Writer("p2", 2), new Writer("p3", 2));
            for (List<? extends Roamer> clients : List.of(readers, workers, writers)) clients.forEach(Thread::start);

            awaitProgress(writers);
            killWhenReplicated(cluster, 1);
            assertThat(doomed.read().type).isEqualTo(Packet.CLOSED);
            awaitProgress(writers);
            try (MqttSocket mourner = connect(3, client("mourner").persistent())) {
                assertThat(mourner.payloads(1)).containsExactly("node 1 is dead");
            }
            // The loss of a node is no fault of the others.
            assertThat(cluster.node(3).timesLogged("the connection to node 1 has ended"))
                    .isZero();
            cluster.node(1).restart();
            killWhenReplicated(cluster, 2);
            awaitProgress(writers);
            isPublishing = false;
            await("the publishers finish", () -> writers.stream().noneMatch(Thread::isAlive));

            List<String> all = writers.stream()
                    .flatMap(writer -> writer.acknowledged().stream())
                    .toList();
            for (Reader reader : readers)
                await(reader.getName() + " has everything", () -> reader.received.containsAll(all));
            await("the workers have everything", () -> all.stream()
                    .allMatch(payload -> workers.stream().anyMatch(worker -> worker.received.contains(payload))));
            for (Writer writer : writers) {
                for (Reader reader : readers)
                    assertThat(reader.from(writer).stream().distinct()).isEqualTo(writer.acknowledged());
                if (writer.qos == 2) assertThat(readers.get(0).from(writer)).isEqualTo(writer.acknowledged());
            }
            try (MqttSocket late = connect(1, client("late")).subscribe("data/#", 1)) {
                assertThat(late.payloads(all.size())).containsExactlyInAnyOrderElementsOf(all);
            }
        } finally {
            isRunning = false;
        }
    }

    @Test
    void aFrozenNodeWritesNothingAfterATakeoverAndRetainedMessagesOutliveAllNodes(@TempDir Path folder) {
        try (RunningCluster cluster = RunningCluster.withPorts("--mqtt-port", folder, NODES, firstPort);
                MqttSocket watcher = connect(2, client("watcher")).subscribe("door/#", 1);
                MqttSocket old = connect(3, client("door"))) {
            String large = "x".repeat(Integer.parseInt(old.connAck().property(0x27)) - 100);
            old.publish("large", large, 1, true)
                    .publish("door/gone", "set", 1, true)
                    .publish("door/gone", "", 1, true);
            assertThat(watcher.payloads(2)).containsExactly("set", "");

            awaitReplicated(cluster, 3);
            RunningCluster.signal(cluster.node(3), "STOP");
            old.publish("door/event", "opening", 0, false).publish("door/state", "open", 0, true);
            try (MqttSocket moved = connect(1, client("door"))) {
                moved.publish("door/state", "closed", 1, true);
                RunningCluster.signal(cluster.node(3), "CONT");
                assertThat(old.response().type).isIn(Packet.DISCONNECT, Packet.CLOSED);
                // Until then the other nodes would end the sessions of its new clients.
                await("node 3 is up again", () -> cluster.others().stream()
                        .allMatch(node -> RunningCluster.upAt(node) == NODES));
                try (MqttSocket woken = connect(3, client("woken"))) {
                    woken.publish("door/end", "end", 1, true);
                }
                assertThat(watcher.payloads(2)).containsExactly("closed", "end");
            }

            for (int node = 1; node <= NODES; node++) cluster.node(node).kill9();
            for (int node = 1; node <= NODES; node++) cluster.node(node).begin();
            for (int node = 1; node <= NODES; node++) cluster.node(node).awaitReady();
            for (int node = 1; node <= NODES; node++)
                try (MqttSocket late = connect(node, client("late" + node)).subscribe("#", 1)) {
                    // The message of a partition that has no leader yet comes later than the others.
                    assertThat(late.payloads(3))
                            .map(payload -> payload.equals(large) ? "large" : payload)
                            .containsExactlyInAnyOrder("end", "closed", "large");
                }
        }
    }

    private void killWhenReplicated(RunningCluster cluster, int node) {
        awaitReplicated(cluster, node);
        cluster.node(node).kill9();
    }

    /** A partition whose only in-sync replica is lost would be unavailable until that node returns. */
    private void awaitReplicated(RunningCluster cluster, int node) {
        await(
                "node " + node + " may go",
                () -> cluster.node(3).run("cluster", "can-stop", "" + node).exitCode() == 0);
    }

    private void awaitProgress(List<Writer> writers) {
        for (Writer writer : writers) {
            int goal = writer.done + MESSAGES_BETWEEN_FAULTS;
            await(writer.getName() + " makes progress", () -> writer.done >= goal);
        }
    }

    private void await(String what, Callable<Boolean> condition) {
        Eventually.holds(what, WITHIN, () -> {
            assertThat(failures).isEmpty();
            return condition.call();
        });
    }

    /** A node refuses connections while the cluster cannot create a topic or store a session. */
    private MqttSocket connect(int node, MqttSocket.Options options) {
        AtomicReference<MqttSocket> socket = new AtomicReference<>();
        await("node " + node + " accepts a client", () -> {
            socket.set(MqttSocket.open(firstPort + node - 1));
            Packet ack = socket.get().tryConnect(options);
            return ack.type == Packet.CONNACK && ack.code() == 0;
        });
        return Objects.requireNonNull(socket.get());
    }

    private void subscribeAndLeave(String clientId, String filter, int qos) {
        connect(2, client(clientId).persistent()).subscribe(filter, qos).disconnect();
    }

    /** Connects to one node after the other, and keeps its own side of the session. */
    private abstract class Roamer extends Thread {
        private boolean hasSession;

        Roamer(String clientId) {
            super(clientId);
            setDaemon(true);
            setUncaughtExceptionHandler((thread, failure) -> failures.add(failure));
        }

        abstract boolean hasWork();

        /** Returns when the connection has ended, or is to be dropped. */
        abstract void use(MqttSocket socket);

        @Override
        public void run() {
            for (int attempt = getName().hashCode(); isRunning && hasWork(); attempt++) {
                int node = Math.floorMod(attempt, NODES);
                try (MqttSocket socket = MqttSocket.open(firstPort + node)) {
                    Packet ack = socket.tryConnect(client(getName()).persistent());
                    if (ack.type != Packet.CONNACK || ack.code() != 0) {
                        Pause.of(Duration.ofMillis(50));
                        continue;
                    }
                    assertThat(ack.isSessionPresent || !hasSession)
                            .as("%s keeps its session", getName())
                            .isTrue();
                    hasSession = true;
                    use(socket);
                } catch (UncheckedIOException nodeIsAway) {
                    Pause.of(Duration.ofMillis(50));
                }
            }
        }

        boolean crashes() {
            return ThreadLocalRandom.current().nextInt(30) == 0;
        }
    }

    /** Publishes numbered, retained messages one at a time, always under the packet id 1. */
    private final class Writer extends Roamer {
        final int qos;
        volatile int done;
        private boolean isSent;
        private boolean isReleasing;

        Writer(String clientId, int qos) {
            super(clientId);
            this.qos = qos;
        }

        List<String> acknowledged() {
            return IntStream.range(0, done).mapToObj(this::payload).toList();
        }

        @Override
        boolean hasWork() {
            return isPublishing || isSent;
        }

        @Override
        void use(MqttSocket socket) {
            while (hasWork()) {
                int flags = (isSent ? 8 : 0) | qos << 1 | 1;
                isSent = true;
                if (isReleasing) socket.acknowledge(Packet.PUBREL, 1);
                else socket.write(socket.publishPacket("data/" + payload(done), payload(done), flags, 1, Bytes.of()));
                Packet response = crashes() ? null : socket.read();
                if (response == null || response.type == Packet.CLOSED || response.type == Packet.DISCONNECT) return;
                isReleasing = response.type == Packet.PUBREC;
                if (isReleasing) continue;
                isSent = false;
                int next = done + 1;
                done = next;
                Pause.of(Duration.ofMillis(40));
            }
        }

        private String payload(int number) {
            return getName() + "/" + number;
        }
    }

    private final class Reader extends Roamer {
        final List<String> received = new CopyOnWriteArrayList<>();
        private final Set<Integer> awaitingPubRel = new HashSet<>();

        Reader(String clientId, String filter, int qos) {
            super(clientId);
            subscribeAndLeave(clientId, filter, qos);
        }

        List<String> from(Writer writer) {
            List<String> own = new ArrayList<>(received);
            own.removeIf(payload -> !payload.startsWith(writer.getName() + "/"));
            return own;
        }

        @Override
        boolean hasWork() {
            return true;
        }

        @Override
        void use(MqttSocket socket) {
            for (Packet next = socket.read();
                    next.type == Packet.PUBLISH || next.type == Packet.PUBREL;
                    next = socket.read()) {
                if (next.type == Packet.PUBREL) awaitingPubRel.remove(next.id);
                else if (next.qos() == 1 || awaitingPubRel.add(next.id)) received.add(next.payload);
                if (crashes()) return;
                socket.acknowledge(
                        next.type == Packet.PUBREL ? Packet.PUBCOMP : next.qos() == 1 ? Packet.PUBACK : Packet.PUBREC,
                        next.id);
            }
        }
    }
}
