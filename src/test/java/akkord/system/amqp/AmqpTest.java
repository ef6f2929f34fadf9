package akkord.system.amqp;

import static akkord.system.amqp.Rabbit.WITHIN;
import static akkord.system.amqp.Rabbit.consume;
import static akkord.system.amqp.Rabbit.drain;
import static akkord.system.amqp.Rabbit.refusal;
import static akkord.system.amqp.Rabbit.send;
import static akkord.system.amqp.Rabbit.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import akkord.protocol.door.amqp.v091.frame.Content;
import akkord.protocol.door.amqp.v091.frame.MethodId;
import akkord.protocol.door.amqp.v091.frame.Properties;
import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit.Inbox;
import akkord.system.stomp.StompClient;
import com.google.protobuf.ByteString;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.impl.LongStringHelper;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** One open node, and RabbitMQ's Java client. Each test's queues and exchanges have the test's name. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("amqp")
class AmqpTest {

    private static final int PORT = Ports.free();
    private static final int STOMP_PORT = Ports.free();
    private static final String REPLY_TO = "amq.rabbitmq.reply-to";

    private static RunningNode node;

    private final List<Connection> connections = new ArrayList<>();
    private Connection connection;
    private Channel channel;
    private String name;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(folder.resolve("node"), "--amqp-port=" + PORT, "--stomp-port=" + STOMP_PORT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void open(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        connection = connect();
        channel = connection.createChannel();
    }

    @AfterEach
    void close() {
        connections.forEach(Connection::abort);
        assertThat(node.logTail()).doesNotContain(" ERROR ", "Exception");
    }

    @Test
    void pipelinedPublishesAreConfirmedAndDeliveredInOrder() throws Exception {
        List<String> bodies =
                IntStream.range(0, 5_000).mapToObj(Integer::toString).toList();
        durable(name, Map.of());
        channel.confirmSelect();

        send(channel, "", name, bodies.toArray(String[]::new));

        channel.waitForConfirmsOrDie(WITHIN.toMillis());
        assertThat(channel.messageCount(name)).isEqualTo(bodies.size());
        assertThat(consume(channel, name, true).bodies(bodies.size())).isEqualTo(bodies);
    }

    @Test
    void aLargeMessageKeepsItsPropertiesAndTypesInAQueueWithAnOddName() throws Exception {
        String queue = "Shop:Paid größe@host";
        byte[] body = new byte[16 << 20];
        new Random(1).nextBytes(body);
        Map<String, Object> headers = new HashMap<>();
        headers.put("null", null);
        headers.put("numbers", List.of((byte) 1, (short) 2, 3, 4L, 1.5f, 2.5, new BigDecimal("12.34")));
        headers.put("table", Map.of("time", new Date(1_700_000_000_000L), "flag", true));
        headers.put("content-type", LongStringHelper.asLongString("a header, not the property"));
        AMQP.BasicProperties sent = new AMQP.BasicProperties(
                "text/plain", "gzip", headers, 2, 3, "c", "r", "600000", "m", new Date(17_000), "t", "guest", "a", "x");
        durable(queue, Map.of());

        channel.basicPublish("", queue, sent, body);

        GetResponse got = channel.basicGet(queue, true);
        assertThat(got.getProps()).isEqualTo(sent);
        assertThat(Arrays.equals(got.getBody(), body)).isTrue();
        assertThat(refusal(connection, other -> other.basicPublish("", queue, null, new byte[(16 << 20) + 1])))
                .startsWith("406")
                .contains("akkord.amqp.body-size-max");
    }

    @Test
    void aMessageReachesEachQueueOnceThroughBoundAndAlternateExchanges() throws Exception {
        String matched = channel.queueDeclare().getQueue();
        String rest = channel.queueDeclare().getQueue();
        channel.exchangeDeclare(name + "-rest", "fanout");
        channel.exchangeDeclare(name + "-headers", "headers");
        channel.exchangeDeclare(name, "topic", true, false, Map.of("alternate-exchange", name + "-rest"));
        channel.exchangeBind(name + "-headers", name, "shop.#");
        channel.queueBind(matched, name + "-headers", "", Map.of("x-match", "any", "urgent", true));
        channel.queueBind(matched, name, "shop.*.paid");
        channel.queueBind(rest, name + "-rest", "");
        AMQP.BasicProperties urgent =
                properties().headers(Map.of("urgent", true)).build();

        channel.basicPublish(name, "shop.eu.paid", urgent, bytes("both ways"));
        channel.basicPublish(name, "shop", urgent, bytes("by header"));
        send(channel, name, "other", "unmatched");

        GetResponse first = channel.basicGet(matched, true);
        assertThat(first.getEnvelope().getExchange()).isEqualTo(name);
        assertThat(first.getEnvelope().getRoutingKey()).isEqualTo("shop.eu.paid");
        assertThat(first.getMessageCount()).isEqualTo(1);
        assertThat(drain(channel, matched)).containsExactly("by header");
        assertThat(drain(channel, rest)).containsExactly("unmatched");
    }

    @Test
    void aReturnPrecedesItsConfirmAndAFullQueueGivesANack() throws Exception {
        List<String> events = new CopyOnWriteArrayList<>();
        durable(name, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        channel.confirmSelect();
        channel.addReturnListener(returned -> events.add(returned.getReplyCode() + " " + text(returned.getBody())));
        channel.addConfirmListener(
                (tag, multiple) -> events.add("ack " + tag), (tag, multiple) -> events.add("nack " + tag));

        for (String key : List.of("nowhere", name, name)) {
            channel.basicPublish("", key, true, null, bytes(key));
            channel.basicQos(0);
        }

        assertThat(events).containsExactly("312 nowhere", "ack 1", "ack 2", "nack 3");
    }

    @Test
    void aTemporaryQueueHoldsMoreThanItsMemory() throws Exception {
        channel.queueDeclare(name, false, true, false, null);

        for (int mebibytes = 0; mebibytes < 20; mebibytes++) channel.basicPublish("", name, null, new byte[1 << 20]);

        assertThat(channel.queueDelete(name).getMessageCount()).isEqualTo(20);
    }

    @Test
    void theChannelsPrefetchCanBeRaisedForARunningConsumer() throws Exception {
        durable(name, Map.of());
        send(channel, "", name, "1", "2", "3", "4");
        channel.basicQos(1, true);
        Inbox inbox = consume(channel, name, false);
        assertThat(inbox.bodies(1)).containsExactly("1");
        assertThat(channel.messageCount(name)).isEqualTo(3);

        channel.basicQos(3, true);

        assertThat(inbox.bodies(2)).containsExactly("2", "3");
        assertThat(channel.messageCount(name)).isEqualTo(1);
    }

    @Test
    void aConsumerKeepsItsPrefetchWhenALaterOneGetsAnother() throws Exception {
        durable(name, Map.of());
        channel.basicQos(3);
        Inbox inbox = consume(channel, name, false);
        channel.basicQos(1);

        send(channel, "", name, "1", "2", "3", "4");

        assertThat(inbox.bodies(3)).containsExactly("1", "2", "3");
        assertThat(channel.messageCount(name)).isEqualTo(1);
    }

    @Test
    void anEmptyTableAndTextThatIsNoUtf8ComeBackAsPublished() throws Exception {
        durable(name, Map.of());
        for (Map<String, Object> headers : List.<Map<String, Object>>of(
                Map.of(), Map.of("raw", LongStringHelper.asLongString(new byte[] {-1, 0})))) {
            AMQP.BasicProperties sent = properties()
                    .headers(headers)
                    .deliveryMode(0)
                    .expiration("0600000")
                    .build();

            channel.basicPublish("", name, sent, bytes("body"));

            assertThat(channel.basicGet(name, true).getProps()).isEqualTo(sent);
        }
    }

    @Test
    void thePrefixOfGeneratedNamesIsReservedAtEveryDoor() {
        try (StompClient stomp = StompClient.open(STOMP_PORT).connect()) {
            assertThat(stomp.request("SEND", "", "destination:/queue/amq.mine").header("message"))
                    .contains("reserved prefix");
        }
        assertThat(node.run("queue", "create", "amq.mine").err()).contains("reserved prefix");
    }

    @Test
    void aCancelledConsumerKeepsItsMessagesUntilTheyAreSettledOrTheChannelCloses() throws Exception {
        durable(name, Map.of());
        send(channel, "", name, "acknowledged", "requeued", "rejected", "open");
        Channel own = connection.createChannel();
        channel.basicQos(0);
        Inbox inbox = consume(own, name, false);
        inbox.bodies(4);

        own.basicCancel(inbox.tag());
        own.basicAck(1, false);
        own.basicNack(2, false, true);
        own.basicReject(3, false);

        assertThat(drain(own, name)).containsExactly("requeued");
        own.close();
        assertThat(channel.basicGet(name, true).getEnvelope().isRedeliver()).isTrue();
        assertThat(drain(channel, name)).isEmpty();
    }

    @Test
    void anAutoDeleteQueueGoesWithItsLastConsumerThoughThatHoldsAMessage() throws Exception {
        channel.queueDeclare(name, false, false, true, null);
        send(channel, "", name, "held");
        Inbox inbox = consume(channel, name, false);
        long tag = inbox.next().getEnvelope().getDeliveryTag();

        channel.basicCancel(inbox.tag());

        assertThat(refusal(connection, own -> own.queueDeclarePassive(name))).startsWith("404");
        channel.txSelect();
        channel.basicAck(tag, false);
        channel.txCommit();
    }

    @Test
    void getFindsANewQueueOfTheSameName() throws Exception {
        for (String body : List.of("first", "second", "third")) {
            durable(name, Map.of());
            send(channel, "", name, body);
            assertThat(drain(channel, name)).containsExactly(body);
            channel.queueDelete(name, true, true);
        }
    }

    @Test
    void deletingAQueueCancelsItsConsumersAndTheirAcksStayValid() throws Exception {
        durable(name, Map.of());
        send(channel, "", name, "held");
        Inbox inbox = consume(channel, name, false);
        long tag = inbox.next().getEnvelope().getDeliveryTag();

        connect().createChannel().queueDelete(name);

        assertThat(inbox.cancelled()).succeedsWithin(WITHIN);
        channel.basicAck(tag, false);
        assertThat(channel.queueDelete(name).getMessageCount()).isZero();
    }

    @Test
    void aTransactionPublishesAndAcknowledgesOnlyAtItsCommit() throws Exception {
        durable(name, Map.of());
        send(channel, "", name, "input");
        channel.txSelect();
        long tag = channel.basicGet(name, false).getEnvelope().getDeliveryTag();

        send(channel, "", name, "rolled back");
        channel.basicAck(tag, false);
        channel.txRollback();
        send(channel, "", name, "committed");
        channel.basicAck(tag, false);
        assertThat(channel.messageCount(name)).isZero();
        channel.txCommit();
        send(channel, "", name, "left open");
        channel.close();

        assertThat(drain(connection.createChannel(), name)).containsExactly("committed");
    }

    @Test
    void aDirectReplyReachesTheRequestersChannel() throws Exception {
        durable(name, Map.of());
        channel.queueDeclarePassive(REPLY_TO);
        Inbox replies = consume(channel, REPLY_TO, true);
        Channel server = connect().createChannel();

        channel.basicPublish("", name, properties().replyTo(REPLY_TO).build(), bytes("request"));
        send(server, "", consume(server, name, true).next().getProperties().getReplyTo(), "reply");

        assertThat(replies.bodies(1)).containsExactly("reply");
    }

    @Test
    void anExpiredMessageGoesThroughTheDeadLetterExchangeWithItsHistory() throws Exception {
        channel.exchangeDeclare(name, "fanout");
        durable(name + "-dead", Map.of());
        channel.queueBind(name + "-dead", name, "");
        durable(name, Map.of("x-message-ttl", 1, "x-dead-letter-exchange", name));

        send(channel, "", name, "late");

        Delivery letter = consume(channel, name + "-dead", true).next();
        assertThat(letter.getEnvelope().getExchange()).isEqualTo(name);
        assertThat(String.valueOf(letter.getProperties().getHeaders().get("x-death")))
                .contains("reason=expired", "queue=" + name, "count=1");
    }

    @Test
    void stompSharesTheQueues() throws Exception {
        durable(name, Map.of());
        try (StompClient stomp = StompClient.open(STOMP_PORT).connect()) {
            stomp.send("/queue/" + name, "from STOMP", "correlation-id:" + "c".repeat(300), "content-type:text/plain");

            GetResponse got = channel.basicGet(name, true);
            assertThat(got.getEnvelope().getRoutingKey()).isEqualTo(name);
            assertThat(got.getProps().getContentType()).isEqualTo("text/plain");
            assertThat(got.getProps().getHeaders().get("correlation-id")).hasToString("c".repeat(300));

            channel.basicPublish(
                    "", name, properties().headers(Map.of("tries", 3)).build(), bytes("from AMQP"));
            assertThat(stomp.subscribe("/queue/" + name).message().header("tries"))
                    .isEqualTo("3");
        }
    }

    @Test
    void aChannelsErrorHasItsCodeAndClosesOnlyThatChannel() throws Exception {
        durable(name, Map.of());
        String foreign = connect().createChannel().queueDeclare().getQueue();
        Map<Rabbit.Step, String> expected = new LinkedHashMap<>();
        expected.put(own -> own.queueDeclarePassive("none"), "404 NOT_FOUND - no queue 'none' in vhost '/'");
        expected.put(own -> send(own, "none", "", "lost"), "404");
        expected.put(own -> own.basicGet("none", true), "404");
        expected.put(own -> own.queueDeclare(name, true, false, false, Map.of("x-message-ttl", 5)), "406");
        expected.put(own -> own.queueDeclare("q", true, false, false, Map.of("x-expires", "soon")), "406");
        expected.put(own -> own.queueDeclare("amq.mine", true, false, false, null), "403");
        expected.put(own -> own.exchangeDeclare("x", "unknown"), "406");
        expected.put(own -> own.queueBind(name, "", "key"), "403");
        expected.put(own -> own.queueDeclare(name, true, true, false, null), "405");
        expected.put(own -> own.queueDeclarePassive(foreign), "405");
        expected.put(own -> consume(own, foreign, true), "405");
        expected.put(own -> own.basicAck(7, false), "406 PRECONDITION_FAILED - unknown delivery tag 7");
        expected.put(Channel::txCommit, "406");
        expected.put(
                own -> own.basicPublish("", name, properties().expiration("-1").build(), bytes("")), "406");
        expected.put(
                own -> own.basicPublish("", name, properties().userId("root").build(), bytes("")), "406");
        expected.put(
                own -> own.basicPublish("", name, properties().replyTo(REPLY_TO).build(), bytes("")), "406");

        for (Map.Entry<Rabbit.Step, String> step : expected.entrySet())
            assertThat(refusal(connection, step.getKey())).startsWith(step.getValue());

        assertThat(channel.messageCount(name)).isZero();
    }

    @Test
    void anOpenNodeAcceptsEveryLoginButNoUnknownVirtualHost() throws Exception {
        ConnectionFactory factory = Rabbit.factory(PORT);
        factory.setSaslConfig(DefaultSaslConfig.ANONYMOUS);
        connections.add(factory.newConnection());

        factory.setVirtualHost("none");

        assertThat(Rabbit.reason(catchThrowable(factory::newConnection))).startsWith("530");
    }

    @Test
    void anUnknownProtocolHeaderIsAnsweredWithTheNodesOwn() throws Exception {
        assertThat(RawAmqp.exchange(PORT, bytes("GET / HTTP/1.1\r\n\r\n"), false))
                .isEqualTo(text(RawAmqp.HEADER));
    }

    @Test
    void aSilentClientIsDisconnected() throws Exception {
        assertThat(new RawAmqp(1).responses(PORT)).contains("Akkord");
        Eventually.holds("the log says why", WITHIN, () -> node.logTail().contains("no heartbeat for 2 s"));
    }

    @Test
    void heartbeatsBeginWhenTheConnectionIsOpen() throws Exception {
        String heartbeat = text(new byte[] {8, 0, 0, 0, 0, 0, 0});

        assertThat(new RawAmqp(1, false).responses(PORT)).contains("Akkord").doesNotContain(heartbeat);
        assertThat(new RawAmqp(1).responses(PORT)).contains(heartbeat);
    }

    @Test
    void aMisplacedFrameClosesTheConnectionWithItsCode() throws Exception {
        RawAmqp content = new RawAmqp(0);
        content.frames.content(1, new Content(Properties.NONE, ByteString.EMPTY), 4096);

        assertThat(content.responses(PORT)).contains("UNEXPECTED_FRAME - a content header on channel 1");
        assertThat(new RawAmqp(0).method(2, MethodId.TX_SELECT, fields -> {}).responses(PORT))
                .contains("CHANNEL_ERROR - expected channel.open, not tx.select");
        assertThat(new RawAmqp(0)
                        .method(1, MethodId.BASIC_DELIVER, fields -> {})
                        .responses(PORT))
                .contains("COMMAND_INVALID");
    }

    @Test
    void messagesThatArrivedBeforeTheSocketClosedAreStored() throws Exception {
        durable(name, Map.of());
        RawAmqp client = new RawAmqp(0);
        client.method(1, MethodId.QUEUE_PURGE, fields -> fields.shortInt(0)
                .shortString(name)
                .octet(1));
        for (int count = 0; count < 10; count++) publish(client, 1, name);

        RawAmqp.exchange(PORT, ByteBufUtil.getBytes(client.bytes), true);

        Eventually.holds("the queue has all messages", WITHIN, () -> channel.messageCount(name) == 10);
    }

    /** Random methods on two channels, half of the time with a damaged byte. Only temporary queues are declared, since they are cheap. */
    @Test
    void randomConversationsNeverFailTheNode() throws Exception {
        long seed = Long.getLong("seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            RawAmqp client = new RawAmqp(0);
            client.method(2, MethodId.CHANNEL_OPEN, fields -> fields.shortString(""));
            client.method(
                    1,
                    MethodId.QUEUE_DECLARE,
                    fields -> fields.shortInt(0).shortString("fuzz").octet(0).longInt(0));
            int handshakeBytes = client.bytes.writerIndex();
            for (int step = 0; step < 40; step++) randomMethod(client, random);
            int damaged = handshakeBytes + random.nextInt(client.bytes.writerIndex() - handshakeBytes);
            boolean isDamaged = random.nextBoolean();
            if (isDamaged) client.bytes.setByte(damaged, random.nextInt(256));
            client.method(0, MethodId.CONNECTION_CLOSE, fields -> {});

            assertThat(RawAmqp.exchange(PORT, ByteBufUtil.getBytes(client.bytes), isDamaged))
                    .as("round %d of seed %d", round, seed)
                    .doesNotContain("INTERNAL_ERROR");
        }

        Eventually.holds(
                "no consumer is left",
                WITHIN,
                () -> channel.queueDeclare("fuzz", false, false, false, null).getConsumerCount() == 0);
    }

    private static void randomMethod(RawAmqp client, Random random) {
        int on = 1 + random.nextInt(2);
        int bits = random.nextInt(4);
        String tag = "tag-" + random.nextInt(20);
        List<MethodId> withoutFields =
                List.of(MethodId.TX_SELECT, MethodId.TX_COMMIT, MethodId.TX_ROLLBACK, MethodId.CHANNEL_CLOSE_OK);
        switch (random.nextInt(16)) {
            case 0, 1 ->
                client.method(on, MethodId.BASIC_CONSUME, fields -> fields.shortInt(0)
                        .shortString("fuzz")
                        .shortString(tag)
                        .octet(bits)
                        .longInt(0));
            case 2 ->
                client.method(on, MethodId.BASIC_CANCEL, fields -> fields.shortString(tag)
                        .octet(bits));
            case 3, 4 ->
                client.method(on, MethodId.BASIC_GET, fields -> fields.shortInt(0)
                        .shortString("fuzz")
                        .octet(bits));
            case 5 ->
                client.method(on, MethodId.BASIC_NACK, fields -> fields.longLong(bits / 3)
                        .octet(bits | 1));
            case 6 ->
                client.method(on, MethodId.BASIC_QOS, fields -> fields.longInt(0)
                        .shortInt(bits)
                        .octet(bits));
            case 7 -> client.method(on, MethodId.BASIC_RECOVER, fields -> fields.octet(1));
            case 8 -> client.method(on, withoutFields.get(bits), fields -> {});
            case 9 ->
                client.method(
                        on, bits == 0 ? MethodId.CONFIRM_SELECT : MethodId.CHANNEL_FLOW, fields -> fields.octet(1));
            default -> publish(client, on, bits == 0 ? "fuzz-nowhere" : "fuzz");
        }
    }

    private static void publish(RawAmqp client, int channel, String queue) {
        client.method(
                channel,
                MethodId.BASIC_PUBLISH,
                fields -> fields.shortInt(0).shortString("").shortString(queue).octet(1));
        client.frames.content(channel, new Content(Properties.NONE, ByteString.copyFromUtf8("body")), 4096);
    }

    private void durable(String queue, Map<String, Object> arguments) throws IOException {
        channel.queueDeclare(queue, true, false, false, arguments);
    }

    private Connection connect() throws Exception {
        connections.add(Rabbit.factory(PORT).newConnection());
        return connections.get(connections.size() - 1);
    }

    private static AMQP.BasicProperties.Builder properties() {
        return new AMQP.BasicProperties.Builder();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
