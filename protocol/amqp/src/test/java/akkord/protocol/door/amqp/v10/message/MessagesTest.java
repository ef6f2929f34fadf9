package akkord.protocol.door.amqp.v10.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.queue.field.MessageFields;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;
import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Date;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Decimal64;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedByte;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.UnsignedShort;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Footer;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MessagesTest {

    private static final OutgoingMessage ORDER = stored(encode(
            new Properties().setCorrelationId("c-1"),
            new ApplicationProperties(Map.of(
                    "size",
                    (short) 3,
                    "price",
                    2.5f,
                    "name",
                    "a_b's 100%",
                    "urgent",
                    true,
                    "long",
                    "a".repeat(20_000)))));

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "size BETWEEN 1 AND 3 AND price * 2 = 5 AND urgent; true",
                "JMSCorrelationID IN ('c-1', 'c-2') AND JMSDeliveryMode = 'NON_PERSISTENT'; true",
                "name LIKE '_!_b''s %!%' ESCAPE '!'; true",
                "name LIKE 'a.b%'; false",
                "name NOT LIKE 'b%' AND NOT name LIKE 'c%'; true",
                "missing NOT LIKE 'a'; false",
                "missing IS NULL; true",
                "NOT (missing = 1); false",
                "size = '3'; false",
                "name > 1 OR size / 0 = 1; false",
                "long LIKE '%a%a%a%a%a%a%a%a%b'; false"
            })
    void aSelectorFollowsTheRulesOfJms(String selector, boolean matches) {
        assertThat(new Selector(selector).matches(ORDER)).isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a =", "a = 1 b", "'a", "XPATH '/a'", "1 + a LIKE", "(a) LIKE 'b'", "a LIKE 'b' ESCAPE 'cd'"})
    void aWrongSelectorIsRefusedWithItsText(String selector) {
        assertThatThrownBy(() -> new Selector(selector))
                .isInstanceOf(AmqpException.class)
                .hasMessageContaining(selector);
    }

    @Test
    void aSelectorCannotNestWithoutBounds() {
        assertThatThrownBy(() -> new Selector("(".repeat(2_000) + "a" + ")".repeat(2_000)))
                .hasMessageContaining("256");
    }

    @Test
    void aStoredMessageIsSentAsItCame() {
        List<Object> values = Arrays.asList(
                null,
                true,
                (byte) 1,
                (short) 2,
                3,
                4L,
                1.5f,
                2.5,
                'c',
                new Date(17),
                new UUID(1, 2),
                "text",
                Symbol.valueOf("symbol"),
                new Binary(new byte[] {0, -1}),
                UnsignedByte.valueOf((byte) -1),
                UnsignedShort.valueOf((short) -1),
                UnsignedInteger.valueOf(-1),
                UnsignedLong.valueOf(-1),
                Decimals.write(new BigDecimal("-12.34")));
        Map<String, Object> properties = new LinkedHashMap<>();
        values.forEach(value -> properties.put("p" + properties.size(), value));
        ByteString message = encode(
                new Header()
                        .setDurable(true)
                        .setPriority((byte) 9)
                        .setTimeToLive(5)
                        .setFirstAcquirer(true)
                        .setDeliveryCount(0),
                new MessageAnnotations(
                        Map.of(Symbol.valueOf("x-nested"), Map.of("list", values.subList(1, values.size())))),
                new Properties()
                        .setMessageId(UnsignedLong.valueOf(7))
                        .setCorrelationId(new Binary(new byte[] {-1}))
                        .setUserId(new byte[] {'u'})
                        .setCreationTime(1L << 40)
                        .setGroupSequence(3),
                new ApplicationProperties(properties),
                new AmqpSequence<>(List.of(1)),
                new AmqpSequence<>(List.of(2)),
                new Footer(Map.of(Symbol.valueOf("hash"), 1)));

        assertThat(hex(stored(message).encode())).isEqualTo(hex(message));
    }

    @Test
    void sectionsThatHeadersCannotHoldAreSentAsTheyCame() {
        for (Object section : List.of(
                new ApplicationProperties(Map.of()),
                new ApplicationProperties(Map.of("price", new Decimal64(0x31c0000000000001L))),
                new MessageAnnotations(Map.of(Symbol.valueOf("x-a"), Map.of(1, new int[] {1, 2}))))) {
            ByteString message =
                    encode(new Header().setFirstAcquirer(true).setDeliveryCount(0), section, new AmqpValue<>(1));
            assertThat(hex(stored(message).encode())).isEqualTo(hex(message));
        }
    }

    @Test
    void aListWithANullCanBeSent() {
        Map<String, Object> headers = Map.of("list", Arrays.asList(1, null));
        QueueMessage message =
                new QueueMessage(null, ByteString.EMPTY, new MessageFields(Map.of(), headers, Map.of()).toRecord());

        ByteString sent = new OutgoingMessage(new QueueDelivery(0, 0, false, 0, message)).encode();

        assertThat(MessageFields.of(new IncomingMessage(sent, 1_000).stored("").headers())
                        .headers())
                .isEqualTo(headers);
    }

    @ParameterizedTest
    @CsvSource({"3280000f, 15", "b1800019, -0.25", "6cb8967f, 9999999", "31c0000000000001, 1", "7c000000, NaN"})
    void decimalsAreRead(String bits, String value) {
        assertThat(Decimals.read(HexFormat.of().parseHex(bits))).hasToString(value);
    }

    /** The door converts on its event loop, where any other exception would close the connection as a fault of the node. */
    @Test
    void aDamagedMessageIsRefusedOrCanBeSent() {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("damaging AMQP 1.0 messages with -Dseed=" + seed);
        Random random = new Random(seed);
        ByteString message = encode(
                new Header().setPriority((byte) 1).setTimeToLive(5),
                new MessageAnnotations(Map.of(Symbol.valueOf("x-a"), List.of(1, Map.of("k", new int[] {1, 2}), "s"))),
                new Properties().setMessageId("id").setContentType("t").setCreationTime(1L << 40),
                new ApplicationProperties(new TreeMap<>(Map.of("c", 'c', "d", new Decimal64(17L), "t", new Date(1)))),
                new AmqpValue<>("text"));
        for (int round = 0; round < 10_000; round++) {
            byte[] bytes = message.toByteArray();
            for (int changes = 1 + random.nextInt(2); changes > 0; changes--)
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            OutgoingMessage accepted;
            try {
                accepted = stored(ByteString.copyFrom(bytes));
            } catch (AmqpException refused) {
                continue;
            }
            assertThat(accepted.encode()).as("round %d", round).isNotEmpty();
        }
    }

    private static OutgoingMessage stored(ByteString encoded) {
        return new OutgoingMessage(
                new QueueDelivery(0, 0, false, 0, new IncomingMessage(encoded, 64 << 10).stored("key")));
    }

    private static ByteString encode(Object... sections) {
        return ByteString.copyFrom(
                Arrays.stream(sections).map(Codec.AMQP::encode).toList());
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }
}
