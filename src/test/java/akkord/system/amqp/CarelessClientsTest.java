package akkord.system.amqp;

import static akkord.system.amqp.Rabbit.WITHIN;
import static akkord.system.amqp.Rabbit.consume;
import static akkord.system.amqp.Rabbit.send;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit.Inbox;
import akkord.system.amqp10.RawReceiver;
import akkord.system.stomp.StompClient;
import akkord.system.stomp.StompSocket;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.SocketFactory;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of queues that do not acknowledge or do not read, at a node with a small memory budget. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("amqp")
class CarelessClientsTest {

    private static final int PORT = Ports.free();
    private static final int STOMP_PORT = Ports.free();
    private static final int WEBSOCKET_PORT = Ports.free();

    /** More unacknowledged messages than the budget's pool for connections holds, at any door. */
    private static final int MANY = 120_000;

    private static RunningNode node;

    private final List<Connection> connections = new ArrayList<>();
    private volatile CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);
    private final List<AutoCloseable> otherClients = new ArrayList<>();
    private Channel channel;
    private String name;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(
                folder.resolve("node"),
                "--amqp-port=" + PORT,
                "--stomp-listeners=GRPC://:" + STOMP_PORT + ",GRPC+ws://:" + WEBSOCKET_PORT,
                "-Dakkord.stomp.prefetch-max=" + MANY,
                "-Dakkord.stomp.body-size-max=4m",
                "-Dakkord.memory.heap-size-max=16m",
                "-Dakkord.memory.direct-size-max=16m",
                "-Dakkord.memory.stalled-after=2s");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void open(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        channel = connect(Rabbit.factory(PORT)).createChannel();
        channel.queueDeclare(name, true, false, false, null);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable client : otherClients) client.close();
        reading.complete(null);
        connections.forEach(Connection::abort);
        assertThat(node.logTail()).doesNotContain(" ERROR ", "Exception");
    }

    @Test
    void aConsumerWithoutPrefetchIsPausedUntilItAcknowledgesAndOthersGoOn() throws Exception {
        for (int count = 0; count < MANY; count++) send(channel, "", name, "");
        assertThat(channel.messageCount(name)).isEqualTo(MANY);
        Channel greedy = connect(Rabbit.factory(PORT)).createChannel();
        Inbox inbox = consume(greedy, name, false);
        inbox.bodies(20_000);

        try (StompClient stomp = StompClient.open(STOMP_PORT).connect()) {
            stomp.subscribe("/queue/" + name, "ack:client").bodies(10_000);
            roundTrip();
            assertThat(channel.messageCount(name)).isGreaterThan(MANY / 4);
        }

        for (int count = 20_000; count < MANY; count++) {
            if (count % 1_000 == 0) greedy.basicAck(count, true);
            inbox.next();
        }
    }

    @Test
    void workersThatDoNotReadTheirSocketsStayConnectedAndGetEveryMessageWhole() throws Exception {
        int workers = 6;
        int prefetch = 4;
        List<Inbox> inboxes = new ArrayList<>();
        for (int worker = 0; worker < workers; worker++) {
            ConnectionFactory factory = Rabbit.factory(PORT);
            factory.setSocketFactory(new PausingSockets());
            Channel own = connect(factory).createChannel();
            own.basicQos(prefetch);
            inboxes.add(consume(own, name, false));
        }
        reading = new CompletableFuture<>();
        long evictions = evictions();
        for (int number = 0; number < workers * prefetch; number++)
            channel.basicPublish("", name, null, body(number, 3 << 20));

        Eventually.holds("the workers hold all messages", WITHIN, () -> channel.messageCount(name) == 0);
        Eventually.holds("the node has needed their memory", WITHIN, () -> evictions() >= evictions + 3);
        roundTrip();
        reading.complete(null);

        List<Integer> numbers = new ArrayList<>();
        for (Inbox inbox : inboxes)
            for (int count = 0; count < prefetch; count++) {
                Delivery next = inbox.next();
                numbers.add((int) next.getBody()[0]);
                assertThat(Arrays.equals(next.getBody(), body(next.getBody()[0], 3 << 20)))
                        .isTrue();
                assertThat(next.getEnvelope().isRedeliver()).isFalse();
            }
        assertThat(numbers).doesNotHaveDuplicates();
        assertThat(connections).allMatch(Connection::isOpen);
    }

    @Test
    void workersOfStompAndJmsThatDoNotReadStayConnectedToo() throws Exception {
        int prefetch = 3;
        List<Callable<String>> workers = new ArrayList<>();
        for (int pair = 0; pair < 5; pair++) {
            Socket socket = new PausingSockets().createSocket();
            socket.connect(new InetSocketAddress("127.0.0.1", STOMP_PORT));
            StompClient stomp = closedLater(new StompClient(socket))
                    .connect()
                    .subscribe("/queue/" + name, "ack:client", "prefetch-count:" + prefetch);
            workers.add(() -> stomp.message().body());
            workers.add(closedLater(new RawReceiver(PORT, name, prefetch))::nextBody);
        }
        long evictions = evictions();

        for (int number = 0; number < workers.size() * prefetch; number++) send(channel, "", name, text(number));
        Eventually.holds(
                "the node has needed their memory", WITHIN, () -> evictions() >= evictions + workers.size() - 2);
        roundTrip();

        List<Callable<List<Integer>>> readers = new ArrayList<>();
        for (Callable<String> worker : workers)
            readers.add(() -> {
                List<Integer> numbers = new ArrayList<>();
                while (numbers.size() < prefetch) {
                    String body = worker.call();
                    int number = Integer.parseInt(body.substring(0, body.indexOf(' ')));
                    assertThat(body.equals(text(number))).isTrue();
                    numbers.add(number);
                }
                return numbers;
            });
        assertThat(together(readers).stream().flatMap(List::stream)).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void workersOverWebSocketThatDoNotReadGetEachFrameAsOneTextMessage(boolean atHttpPort) throws Exception {
        URI uri = URI.create("ws://" + (atHttpPort ? node.server() : "127.0.0.1:" + WEBSOCKET_PORT) + "/stomp");
        String queue = name + atHttpPort;
        String body = "a€😀".repeat(400_000);
        reading = new CompletableFuture<>();
        List<Callable<String>> workers = new ArrayList<>();
        while (workers.size() < 4) {
            StompSocket socket =
                    closedLater(StompSocket.open(HttpClient.newHttpClient().newWebSocketBuilder(), uri));
            socket.send(StompClient.frame("CONNECT", "", "accept-version:1.2", "host:/"));
            socket.send(StompClient.frame(
                    "SUBSCRIBE",
                    "",
                    "id:s",
                    "destination:/queue/" + queue,
                    "ack:client",
                    "prefetch-count:3",
                    "receipt:1"));
            assertThat(socket.next() + socket.next()).contains("RECEIPT");
            socket.pauseUntil(reading);
            workers.add(() -> socket.next().replaceFirst("(?s)^MESSAGE.*?\n\n", ""));
        }
        long evictions = evictions();
        for (int count = 0; count < 3 * workers.size(); count++) send(channel, "", queue, body);

        readAfterEvictions(evictions, workers, Collections.nCopies(3, body + "\0"));
    }

    @Test
    void subscribersOfATopicThatDoNotReadGetEveryRecordWhole() throws Exception {
        node.run("topic", "create", "large-log", "--partitions=1", "--config=max.message.bytes=5000000")
                .succeeded();
        List<Callable<String>> workers = new ArrayList<>();
        for (int number = 0; number < 6; number++) {
            Socket socket = new PausingSockets().createSocket();
            socket.connect(new InetSocketAddress("127.0.0.1", STOMP_PORT));
            StompClient stomp = closedLater(new StompClient(socket))
                    .connect()
                    .subscribe("/log/large-log", "id:" + number, "ack:client", "durable:" + (number % 2 == 0));
            workers.add(() -> stomp.message().body());
        }
        long evictions = evictions();
        List<String> bodies = List.of(text(0), text(1), "small", text(2), text(3));
        StompClient publisher = closedLater(StompClient.open(STOMP_PORT)).connect();
        for (String body : bodies) publisher.send("/log/large-log", body);

        readAfterEvictions(evictions, workers, bodies);
    }

    @ParameterizedTest
    @ValueSource(strings = {"copy", "move"})
    void browsingAndDrainingLinksThatDoNotReadGetTheirMessagesWhole(String distribution) throws Exception {
        String queue = name + distribution;
        String body = text(0).repeat(2);
        channel.queueDeclare(queue, true, false, false, null);
        for (int count = 0; count < 5; count++) send(channel, "", queue, body);
        assertThat(channel.messageCount(queue)).isEqualTo(5);
        long evictions = evictions();
        List<Callable<String>> workers = new ArrayList<>();
        while (workers.size() < 4)
            workers.add(closedLater(new RawReceiver(PORT, queue, 1, distribution, true))::nextBody);

        readAfterEvictions(evictions, workers, List.of(body));
    }

    @Test
    void aBrowserGoesOnIfTheMessageThatItHasNotReadIsConsumed() throws Exception {
        send(channel, "", name, text(0).repeat(2), "next");
        assertThat(channel.messageCount(name)).isEqualTo(2);
        channel.queueDeclare(name + "-other", true, false, false, null);
        RawReceiver browser = closedLater(new RawReceiver(PORT, name, 5, "copy", false));
        long evictions = evictions();
        Eventually.holds("the browser's message was dropped", WITHIN, () -> {
            send(channel, "", name + "-other", "needs memory");
            channel.basicGet(name + "-other", true);
            return evictions() > evictions;
        });
        channel.basicGet(name, true);

        assertThat(browser.nextBody()).hasSize(4).isEqualTo("next");
    }

    private void readAfterEvictions(long before, List<Callable<String>> workers, List<String> bodies) throws Exception {
        Eventually.holds("the node has needed their memory", WITHIN, () -> evictions() >= before + 2);
        roundTrip();
        reading.complete(null);
        List<Callable<Boolean>> readers = new ArrayList<>();
        for (Callable<String> worker : workers)
            readers.add(() -> {
                for (String body : bodies) if (!body.equals(worker.call())) return false;
                return true;
            });
        assertThat(together(readers)).as(node.logTail()).containsOnly(true);
    }

    /** Returns about 3 MB that begin with the number. */
    static String text(int number) {
        return number + " " + Base64.getEncoder().encodeToString(body(number, 2_300_000));
    }

    static <T> List<T> together(List<Callable<T>> tasks) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<T> results = new ArrayList<>();
            for (Future<T> each : threads.invokeAll(tasks)) results.add(each.get());
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    private <T extends AutoCloseable> T closedLater(T client) {
        otherClients.add(client);
        return client;
    }

    private static long evictions() throws IOException {
        return metrics()
                .lines()
                .filter(line -> line.matches("akkord_memory_evict.*queue_messages.*"))
                .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static String metrics() throws IOException {
        try (InputStream page =
                URI.create("http://" + node.server() + "/metrics").toURL().openStream()) {
            return Rabbit.text(page.readAllBytes());
        }
    }

    /** A new client sends a message through a durable queue. */
    private void roundTrip() throws Exception {
        Channel own = connect(Rabbit.factory(PORT)).createChannel();
        own.queueDeclare(name + "-other", true, false, false, null);
        send(own, "", name + "-other", "hello");
        assertThat(consume(own, name + "-other", true).bodies(1)).containsExactly("hello");
    }

    private Connection connect(ConnectionFactory factory) throws Exception {
        connections.add(factory.newConnection());
        return connections.get(connections.size() - 1);
    }

    static byte[] body(int number, int bytes) {
        byte[] body = new byte[bytes];
        new Random(number).nextBytes(body);
        body[0] = (byte) number;
        return body;
    }

    /** Sockets with a small buffer, which are not read while {@link #reading} is incomplete. */
    private final class PausingSockets extends SocketFactory {

        @Override
        public Socket createSocket() throws IOException {
            Socket socket = new Socket() {
                @Override
                public InputStream getInputStream() throws IOException {
                    return new FilterInputStream(super.getInputStream()) {
                        @Override
                        public int read(byte[] bytes, int from, int length) throws IOException {
                            reading.join();
                            return super.read(bytes, from, length);
                        }
                    };
                }
            };
            socket.setReceiveBufferSize(64 << 10);
            return socket;
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }
    }
}
