package akkord.system.mutation;

import akkord.protocol.door.amqp.v10.address.Address;
import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Frame;
import akkord.protocol.door.amqp.v10.codec.FrameReader;
import akkord.protocol.door.amqp.v10.message.IncomingMessage;
import akkord.protocol.door.amqp.v10.message.OutgoingMessage;
import akkord.protocol.door.amqp.v10.message.Selector;
import akkord.protocol.services.queue.QueueDelivery;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class Amqp10MutationTest {

    private static final ByteString ORDER = encode(
            new Header().setDurable(true).setPriority((byte) 5).setTimeToLive(1_000),
            new MessageAnnotations(
                    Map.of(Symbol.valueOf("x-opt-list"), List.of(1L, 'c', new int[] {1, 2}, Map.of("a", 2.5)))),
            new Properties()
                    .setMessageId(new UUID(1, 2))
                    .setCorrelationId("c")
                    .setReplyTo("/queues/r")
                    .setCreationTime(5),
            new ApplicationProperties(Map.of("size", 3)),
            new Data(new byte[3]));

    @Test
    void frames() throws Exception {
        List<byte[]> frames = Stream.of(
                        new Open().setContainerId("c").setDesiredCapabilities(Symbol.valueOf("a"), Symbol.valueOf("b")),
                        new Attach()
                                .setName("n")
                                .setHandle(0)
                                .setRole(Role.RECEIVER)
                                .setSource(new Source()
                                        .setAddress("q")
                                        .setFilter(Map.of(Symbol.valueOf("f"), List.of("x")))),
                        new Transfer().setHandle(0).setDeliveryId(1).setDeliveryTag(new byte[2]))
                .map(body -> Frame.of(Frame.AMQP, 0, encode(body)).bytes().toByteArray())
                .toList();
        Mutator.check(frames, AmqpException.class, input -> {
            FrameReader reader = new FrameReader(64 << 10);
            reader.append(ByteString.copyFrom(input));
            Frame frame = reader.nextFrame(Frame.AMQP);
            if (frame == null || frame.isEmpty()) return;
            frame.isOfDelivery();
            Codec.AMQP.decode(frame.body());
        });
    }

    @Test
    void messagesThatAreStoredCanBeDelivered() throws Exception {
        List<byte[]> messages = Stream.of(
                        ORDER, encode(new AmqpValue<>("text")), encode(new AmqpValue<>(List.of(Map.of("a", 1)))))
                .map(ByteString::toByteArray)
                .toList();
        Mutator.check(messages, AmqpException.class, input -> stored(ByteString.copyFrom(input))
                .encode());
    }

    @Test
    void selectors() throws Exception {
        OutgoingMessage order = stored(ORDER);
        Mutator.checkText(
                List.of(
                        "size BETWEEN 1 AND 3 AND NOT (-size * 2.5 = 5 OR b IS NULL)",
                        "JMSCorrelationID IN ('c', 'd') OR name NOT LIKE '_!%''s%' ESCAPE '!'"),
                AmqpException.class,
                text -> new Selector(text).matches(order));
    }

    @Test
    void addresses() throws Exception {
        Mutator.checkText(
                List.of("/queues/a%2Fb", "/exchanges/e/k%C3%A4", "/topic/a.b", "orders"),
                AmqpException.class,
                text -> Address.parse(text, false));
    }

    private static OutgoingMessage stored(ByteString encoded) {
        return new OutgoingMessage(
                new QueueDelivery(0, 0, false, 0, new IncomingMessage(encoded, 64 << 10).stored("key")));
    }

    private static ByteString encode(Object... values) {
        return ByteString.copyFrom(Stream.of(values).map(Codec.AMQP::encode).toList());
    }
}
