package akkord.system.amqp10;

import static akkord.system.amqp10.Jms.available;
import static akkord.system.amqp10.Jms.next;
import static akkord.system.amqp10.Jms.send;
import static akkord.system.amqp10.Jms.texts;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit;
import akkord.system.kafka.NodePackages;
import akkord.system.kafka.Ran;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One open node, and Qpid JMS. Each test's queues, topics and subscriptions have the test's name. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("amqp10")
class JmsTest {

    private static final int PORT = Ports.free();
    private static final int STOMP_PORT = Ports.free();
    private static final String NO_PREFETCH = "jms.prefetchPolicy.all=0";

    private static RunningNode node;

    private final List<AutoCloseable> clients = new ArrayList<>();
    private String name;
    private Session session;
    private Queue queue;
    private Topic topic;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(folder.resolve("node"), "--amqp-port=" + PORT, "--stomp-port=" + STOMP_PORT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void open(TestInfo test) throws JMSException {
        name = test.getTestMethod().orElseThrow().getName();
        session = connect().createSession();
        queue = session.createQueue(name);
        topic = session.createTopic(name);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable client : clients) client.close();
        assertThat(node.logTail()).doesNotContain(" ERROR ", "Exception");
    }

    @Test
    void pipelinedMessagesArriveInOrderAndOnce() throws JMSException {
        List<String> sent =
                IntStream.range(0, 3_000).mapToObj(Integer::toString).toList();
        try (Connection sender = connect("jms.forceAsyncSend=true")) {
            send(sender.createSession(), queue, sent.toArray(String[]::new));
        }
        try (Connection receiver = connect()) {
            assertThat(texts(receiver.createSession().createConsumer(queue), sent.size()))
                    .isEqualTo(sent);
        }
        assertThat(available(session.createConsumer(queue))).isEmpty();
    }

    @Test
    void everyTypeOfMessageKeepsItsBodyAndProperties() throws JMSException {
        byte[] large = new byte[16 << 20];
        new Random(1).nextBytes(large);
        BytesMessage bytes = session.createBytesMessage();
        bytes.writeBytes(large);
        MapMessage map = session.createMapMessage();
        map.setShort("short", (short) 7);
        StreamMessage stream = session.createStreamMessage();
        stream.writeChar('ß');
        TextMessage text = session.createTextMessage("größe");
        Map<String, Object> properties =
                Map.of("b", (byte) 1, "s", (short) 2, "i", 3, "l", 4L, "f", 1.5f, "d", 2.5, "z", true, "type", "own");
        for (Map.Entry<String, Object> each : properties.entrySet())
            text.setObjectProperty(each.getKey(), each.getValue());
        text.setStringProperty("JMSXGroupID", "group");
        text.setJMSType("order");
        text.setJMSCorrelationID("c-1");
        text.setJMSReplyTo(topic);
        MessageProducer producer = session.createProducer(queue);
        producer.send(text, DeliveryMode.PERSISTENT, 7, 600_000);
        for (Message each : List.of(
                bytes,
                map,
                stream,
                session.createObjectMessage(new Date(17)),
                session.createTextMessage(),
                session.createMessage())) producer.send(each);

        MessageConsumer consumer = session.createConsumer(queue);
        TextMessage got = (TextMessage) next(consumer);
        assertThat(got.getText()).isEqualTo("größe");
        for (String key : properties.keySet())
            assertThat(got.getObjectProperty(key)).isEqualTo(properties.get(key));
        assertThat(headers(got)).isEqualTo(headers(text));
        assertThat(Arrays.equals(next(consumer).getBody(byte[].class), large)).isTrue();
        assertThat(((MapMessage) next(consumer)).getObject("short")).isEqualTo((short) 7);
        assertThat(((StreamMessage) next(consumer)).readObject()).isEqualTo('ß');
        assertThat(((ObjectMessage) next(consumer)).getObject()).isEqualTo(new Date(17));
        assertThat(((TextMessage) next(consumer)).getText()).isNull();
        assertThat(next(consumer)).isNotInstanceOfAny(TextMessage.class, BytesMessage.class);
    }

