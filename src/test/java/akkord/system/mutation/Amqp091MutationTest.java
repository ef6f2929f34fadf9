package akkord.system.mutation;

import akkord.protocol.door.amqp.v091.frame.AmqpException;
import akkord.protocol.door.amqp.v091.frame.CommandDecoder;
import akkord.protocol.door.amqp.v091.frame.ExactProperties;
import akkord.protocol.door.amqp.v091.frame.FrameLimits;
import akkord.protocol.door.amqp.v091.frame.Properties;
import com.google.protobuf.ByteString;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.Frame;
import com.rabbitmq.client.impl.Method;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class Amqp091MutationTest {

    private static final Map<String, Object> TABLE = new TreeMap<>(Map.of(
            "text",
            "a",
            "numbers",
            List.of((byte) 1, (short) 2, 3, 4L, 5f, 6d, new BigDecimal("7.5")),
            "time",
            new Date(1_000),
            "bytes",
            new byte[2],
            "nested",
            Map.of("in", List.of(Map.of("flag", true))),
            "BCC",
            List.of("key")));
    private static final AMQP.BasicProperties PROPERTIES = new AMQP.BasicProperties(
            "text/plain", "gzip", TABLE, 2, 5, "c", "reply", "100", "id", new Date(1_000), "type", "user", "app", null);

    @Test
    void methodsAndContent() throws Exception {
        List<byte[]> commands = List.of(
                bytes(frame(
                        0,
                        new AMQP.Connection.StartOk.Builder()
                                .clientProperties(TABLE)
                                .response("\0u\0p")
                                .build())),
                bytes(
                        frame(
                                1,
                                new AMQP.Queue.Declare.Builder()
                                        .queue("q")
                                        .arguments(TABLE)
                                        .build()),
                        frame(
                                1,
                                new AMQP.Exchange.Declare.Builder()
                                        .exchange("e")
                                        .build()),
                        frame(1, new AMQP.Queue.Bind.Builder().exchange("e").build()),
                        frame(1, new AMQP.Basic.Consume.Builder().queue("q").build()),
                        frame(1, new AMQP.Basic.Nack.Builder().deliveryTag(1).build())),
                bytes(
                        frame(
                                1,
                                new AMQP.Basic.Publish.Builder().routingKey("q").build()),
                        PROPERTIES.toFrame(1, 4),
                        bodyPart(),
                        bodyPart()));
        Mutator.check(commands, AmqpException.class, input -> {
            CommandDecoder decoder = new CommandDecoder(new FrameLimits(8 << 10, 16 << 20, 48 << 20, 32));
            decoder.tune(128 << 10, 2047);
            decoder.acceptContent();
            ByteBuf in = Unpooled.wrappedBuffer(input);
            while (decoder.next(in) != null) continue;
        });
    }

    /** A client of another protocol can write the header that holds them. */
    @Test
    void storedProperties() throws Exception {
        ByteString header = ByteString.copyFrom(PROPERTIES.toFrame(1, 0).getPayload());
        int classWeightAndSize = 12;
        Mutator.check(
                List.of(header.substring(classWeightAndSize).toByteArray()),
                AmqpException.class,
                input -> ExactProperties.restore(Properties.NONE, ByteString.copyFrom(input), stored -> stored));
    }

    private static Frame frame(int channel, Object method) throws IOException {
        return ((Method) method).toFrame(channel);
    }

    private static byte[] bytes(Frame... frames) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        DataOutputStream data = new DataOutputStream(out);
        for (Frame frame : frames) frame.writeTo(data);
        return out.toByteArray();
    }

    private static Frame bodyPart() throws IOException {
        Frame frame = new Frame(AMQP.FRAME_BODY, 1);
        frame.getOutputStream().write(new byte[2]);
        return frame;
    }
}
