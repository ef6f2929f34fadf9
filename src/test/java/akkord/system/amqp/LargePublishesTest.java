package akkord.system.amqp;

import static akkord.system.amqp.CarelessClientsTest.body;
import static akkord.system.amqp.CarelessClientsTest.text;
import static akkord.system.amqp.CarelessClientsTest.together;
import static akkord.system.amqp.Rabbit.WITHIN;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp10.Jms;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.Channel;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Clients that together publish more than the node's memory budget holds. This node disconnects no stalled client, because a pause of the
 * tests' JVM makes every publisher stall in the middle of its message.
 */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("amqp")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class LargePublishesTest {

    private static final int PORT = Ports.free();
    private static final int STOMP_PORT = Ports.free();

    private static final int IDLE_CHANNELS = 45;

    private static RunningNode node;

    private final List<AutoCloseable> clients = new ArrayList<>();
    private Channel channel;
    private String name;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(
                folder.resolve("node"),
                "--amqp-port=" + PORT,
                "--stomp-port=" + STOMP_PORT,
                "-Dakkord.stomp.body-size-max=4m",
                "-Dakkord.memory.heap-size-max=16m",
                "-Dakkord.memory.direct-size-max=16m",
                "-Dakkord.exchanges.alarm-interval=50ms",
                "-Dakkord.memory.stalled-after=1h");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void open(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        channel = connect();
        channel.queueDeclare(name, true, false, false, null);
    }

    /** A connection whose publish hangs cannot be closed. */
    @AfterEach
    @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void close() throws Exception {
        for (AutoCloseable client : clients) client.close();
        assertThat(node.logTail()).doesNotContain(" ERROR ", "Exception");
    }

    @Test
    void largePublishesOfManyClientsWaitForMemoryAndAreAllConfirmed() throws Exception {
        List<Callable<Boolean>> publishers = new ArrayList<>();
        for (int publisher = 0; publisher < 8; publisher++) {
            Channel own = connect();
            byte[] body = body(publisher, (1 + publisher) << 20);
            own.confirmSelect();
            publishers.add(() -> {
                for (int count = 0; count < 3; count++) own.basicPublish("", name, null, body);
                return own.waitForConfirms(WITHIN.toMillis());
            });
        }

        assertThat(together(publishers)).containsOnly(true);

        assertThat(channel.queueDelete(name).getMessageCount()).isEqualTo(3 * publishers.size());
    }

    /** The connections and their waiting messages alone raise the alarm, so it can end only by a publish. */
    @Test
    void publishesGoOnDuringTheAlarmThatTheirOwnMessagesHaveRaised() throws Exception {
        byte[] body = body(0, 500_000);
        List<Callable<Boolean>> publishers = new ArrayList<>();
        for (int publisher = 0; publisher < 150; publisher++) {
            Channel own = connect();
            for (int idle = 0; idle < IDLE_CHANNELS; idle++) own.getConnection().createChannel();
            own.confirmSelect();
            publishers.add(() -> {
                for (int count = 0; count < 2; count++) own.basicPublish("", name, null, body);
                return own.waitForConfirms(WITHIN.toMillis());
            });
        }

        assertThat(together(publishers)).containsOnly(true);

        assertThat(channel.queueDelete(name).getMessageCount()).isEqualTo(2 * publishers.size());
    }

    @Test
    void largePublishesOverStompAndJmsWaitForMemoryToo() throws Exception {
        String body = text(0);
        List<Callable<Object>> publishers = new ArrayList<>();
        for (int pair = 0; pair < 6; pair++) {
            StompClient stomp = closedLater(StompClient.open(STOMP_PORT)).connect();
            publishers.add(() -> stomp.send("/queue/" + name, body).send("/queue/" + name, body));
            Session jms = closedLater(Jms.factory("amqp://127.0.0.1:" + PORT).createConnection())
                    .createSession();
            MessageProducer producer = jms.createProducer(jms.createQueue(name));
            publishers.add(() -> {
                for (int count = 0; count < 2; count++) producer.send(jms.createTextMessage(body));
                return producer;
            });
        }

        together(publishers);

        assertThat(channel.queueDelete(name).getMessageCount()).isEqualTo(2 * publishers.size());
    }

    private Channel connect() throws Exception {
        return closedLater(Rabbit.factory(PORT).newConnection()).createChannel();
    }

    private <T extends AutoCloseable> T closedLater(T client) {
        clients.add(client);
        return client;
    }
}