    private static List<Object> headers(Message message) throws JMSException {
        return List.of(
                message.getJMSMessageID(),
                message.getJMSTimestamp(),
                message.getJMSExpiration(),
                message.getJMSPriority(),
                message.getJMSDeliveryMode(),
                message.getJMSType(),
                message.getJMSCorrelationID(),
                message.getJMSReplyTo(),
                message.getJMSDestination(),
                message.getStringProperty("JMSXGroupID"));
    }

    @Test
    void aConsumerWithoutCreditHoldsNoMessage() throws JMSException {
        MessageConsumer first = connect(NO_PREFETCH).createSession().createConsumer(queue);
        MessageConsumer second = connect(NO_PREFETCH).createSession().createConsumer(queue);
        assertThat(first.receiveNoWait()).isNull();
        send(session, queue, "a", "b", "c");

        assertThat(texts(first, 1)).containsExactly("a");
        assertThat(available(second)).containsExactly("b", "c");
    }

    @Test
    void onlyAMessageThatTheApplicationHasSeenReturnsAsRedelivered() throws JMSException {
        send(session, queue, "seen", "prefetched");
        try (Connection connection = connect()) {
            next(connection.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(queue));
        }

        MessageConsumer consumer = session.createConsumer(queue);
        assertThat(List.of(deliveryCount(next(consumer)), deliveryCount(next(consumer))))
                .containsExactly("seen 2", "prefetched 1");
    }

    @Test
    void aSelectorLeavesTheOtherMessagesInTheQueue() throws JMSException {
        List<String> others =
                IntStream.range(0, 600).mapToObj(number -> "other-" + number).toList();
        for (Queue each : List.of(queue, session.createTemporaryQueue())) {
            Session batch = connect().createSession(Session.SESSION_TRANSACTED);
            send(batch, each, others.toArray(String[]::new));
            send(batch, each, "red-1", "red-2");
            batch.commit();

            try (MessageConsumer selective = session.createConsumer(each, "text LIKE 'red%' AND JMSPriority = 4")) {
                assertThat(available(selective)).containsExactly("red-1", "red-2");
                send(session, each, "blue", "red-3");
                assertThat(texts(selective, 1)).containsExactly("red-3");
            }

            MessageConsumer rest = session.createConsumer(each);
            assertThat(texts(rest, others.size())).isEqualTo(others);
            assertThat(deliveryCount(next(rest))).isEqualTo("blue 1");
        }
    }

    /** They are more than one task of the connection serves. */
    @Test
    void manyConsumersWithSelectorsOnOneConnectionEachGetTheirMessage() throws JMSException {
        List<String> bodies =
                IntStream.range(0, 50).mapToObj(number -> "for-" + number).toList();
        List<MessageConsumer> consumers = new ArrayList<>();
        for (String body : bodies) consumers.add(session.createConsumer(queue, "text = '" + body + "'"));
        Session batch = connect().createSession(Session.SESSION_TRANSACTED);
        send(batch, queue, bodies.toArray(String[]::new));
        batch.commit();

        for (int number = 0; number < bodies.size(); number++)
            assertThat(texts(consumers.get(number), 1)).containsExactly(bodies.get(number));
    }

    @Test
    void aWrongSelectorOrAddressEndsOnlyItsLink() throws JMSException {
        Session unchecked = connect("jms.validateSelector=false").createSession();

        assertThatThrownBy(() -> unchecked.createConsumer(queue, "a = = 1"))
                .hasMessageContainingAll("the selector \"a = = 1\" is wrong", "amqp:invalid-field");
        assertThatThrownBy(() -> unchecked.createProducer(session.createQueue("/queues/missing")))
                .isInstanceOf(InvalidDestinationException.class);
        assertThatThrownBy(() -> unchecked.createProducer(session.createQueue("/management")))
                .hasMessageContaining("unknown address");
        send(unchecked, queue, "still open");
    }

