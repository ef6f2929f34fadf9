package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Two consumers of a group, one of them in a process, that reach the node through a relay. The relay cuts their connections,
 * and nobody notices; the process is killed, and the other one has everything long before a session of 45 s is over.
 */
@Tag("faults")
@Isolated("what a second more or less means is tested")
class ClosedConnectionTest {

    /** Told to clients instead of the address where the node listens. */
    private static final String RELAY = "127.66.0.1";

    private static final int PARTITIONS = 6;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Less than half a session; the grace is 3 s here. */
    private static final Duration SOON = Duration.ofSeconds(20);

    /** More than two graces take, at one each half second. */
    private static final int BEATS = 14;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    /** What one of the members has told. */
    private static final class Heard {
        private final Queue<String> changes = new ConcurrentLinkedQueue<>();
        private final AtomicLong owns = new AtomicLong();
        private final AtomicLong beats = new AtomicLong();

        void hear(String what, long number) {
            if (what.equals("beats")) {
                beats.set(number);
                return;
            }
            changes.add(what + " " + number);
            if (what.equals("owns")) owns.set(number);
        }
    }

    /** The two members of a group. The group and its topic have the name of their protocol. */
    private static final class Group implements AutoCloseable {
        private final String protocol;
        private final Heard living = new Heard();
        private final Heard mortal = new Heard();
        private final BeatingMember member;
        private final Thread thread;
        private final Process process;

        Group(String servers, String protocol) throws Exception {
            this.protocol = protocol;
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
                admin.createTopics(List.of(new NewTopic(protocol, PARTITIONS, (short) 1)))
                        .all()
                        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            }
            member = new BeatingMember(servers, protocol, protocol, living::hear);
            process = started(servers, protocol, mortal);
            thread = new Thread(member::run, "living");
            thread.start();
        }

        boolean isShared() {
            return living.owns.get() == PARTITIONS / 2 && mortal.owns.get() == PARTITIONS / 2;
        }

        String changes() {
            return protocol + ": " + living.changes + ", " + mortal.changes;
        }

        @Override
        public void close() throws InterruptedException {
            process.destroyForcibly();
            member.end();
            thread.join();
        }
    }

    /** A group of each protocol at the same time, since most of the test is waiting for heartbeats. */
    @Test
    void aKilledMemberIsGoneLongBeforeItsSessionAndOneThatIsCutOffAMomentStays() throws Exception {
        try (RunningNode node = RunningNode.start(
                        folder.resolve("node"),
                        "-Dakkord.advertised-host=" + RELAY,
                        "-Dbroker.group.initial.rebalance.delay.ms=0");
                Relay relay = relayTo(node);
                Group classic = new Group(RELAY + ":" + port(node), "classic");
                Group consumer = new Group(RELAY + ":" + port(node), "consumer")) {
            List<Group> groups = List.of(classic, consumer);
            Eventually.holds("half for each", PATIENCE, () -> classic.isShared() && consumer.isShared());
            beat(groups);
            List<String> before = groups.stream().map(Group::changes).toList();

            assertThat(relay.cut()).as("connections that were cut").isGreaterThan(3 * groups.size());
            beat(groups);
            assertThat(groups)
                    .map(Group::changes)
                    .as("nobody has noticed: " + node.logTail())
                    .isEqualTo(before);

            for (Group group : groups) group.process.destroyForcibly().waitFor();
            Eventually.holds("all for one", SOON, () -> groups.stream()
                    .allMatch(group -> group.living.owns.get() == PARTITIONS));
            for (Group group : groups)
                assertThat(node.logTail())
                        .containsPattern("group " + group.protocol
                                + " .*was not heard of for [3-9]\\d{3} ms after its connection was closed");
        }
    }

    /** Until each member has sent so many more heartbeats. */
    private static void beat(List<Group> groups) {
        Map<Heard, Long> enough = groups.stream()
                .flatMap(group -> Stream.of(group.living, group.mortal))
                .collect(Collectors.toMap(member -> member, member -> member.beats.get() + BEATS));
        enough.forEach((member, beats) -> Eventually.holds("heartbeats", PATIENCE, () -> member.beats.get() >= beats));
    }

    private static int port(RunningNode node) {
        return Integer.parseInt(node.kafkaServer().replaceFirst(".*:", ""));
    }

    private static Relay relayTo(RunningNode node) throws IOException {
        return new Relay(RELAY, port(node), new InetSocketAddress("127.0.0.1", port(node)));
    }

    private static Process started(String servers, String protocol, Heard heard) throws IOException {
        Process process = MemberProcess.start(BeatingMember.class, servers, protocol, protocol);
        Thread listener = new Thread(() -> listen(process, heard), "mortal");
        listener.setDaemon(true);
        listener.start();
        return process;
    }

    private static void listen(Process process, Heard heard) {
        try (BufferedReader lines = process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] words = line.split(" ");
                if (words.length == 2 && words[1].matches("\\d+")) heard.hear(words[0], Long.parseLong(words[1]));
                else System.out.println("mortal: " + line);
            }
        } catch (IOException killed) {
            assert !process.isAlive();
        }
    }
}
