package akkord.system.amqp;

import static akkord.system.amqp.Rabbit.WITHIN;
import static akkord.system.amqp.Rabbit.consume;
import static akkord.system.amqp.Rabbit.drain;
import static akkord.system.amqp.Rabbit.refusal;
import static akkord.system.amqp.Rabbit.send;
import static akkord.system.amqp.Rabbit.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Frame;
import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit.Inbox;
import com.google.protobuf.ByteString;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.qpid.protonj2.types.transport.Open;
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

/** Queue arguments, virtual hosts, plain topics and the memory alarm through AMQP 0-9-1, at a node with a small memory budget. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("amqp")
class AmqpBrokerTest {

    private static final int PORT = Ports.free();
    private static final int BUDGET_BYTES = 16 << 20;

    private static RunningNode node;

    private final List<Connection> connections = new ArrayList<>();
    private Channel channel;
    private String name;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(
                folder.resolve("node"),
                "--amqp-port=" + PORT,
                "-Dakkord.memory.heap-size-max=" + BUDGET_BYTES,
                "-Dakkord.memory.stalled-after=1h",
                "-Dakkord.exchanges.alarm-interval=50ms",
                "-Dakkord.amqp-1-0.idle-timeout=300ms");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void open(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        channel = connect("/").createChannel();
    }

    @AfterEach
    void close() {
        connections.forEach(Connection::abort);
        assertThat(node.logTail()).doesNotContain(" ERROR ", "Exception");
    }

    @Test
    void aPublisherIsBlockedWhileAWaitingDeliveryFillsTheMemoryBudget() throws Exception {
        Connection publisher = connect("/");
        List<String> notices = new CopyOnWriteArrayList<>();
        publisher.addBlockedListener(notices::add, () -> notices.add("unblocked"));
        Channel publishing = publisher.createChannel();
        String other = name + "-other";
        declare(other, true, Map.of());
        declare(name, true, Map.of());
        send(channel, "", name, "small");
        assertThat(channel.messageCount(name)).isOne();
        channel.basicPublish("", name, null, new byte[BUDGET_BYTES]);
        assertThat(channel.messageCount(name)).isEqualTo(2);
        // A consumer takes as many messages from its queue as the channel's prefetch, here both.
        // Another consumer has used one place, so the large one is read and then waits.
        channel.basicQos(2, true);
        String occupying = channel.queueDeclare().getQueue();
        send(channel, "", occupying, "unacknowledged");
        consume(channel, occupying, false).next();
        Inbox inbox = consume(channel, name, false);
        long small = inbox.next().getEnvelope().getDeliveryTag();

        AtomicInteger sent = new AtomicInteger();
        Eventually.holds("the publisher is blocked", WITHIN, () -> {
            send(publishing, "", other, "" + sent.incrementAndGet());
            return !notices.isEmpty();
        });
        channel.basicAck(small, false);

        assertThat(inbox.next().getBody()).hasSize(BUDGET_BYTES);
        assertThat(publishing.messageCount(other)).as(node.logTail()).isEqualTo(sent.get());
        Eventually.holds("the last notice is the end of the alarm", WITHIN, () -> notices.size() % 2 == 0);
        assertThat(notices).startsWith("low on memory", "unblocked");
    }

    @Test
    void aMessageAboveTheDeliveryLimitBecomesADeadLetter() throws Exception {
        String letters = channel.queueDeclare().getQueue();
        Inbox dead = consume(channel, letters, true);
        for (boolean isDurable : List.of(true, false)) {
            String queue = name + isDurable;
            declare(
                    queue,
                    isDurable,
                    Map.of("x-delivery-limit", 2, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", letters));
            send(channel, "", queue, "poison");

            List<Object> counts = new ArrayList<>();
            for (GetResponse next = channel.basicGet(queue, false);
                    next != null && counts.size() < 5;
                    next = channel.basicGet(queue, false)) {
                Map<String, Object> headers = next.getProps().getHeaders();
                counts.add(headers == null ? 0L : headers.get("x-delivery-count"));
                channel.basicReject(next.getEnvelope().getDeliveryTag(), true);
            }

            assertThat(counts).as(queue).containsExactly(0L, 1L, 2L);
            Map<String, Object> history = dead.next().getProperties().getHeaders();
            assertThat(history.get("x-first-death-reason")).hasToString("delivery_limit");
            assertThat(history.get("x-first-death-queue")).hasToString(queue);
        }
    }

    @Test
    void theSecondOfTwoSingleActiveConsumersTakesOverWhenTheFirstCloses() throws Exception {
        for (boolean isDurable : List.of(true, false)) {
            String queue = name + isDurable;
            declare(queue, isDurable, Map.of("x-single-active-consumer", true));
            Channel active = connect("/").createChannel();
            active.basicQos(2);
            Inbox first = consume(active, queue, false);
            Inbox second = consume(channel, queue, true);

            send(channel, "", queue, "a", "b", "c", "d");

            active.basicAck(first.next().getEnvelope().getDeliveryTag(), false);
            assertThat(first.bodies(2)).as(queue).containsExactly("b", "c");
            assertThat(channel.messageCount(queue)).as(queue).isEqualTo(1);
            active.close();
            assertThat(second.bodies(3)).as(queue).containsExactly("b", "c", "d");
        }
    }

    @Test
    void aQueueWithPrioritiesDeliversTheHighestFirst() throws Exception {
        declare(name, true, Map.of("x-max-priority", 5));
        for (int priority : List.of(1, 5, 0, 3, 9))
            channel.basicPublish(
                    "",
                    name,
                    new AMQP.BasicProperties.Builder().priority(priority).build(),
                    ("" + priority).getBytes(UTF_8));

        assertThat(drain(channel, name)).containsExactly("5", "9", "3", "1", "0");
    }

    @Test
    void aVirtualHostHasItsOwnQueuesAndExchangesAndTakesItsConnectionsWithIt() throws Exception {
        node.run("exchange", "vhost", "create", "shop").succeeded();
        Connection shop = connect("shop");
        CompletableFuture<ShutdownSignalException> closed = new CompletableFuture<>();
        shop.addShutdownListener(closed::complete);
        Channel inShop = shop.createChannel();
        inShop.exchangeDeclare(name, "fanout");
        for (Channel each : List.of(channel, inShop)) {
            each.queueDeclare(name, true, false, false, null);
            each.queueBind(name, "amq.direct", name);
        }

        send(inShop, "amq.direct", name, "in the shop");
        send(channel, "", name, "at home");

        assertThat(drain(inShop, name)).containsExactly("in the shop");
        assertThat(refusal(channel.getConnection(), home -> home.exchangeDeclarePassive(name)))
                .startsWith("404");
        node.run("exchange", "vhost", "delete", "shop").succeeded();
        assertThat(Rabbit.reason(closed.get(WITHIN.toSeconds(), SECONDS))).contains("320", "'shop' was deleted");
        assertThat(drain(channel, name)).containsExactly("at home");
    }

    @Test
    void anExchangeExchangesMessagesWithAPlainTopicInBothDirections() throws Exception {
        node.run("topic", "create", "clicks").succeeded();
        channel.exchangeDeclare(name, "topic");
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, name, "page.*");
        Inbox inbox = consume(channel, queue, true);
        node.run("exchange", "bind", name, "--to-topic=clicks", "--key=#").succeeded();
        node.run("exchange", "bind", name, "--from-topic=clicks", "--key=page.view")
                .succeeded();
        channel.confirmSelect();

        send(channel, name, "page.open", "from AMQP");
        channel.waitForConfirmsOrDie(WITHIN.toMillis());
        node.run("from the topic\n".getBytes(UTF_8), "produce", "clicks").succeeded();

        assertThat(inbox.bodies(1)).containsExactly("from AMQP");
        Delivery forwarded = inbox.next();
        assertThat(text(forwarded.getBody())).isEqualTo("from the topic");
        assertThat(forwarded.getEnvelope().getExchange()).isEqualTo(name);
        assertThat(forwarded.getEnvelope().getRoutingKey()).isEqualTo("page.view");
        assertThat(node.run("consume", "clicks", "--format=%v\\n")
                        .succeeded()
                        .out()
                        .lines())
                .containsExactly("from AMQP", "from the topic");
        channel.exchangeDelete(name);
    }

    /** It is here because the clients of the other tests of AMQP 1.0 could miss so short a timeout. */
    @Test
    void aSilentClientOfTheOtherVersionIsDisconnected() throws IOException {
        ByteString open = Frame.of(Frame.AMQP, 0, Codec.AMQP.encode(new Open().setContainerId(name)))
                .bytes();

        assertThat(RawAmqp.exchange(
                        PORT,
                        ByteString.fromHex("414d515000010000").concat(open).toByteArray(),
                        false))
                .contains("amqp:resource-limit-exceeded", "akkord.amqp-1-0.idle-timeout");
    }

    private void declare(String queue, boolean isDurable, Map<String, Object> arguments) throws IOException {
        channel.queueDeclare(queue, isDurable, false, false, arguments);
    }

    private Connection connect(String host) throws Exception {
        ConnectionFactory factory = Rabbit.factory(PORT);
        factory.setVirtualHost(host);
        Connection connection = factory.newConnection();
        connections.add(connection);
        return connection;
    }
}