    @Test
    void aVirtualHostHasItsOwnQueues() throws JMSException {
        assertThatThrownBy(() -> connect("amqp.vhost=vhost:shop")).hasMessageContaining("amqp:not-found");
        assertThat(node.run("exchange", "vhost", "create", "shop").exitCode()).isZero();
        Session shop = connect("amqp.vhost=vhost:shop").createSession();

        send(shop, queue, "in the shop");

        assertThat(available(session.createConsumer(queue))).isEmpty();
        assertThat(available(shop.createConsumer(queue))).containsExactly("in the shop");
    }

    @Test
    void aBrowserSeesTheMessagesAndLeavesThem() throws JMSException {
        send(session, queue, "a", "b", "c");

        List<String> seen = new ArrayList<>();
        Enumeration<?> messages = session.createBrowser(queue, "text <> 'b'").getEnumeration();
        while (messages.hasMoreElements()) seen.add(((TextMessage) messages.nextElement()).getText());

        assertThat(seen).containsExactly("a", "c");
        assertThat(available(session.createConsumer(queue))).containsExactly("a", "b", "c");
    }

    @Test
    void everySubscriberGetsTheTopicsMessagesThatPassItsFilters() throws JMSException {
        Session other = connect().createSession();
        send(session, topic, "too early");
        MessageConsumer all = other.createConsumer(topic);
        MessageConsumer selective = other.createConsumer(topic, "text = 'b'");
        MessageConsumer notLocal = session.createConsumer(topic, null, true);

        send(session, topic, "a", "b");
        send(other, topic, "c");

        assertThat(available(all)).containsExactly("a", "b", "c");
        assertThat(available(selective)).containsExactly("b");
        assertThat(available(notLocal)).containsExactly("c");
    }

    @Test
    void aDurableSubscriptionCollectsMessagesUntilItIsChangedOrUnsubscribed() throws JMSException {
        String id = "jms.clientID=" + name;
        try (Connection first = connect(id)) {
            first.createSession().createDurableConsumer(topic, "s");
            assertThatThrownBy(() -> connect(id)).isInstanceOf(InvalidClientIDException.class);
        }
        send(session, topic, "while away");
        Session again = connect(id).createSession();
        try (MessageConsumer consumer = again.createDurableConsumer(topic, "s")) {
            assertThat(available(consumer)).containsExactly("while away");
        }

        send(session, topic, "before the change");
        try (MessageConsumer changed = again.createDurableConsumer(topic, "s", "text LIKE '%change'", false)) {
            send(session, topic, "refused", "after the change");
            assertThat(available(changed)).containsExactly("after the change");
        }

        again.unsubscribe("s");
        assertThatThrownBy(() -> again.unsubscribe("s")).isInstanceOf(InvalidDestinationException.class);
    }

    @Test
    void theMessagesThatADurableSubscriptionExcludesDoNotCountAgainstItsLength() throws JMSException {
        node.run("policy", "set", name, name, "max-length=2").succeeded();
        Session own = connect("jms.clientID=" + name).createSession();
        own.createDurableConsumer(topic, "s", "text LIKE 'wanted%'", true).close();

        send(session, topic, "wanted", "other 1", "other 2");
        send(own, topic, "wanted, but local 1", "wanted, but local 2");

        assertThat(available(own.createDurableConsumer(topic, "s", "text LIKE 'wanted%'", true)))
                .containsExactly("wanted");
    }

