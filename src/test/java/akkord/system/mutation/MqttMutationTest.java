package akkord.system.mutation;

import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.PacketLimits;
import akkord.protocol.door.mqtt.packet.PacketReader;
import akkord.protocol.door.mqtt.packet.ProtocolViolation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class MqttMutationTest {

    @Test
    void packetsOfBothVersions() throws Exception {
        List<byte[]> connections = Mutator.hex(
                "10 19 0004 4d515454 04 ee 0000 0001 61 000161 000178 000175 000170"
                        + "32 06 0001 61 0001 78  82 08 0003 0003 2b2f23 02  a2 05 0004 0001 23  62 02 0001  c0 00  e0 00",
                "10 25 0004 4d515454 05 0c 0000 0b 1100000009 210002 220002 0001 61 05 1800000001 000161 000178"
                        + "32 23 0001 62 0002 1c 230001 0200000009 0101 26000161 0000 08000172 09000163 03000174 78"
                        + "50 03 0002 80  82 09 0003 02 0b05 0001 23 0e  82 10 0003 00 000a 2473686172652f672f23 01"
                        + "a2 06 0004 00 0001 23  e0 07 04 05 1100000001");
        Mutator.check(connections, ProtocolViolation.class, input -> {
            PacketReader reader = new PacketReader(new PacketLimits(1 << 20, 64 << 10, 128, 100, 1_000));
            ByteBuf in = Unpooled.wrappedBuffer(input);
            for (ClientPacket packet = reader.read(in, 0); packet != null; packet = reader.read(in, 0))
                if (packet instanceof ClientPacket.Publish publish) MessageRecords.record(publish.message());
        });
    }
}
