package akkord.protocol.door.mqtt.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.PacketReader;
import akkord.protocol.door.mqtt.packet.PacketWriter;
import akkord.protocol.door.mqtt.packet.ProtocolViolation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Sends damaged packets in any order through the real reader, sessions and writer. Only a {@link ProtocolViolation} may be thrown, and
 * every connection must end. {@code -Dakkord.mqtt.fuzz.seed=N} repeats a run.
 */
class PacketFuzzTest {

    private static final List<byte[]> CONNECTS = packets(
            "10 0d 0004 4d515454 04 00 0000 0001 61",
            "10 13 0004 4d515454 04 2e 0000 0001 61 000161 000178",
            "10 25 0004 4d515454 05 0c 0000 0b 1100000009 210002 220002 0001 61 05 1800000001 000161 000178");

    /** Valid packets of version 5 and, for some, of version 3. */
    private static final List<byte[]> OTHERS = packets(
            "30 05 0001 61 00 78",
            "33 07 0001 61 0001 00 78",
            "34 07 0001 61 0001 00 78",
            "3d 07 0001 61 0002 00 78",
            "32 17 0001 62 0002 10 230001 0200000009 0101 26000161 0000 78",
            "32 09 0000 0002 03 230001 78",
            "40 02 0001",
            "50 02 0001",
            "50 03 0002 80",
            "62 02 0001",
            "70 02 0001",
            "82 09 0003 02 0b05 0001 23 0e",
            "82 06 0003 0001 23 02",
            "82 10 0003 00 000a 2473686172652f672f23 01",
            "a2 06 0004 00 0001 23",
            "c0 00",
            "e0 07 04 05 1100000001");

    private int packets;
    private int violations;

    @Test
    void noInputBreaksASessionOrLeavesItBehind() {
        Long only = Long.getLong("akkord.mqtt.fuzz.seed");
        long first = only != null ? only : ThreadLocalRandom.current().nextLong(1L << 40);
        long seeds = only != null ? 1 : Long.getLong("akkord.mqtt.seeds", 300);
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                fuzz(new Cluster(seed, Fault.NONE, false));
            } catch (AssertionError | RuntimeException broken) {
                throw new AssertionError("-Dakkord.mqtt.fuzz.seed=" + seed + ": " + broken, broken);
            }
        }
        // A history has 20 connections. Nearly all end in a violation, and most have read some packets before.
        if (only == null) assertThat(List.of(packets, violations)).allMatch(count -> count > 10 * seeds);
    }

    private void fuzz(Cluster cluster) {
        World world = cluster.nodes.get(0).world;
        for (int connections = 0; connections < 20; connections++) converse(world, world.anyOf(cluster.nodes));
        cluster.hasFailingWrites = false;
        for (int round = 0; round < 3; round++) {
            world.settle();
            world.pass(2500);
        }
        for (Node node : cluster.nodes) {
            assertThat(node.connections).isEmpty();
            assertThat(node.dispatcher.inboxes()).isZero();
        }
    }

    private void converse(World world, Node node) {
        PacketReader reader = new PacketReader(Connection.SETTINGS.packets());
        ByteBuf input = Unpooled.buffer().writeBytes(damaged(world, world.anyOf(CONNECTS)));
        Connection connection = null;
        try {
            for (int count = 0; count < 40; count++) {
                ClientPacket packet = reader.read(input, world.nowMillis);
                input.writeBytes(damaged(world, world.anyOf(OTHERS)));
                if (packet != null) packets++;
                if (packet instanceof ClientPacket.Connect connect) {
                    PacketWriter writer = new PacketWriter(connect.version(), connect.limits());
                    connection = new Connection(
                            node, connect, sent -> writer.write(sent, world.nowMillis, Unpooled.buffer()), () -> {});
                } else if (packet != null && connection != null) connection.fromClient(packet);
                for (int steps = world.random.nextInt(30); steps > 0; steps--) world.step();
            }
        } catch (ProtocolViolation expected) {
            violations++;
        }
        if (connection != null) connection.closeFromClient();
    }

    private static byte[] damaged(World world, byte[] packet) {
        byte[] copy = packet.clone();
        if (world.oneIn(10)) copy[world.random.nextInt(copy.length)] ^= (byte) (1 << world.random.nextInt(8));
        if (world.oneIn(30)) copy[world.random.nextInt(copy.length)] = (byte) world.random.nextInt(256);
        return copy;
    }

    private static List<byte[]> packets(String... hex) {
        return Stream.of(hex)
                .map(each -> HexFormat.of().parseHex(each.replace(" ", "")))
                .toList();
    }
}