    @Test
    void theConsumersOfASharedSubscriptionShareItsMessages() throws JMSException {
        Session one = connect(NO_PREFETCH).createSession();
        Session two = connect().createSession();
        List<MessageConsumer> consumers =
                List.of(one.createSharedDurableConsumer(topic, name), one.createSharedConsumer(topic, name));
        send(session, topic, "a", "b");
        for (MessageConsumer each : consumers) assertThat(texts(each, 1)).containsExactly("a");

        try (MessageConsumer durable = two.createSharedDurableConsumer(topic, name);
                MessageConsumer plain = two.createSharedConsumer(topic, name)) {
            assertThat(texts(durable, 1)).containsExactly("b");
            assertThat(texts(plain, 1)).containsExactly("b");
            assertThatThrownBy(() -> session.unsubscribe(name)).hasMessageContaining("has consumers");
            for (MessageConsumer each : consumers) each.close();
        }

        send(session, topic, "c");
        assertThat(available(two.createSharedDurableConsumer(topic, name))).containsExactly("c");
        assertThat(available(two.createSharedConsumer(topic, name))).isEmpty();
    }

    @Test
    void repliesReachTemporaryDestinationsThroughTheAnonymousRelay() throws JMSException {
        Session service = connect().createSession();
        MessageConsumer requests = service.createConsumer(queue);
        MessageProducer anonymous = service.createProducer(null);
        TemporaryQueue temporary = session.createTemporaryQueue();
        for (Destination replyTo : List.of(temporary, session.createTemporaryTopic()))
            try (MessageConsumer replies = session.createConsumer(replyTo)) {
                Message request = session.createMessage();
                request.setJMSReplyTo(replyTo);
                session.createProducer(null).send(queue, request);

                anonymous.send(next(requests).getJMSReplyTo(), service.createTextMessage("reply"));

                assertThat(texts(replies, 1)).containsExactly("reply");
            }

        Queue deleted = service.createQueue(temporary.getQueueName());
        temporary.delete();
        assertThatThrownBy(() -> anonymous.send(deleted, service.createMessage()))
                .isInstanceOf(InvalidDestinationException.class);
    }

    @Test
    void aDelayedMessageComesAfterItsTimeAndAnExpiredOneNever() throws JMSException {
        Session unchecked = connect("jms.localMessageExpiry=false").createSession();
        for (Destination to : List.of(queue, topic)) {
            MessageConsumer consumer = unchecked.createConsumer(to);
            MessageProducer producer = session.createProducer(to);
            producer.setDeliveryDelay(400);
            producer.send(session.createTextMessage("expired"), DeliveryMode.PERSISTENT, 4, 1);
            producer.send(session.createTextMessage("delayed"));

            Message delayed = next(consumer);

            assertThat(delayed.getBody(String.class)).isEqualTo("delayed");
            assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(delayed.getJMSTimestamp() + 400);
        }
    }

    @Test
    void aRollbackLeavesNothingAndACommitMovesTheMessages() throws JMSException {
        Queue out = session.createQueue(name + "-out");
        MessageConsumer results = session.createConsumer(out);
        send(session, queue, "a", "b", "c");
        Session work = connect().createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = work.createConsumer(queue);

        send(work, out, texts(consumer, 2).toArray(String[]::new));
        assertThat(available(results)).isEmpty();
        work.rollback();
        assertThat(available(results)).isEmpty();

        List<String> again =
                List.of(deliveryCount(next(consumer)), deliveryCount(next(consumer)), deliveryCount(next(consumer)));
        assertThat(again).containsExactly("a 2", "b 2", "c 1");
        send(work, out, "done");
        consumer.close();
        work.commit();
        assertThat(available(results)).containsExactly("done");
        assertThat(available(session.createConsumer(queue))).isEmpty();
    }

    @Test
    void aTransactionWithARefusedMessageIsRolledBack() throws Exception {
        rabbit().queueDeclare(name, true, false, false, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        Session work = connect().createSession(Session.SESSION_TRANSACTED);
        MessageProducer anonymous = work.createProducer(null);
        anonymous.send(queue, work.createTextMessage("with a wrong one"));
        anonymous.send(work.createQueue("/queues/missing"), work.createMessage());
        assertThatThrownBy(work::commit).hasMessageContaining("amqp:transaction:rollback");

        send(session, queue, "fits");
        assertThatThrownBy(() -> send(session, queue, "too many")).isInstanceOf(ResourceAllocationException.class);
        send(work, queue, "too many");
        assertThatThrownBy(work::commit).hasMessageContaining("amqp:transaction:rollback");
        assertThat(available(session.createConsumer(queue))).containsExactly("fits");
    }

    @Test
    void aTransactionCreatesAQueueAgainThatWasDeletedBeforeIt() throws Exception {
        Session work = connect().createSession(Session.SESSION_TRANSACTED);
        MessageProducer producer = work.createProducer(queue);
        rabbit().queueDelete(name);

        producer.send(work.createTextMessage("after the deletion"));
        work.commit();

        assertThat(available(session.createConsumer(queue))).containsExactly("after the deletion");
    }

    @Test
    void aTransactionWithAMessageAboveTheLinksLimitIsRolledBack() throws Exception {
        Session work = connect().createSession(Session.SESSION_TRANSACTED);
        BytesMessage tooLarge = work.createBytesMessage();
        tooLarge.writeBytes(new byte[17 << 20]);
        send(work, queue, "with a large one");

        work.createProducer(queue).send(tooLarge);

        assertThatThrownBy(work::commit).isInstanceOf(JMSException.class);
        assertThat(available(session.createConsumer(queue))).isEmpty();
    }

    @Test
    void propertiesKeepTheirTypesBetweenTheProtocols() throws Exception {
        Channel rabbit = rabbit();
        rabbit.queueDeclare(name, true, false, false, null);
        TextMessage sent = session.createTextMessage("from JMS");
        sent.setShortProperty("count", (short) 3);
        sent.setJMSCorrelationID("c-1");
        MessageProducer producer = session.createProducer(queue);
        producer.send(sent);
        GetResponse got = rabbit.basicGet(name, true);
        assertThat(Rabbit.text(got.getBody())).isEqualTo("from JMS");
        assertThat(got.getProps().getHeaders()).containsEntry("count", (short) 3);
        assertThat(got.getProps().getCorrelationId()).isEqualTo("c-1");

        MessageConsumer subscriber = session.createConsumer(topic, "price > 2.25");
        AMQP.BasicProperties typed = new AMQP.BasicProperties.Builder()
                .contentType("text/plain")
                .type("offer")
                .headers(Map.of("price", 2.5f))
                .build();
        rabbit.basicPublish("amq.topic", name, typed, "from 0-9-1".getBytes(UTF_8));
        Message offer = next(subscriber);
        assertThat(List.of(offer.getBody(String.class), offer.getJMSType(), offer.getObjectProperty("price")))
                .containsExactly("from 0-9-1", "offer", 2.5f);

        try (StompClient stomp = StompClient.open(STOMP_PORT).connect().subscribe("/queue/" + name)) {
            producer.send(sent);
            StompClient.Received frame = stomp.message();
            assertThat(List.of(frame.body(), frame.header("count"))).containsExactly("from JMS", "3");
            stomp.send("/topic/" + name, "from STOMP", "content-type:text/plain", "price:3", "akkord-types:price=int");
            assertThat(next(subscriber).getObjectProperty("price")).isEqualTo(3);
        }
    }

    @Test
    @Tag("faults")
    void rheaUsesEveryOutcomeAndRabbitMqsAddresses() throws Exception {
        Channel rabbit = rabbit();
        rabbit.queueDeclare("rhea-dead", true, false, false, null);
        rabbit.queueDeclare(
                "rhea jobs",
                true,
                false,
                false,
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "rhea-dead"));
        rabbit.queueBind("rhea jobs", "amq.direct", "a/b");

        Ran.of(new ProcessBuilder("/usr/bin/node", "outcomes.js", "" + PORT)
                        .directory(NodePackages.installed("rhea").toFile()))
                .succeeded();
    }

    @Test
    void wrongFramesGetTheirConditionAndASentence() throws IOException {
        new WrongFrames(PORT, name).checkEach();
    }

    @Test
    void framesWithRandomDamageEndOnlyTheirConnection() throws Exception {
        new WrongFrames(PORT, name).fuzz();

        send(session, topic, "the node still serves");
    }

    @Test
    void anotherLinksFlowOpensTheWindowForALargeMessageAndAnIdleClientGetsEmptyFrames() throws Exception {
        send(session, queue, "x".repeat(2_000));
        try (RawClient raw =
                new RawClient(PORT).start(RawClient.open().setMaxFrameSize(512).setIdleTimeout(400), 1)) {
            raw.write(
                    RawClient.frame(RawClient.receiver(0, name)),
                    RawClient.frame(RawClient.flow(0, 1)
                            .setHandle(0)
                            .setDeliveryCount(0)
                            .setLinkCredit(1)));
            assertThat(raw.await(Transfer.class).getMore()).isTrue();
            assertThat(raw.readFrame().isEmpty()).isTrue();
            raw.write(RawClient.frame(RawClient.receiver(1, "/topic/" + name)));
            int frames = 1;
            do
                raw.write(RawClient.frame(RawClient.flow(frames++, 1)
                        .setHandle(1)
                        .setDeliveryCount(0)
                        .setLinkCredit(0)));
            while (raw.await(Transfer.class).getMore());
            assertThat(frames).isGreaterThan(8);
        }

        assertThat(next(session.createConsumer(queue)).getJMSRedelivered())
                .as("after the broken connection")
                .isTrue();
    }

    /** Spring's JmsTemplate opens a consumer for each message. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void consumersWithTheSameSelectorLookAtTheBacklogOnce(boolean durable) throws Exception {
        String own = name + durable;
        Channel rabbit = rabbit();
        rabbit.queueDeclare(own, durable, false, false, null);
        Rabbit.send(rabbit, "", own, Collections.nCopies(1_000, "other").toArray(String[]::new));
        assertThat(rabbit.messageCount(own)).isEqualTo(1_000);
        for (int round = 0; round < 10; round++) {
            send(session, session.createQueue(own), "wanted");
            try (MessageConsumer consumer = session.createConsumer(session.createQueue(own), "text = 'wanted'")) {
                assertThat(texts(consumer, 1)).containsExactly("wanted");
            }
        }

        assertThat(node.run("queue", "describe", own).succeeded().out())
                .as("the totals of published, delivered and acknowledged messages")
                .containsPattern(" 1010 +1\\d{3} +10 ");
        assertThat(session.createConsumer(session.createQueue(own), "text IS NULL")
                        .receive(Jms.WITHIN_MILLIS))
                .isNotNull();
    }

    @Test
    void aMessageThatFailsTenTimesGoesToTheDefaultDeadLetterQueue() throws Exception {
        Session transacted = connect("jms.clientID=" + name).createSession(Session.SESSION_TRANSACTED);
        transacted.createDurableConsumer(topic, name).close();
        send(session, queue, name);
        send(session, topic, name);
        for (MessageConsumer consumer :
                List.of(transacted.createConsumer(queue), transacted.createDurableConsumer(topic, name))) {
            for (int delivery = 1; delivery <= 10; delivery++) {
                assertThat(deliveryCount(next(consumer))).isEqualTo(name + " " + delivery);
                transacted.rollback();
            }
        }

        assertThat(texts(session.createConsumer(session.createQueue("DLQ"), "text = '" + name + "'"), 2))
                .containsOnly(name);
        assertThat(rabbit().queueDeclare(name, true, false, false, null).getMessageCount())
                .isZero();
    }

    private static String deliveryCount(Message message) throws JMSException {
        return message.getBody(String.class) + " " + message.getIntProperty("JMSXDeliveryCount");
    }

    private Connection connect(String... options) throws JMSException {
        Connection connection = Jms.factory("amqp://127.0.0.1:" + PORT, options).createConnection();
        clients.add(connection);
        return Jms.started(connection);
    }

    private Channel rabbit() throws Exception {
        com.rabbitmq.client.Connection connection = Rabbit.factory(PORT).newConnection();
        clients.add(connection);
        return connection.createChannel();
    }
}
