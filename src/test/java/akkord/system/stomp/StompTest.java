package akkord.system.stomp;

import static akkord.system.stomp.StompClient.frame;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import akkord.system.Eventually;
import akkord.system.Pause;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.stomp.StompClient.Received;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** One open node, and clients that write frames by hand. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("stomp")
class StompTest {

    private static final int PORT = Ports.free();
    private static final Duration WITHIN = Duration.ofSeconds(90);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String[] DURABLE = {"durable:true", "auto-delete:false", "ack:client-individual"};

    private static RunningNode node;

    private final List<StompClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(
                folder.resolve("node"),
                "--stomp-port=" + PORT,
                "-Dbroker.num.partitions=3",
                // As after an upgrade from 0.3.0. SpaceTest has /topic/ in the joined space.
                "-Dbroker.space.joined=false",
                "-Dbroker.group.share.min.record.lock.duration.ms=1000",
                // A client that still writes when this time after its ERROR frame is over gets a reset.
                "-Dakkord.doors.close-timeout=90s",
                "-Dakkord.stomp.heart-beat-min=200ms");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void closeClients() {
        clients.forEach(StompClient::close);
        assertThat(node.logTail()).doesNotContain(" ERROR ", "Exception");
    }

    @Test
    void theNewestCommonVersionIsChosen() {
        assertThat(open().tryConnect("accept-version:1.0,1.1,2.0").headers()).containsEntry("version", "1.1");
        assertThat(open().write(frame("CONNECT", "")).read().headers()).containsEntry("version", "1.0");
        assertThat(open().tryConnect("accept-version:2.0").headers())
                .containsEntry("version", "1.0,1.1,1.2")
                .containsEntry("code", "INVALID_ARGUMENT");
    }

    @Test
    void anExchangeReachesItsSubscribersAndThroughAmqTopicThoseOfTopics() {
        StompClient one = connect().subscribe("/exchange/amq.fanout");
        StompClient durable = connect().subscribe("/exchange/amq.fanout/any", "x-queue-name:fanned-out", "ack:client");
        StompClient ofTopic = connect().subscribe("/topic/buried.*");
        StompClient worker = connect()
                .subscribe(
                        "/queue/to-bury",
                        "ack:client-individual",
                        "x-dead-letter-exchange:amq.topic",
                        "x-dead-letter-routing-key:buried.job");

        connect().send("/exchange/amq.fanout/key", "to all", "priority:3").send("/queue/to-bury", "job");
        worker.nack(worker.message(), "requeue:false");

        assertThat(one.message().headers()).contains(entry("akkord-key", "key"), entry("priority", "3"));
        assertThat(durable.bodies(1)).containsExactly("to all");
        assertThat(ofTopic.message().headers()).contains(entry("destination", "/topic/buried.job"));
        assertThat(connect()
                        .request("SEND", "", "destination:/exchange/absent/key")
                        .body())
                .contains("no exchange 'absent'");
    }

    @Test
    void aTopicSubscriptionGetsTheNewMessagesThatItsPatternMatchesInTheirPublishersOrder() {
        StompClient publisher = connect().send("/topic/shop.eu.old", "before");
        StompClient one = connect().subscribe("/topic/shop.*.paid");
        StompClient any = connect().subscribe("/exchange/amq.topic/shop.#");
        StompClient direct = connect().subscribe("/exchange/amq.direct/shop");

        for (String key : List.of("shop.eu.paid", "shop", "other", "shop.eu.x.paid", "shop.us.paid"))
            publisher.write(frame("SEND", key, "destination:/topic/" + key));
        publisher.send("/exchange/amq.direct/shop", "direct");

        assertThat(one.message().headers())
                .contains(entry("destination", "/topic/shop.eu.paid"), entry("subscription", "s"));
        assertThat(one.bodies(1)).containsExactly("shop.us.paid");
        assertThat(any.bodies(4)).containsExactly("shop.eu.paid", "shop", "shop.eu.x.paid", "shop.us.paid");
        assertThat(direct.bodies(1)).containsExactly("direct");
    }

    @Test
    void aRoutingRuleAppliesToConnectionsThatAlreadyPublish() {
        String destination = "/exchange/amq.direct/ruled";
        StompClient client = connect().subscribe(destination);
        Function<String, String> partitionOf = region ->
                client.send(destination, "", "region:" + region).message().header("akkord-partition");
        assertThat(partitionOf.apply("eu")).isEqualTo(partitionOf.apply("us"));

        node.run(
                        "topic",
                        "alter",
                        "amq.direct",
                        "--config=akkord.routing.by=header:region",
                        "--config=akkord.routing.values=eu:2,us:0")
                .succeeded();

        Eventually.holds(
                "the rule chooses the partitions",
                WITHIN,
                () -> partitionOf.apply("eu").equals("2")
                        && partitionOf.apply("us").equals("0"));
    }

    @Test
    void aTopicSubscriptionHonoursItsPrefetchAndRedeliversAfterNack() {
        StompClient reader = connect().subscribe("/topic/nacked", "ack:client-individual", "prefetch-count:1");
        connect().send("/topic/nacked", "a").send("/topic/nacked", "b").send("/topic/nacked", "c");

        Received again = reader.nack(reader.message()).message();
        Received second = reader.ack(again).message();

        assertThat(List.of(again.body(), again.header("redelivered"), second.body()))
                .containsExactly("a", "true", "b");
        assertThat(reader.nack(second, "requeue:false").bodies(1)).containsExactly("c");
    }

    @Test
    void aSubscriberThatDoesNotReadDelaysNoOtherAndLosesNothing() {
        int count = 600;
        String padding = "x".repeat(32 << 10);
        StompClient slow = connect().subscribe("/topic/flood");
        StompClient fast = connect().subscribe("/topic/flood");
        StompClient publisher = connect();

        for (int number = 0; number < count; number++) {
            publisher.write(frame("SEND", padding, "destination:/topic/flood", "number:" + number));
            if (number % 50 == 49) for (int read = 49; read >= 0; read--) assertNumber(fast, number - read);
        }
        for (int number = 0; number < count; number++) assertNumber(slow, number);
    }

    private static void assertNumber(StompClient reader, int number) {
        assertThat(reader.message().header("number")).isEqualTo("" + number);
    }

    @Test
    void aDurableSubscriptionKeepsItsMessagesUntilItIsDeleted() {
        StompClient publisher = connect();
        connect().subscribe("/topic/kept.*", DURABLE).call("DISCONNECT");
        publisher.send("/topic/kept.1", "a").send("/topic/unrelated", "x").send("/topic/kept.2", "b");

        StompClient second = connect().subscribe("/topic/kept.*", DURABLE);
        Received first = second.message();
        assertThat(List.of(first.body(), second.message().body())).containsExactly("a", "b");
        second.ack(first).call("DISCONNECT");

        StompClient third = connect().subscribe("/topic/kept.*", DURABLE);
        assertThat(third.message().headers())
                .contains(entry("destination", "/topic/kept.2"), entry("redelivered", "true"));
        third.call("UNSUBSCRIBE", "id:s", "durable:true");
        publisher.send("/topic/kept.3", "missed");
        third.subscribe("/topic/kept.*", DURABLE);
        publisher.send("/topic/kept.4", "new");
        assertThat(third.bodies(1)).containsExactly("new");
    }

    @Test
    void aDurableSubscriptionNeitherDropsAFailingMessageNorStopsBehindIt() {
        StompClient client = connect().subscribe("/topic/stubborn", DURABLE).send("/topic/stubborn", "failing");
        Received failing = client.message();
        for (int attempt = 0; attempt < 7; attempt++)
            failing = client.nack(failing).message();

        client.write(frame("SEND", "", "destination:/topic/unmatched").repeat(2500))
                .send("/topic/stubborn", "behind");

        assertThat(failing.header("x-delivery-count")).isEqualTo("7");
        assertThat(client.bodies(1)).containsExactly("behind");
    }

    @Test
    void aDurableSubscriptionHoldsAMessageLongerThanItsGroupsLock() throws Exception {
        try (Admin admin = Admin.create(kafka())) {
            AlterConfigOp lock = new AlterConfigOp(
                    new ConfigEntry("share.record.lock.duration.ms", "9000"), AlterConfigOp.OpType.SET);
            ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "subscription:s:/topic/held");
            admin.incrementalAlterConfigs(Map.of(group, List.of(lock))).all().get();
        }
        StompClient client = connect().subscribe("/topic/held", DURABLE).send("/topic/held", "slow");
        Received held = client.message();

        Pause.of(Duration.ofMillis(9500));

        assertThat(client.ack(held).send("/topic/held", "next").bodies(1)).containsExactly("next");
    }

    @Test
    void aQueueKeepsMessagesForItsConsumerAndTakesBackTheUnacknowledged() {
        StompClient publisher = connect();
        for (String body : List.of("a", "b", "c", "d")) publisher.send("/queue/jobs", body);

        StompClient first = connect().subscribe("/queue/jobs", "ack:client", "prefetch-count:3");
        assertThat(first.message().headers())
                .contains(entry("destination", "/queue/jobs"), entry("redelivered", "false"));
        first.ack(first.message());
        assertThat(first.bodies(2)).containsExactly("c", "d");
        first.close();

        StompClient second = connect().subscribe("/amq/queue/jobs");
        Received again = second.message();
        assertThat(List.of(
                        again.body(),
                        again.header("redelivered"),
                        second.message().body()))
                .containsExactly("c", "true", "d");
        second.call("DISCONNECT");
        assertOnlyLaterMessagesAreIn("/queue/jobs");
    }

    @Test
    void nackRequeuesAMessageOrMakesItADeadLetter() {
        StompClient dead = connect().subscribe("/queue/dead");
        StompClient worker = connect()
                .subscribe(
                        "/queue/failing",
                        "ack:client-individual",
                        "x-dead-letter-exchange:",
                        "x-dead-letter-routing-key:dead")
                .send("/queue/failing", "poison");

        Received again = worker.nack(worker.message()).message();
        assertThat(again.headers()).contains(entry("redelivered", "true"), entry("x-delivery-count", "1"));
        worker.nack(again, "requeue:false");

        assertThat(dead.bodies(1)).containsExactly("poison");
    }

    @Test
    void rabbitMqsHeadersSetPriorityAndDelay() {
        StompClient client = connect()
                .send("/queue/urgent", "later", "x-max-priority:5", "priority:5", "x-delay:3600000")
                .send("/queue/urgent", "low", "priority:1", "x-delay:-3600000")
                .send("/queue/urgent", "high", "priority:4");

        assertThat(client.subscribe("/queue/urgent").bodies(2)).containsExactly("high", "low");
        assertError(
                connect().request("SEND", "", "destination:/queue/urgent", "x-max-priority:9"),
                "ALREADY_EXISTS",
                "other options");
    }

    @Test
    void clientsOfOlderVersionsAcknowledgeByMessageId() {
        for (String version : List.of("1.0", "1.1")) {
            String queue = "/queue/old-" + version;
            connect().send(queue, "a", "path:c\\c\\\\temp");
            StompClient old = open().connect("accept-version:" + version);
            if (version.equals("1.0")) old.call("SUBSCRIBE", "destination:" + queue, "ack:client");
            else old.subscribe(queue, "ack:client");

            Received message = old.message();
            assertThat(message.header("path")).isEqualTo(version.equals("1.0") ? "c:\\temp" : "c\\c\\\\temp");
            old.call("ACK", "message-id:" + message.header("message-id"), "subscription:s");
            old.call("UNSUBSCRIBE", version.equals("1.0") ? "destination:" + queue : "id:s");
            assertOnlyLaterMessagesAreIn(queue);
        }
    }

    @Test
    void aReplyReachesTheTempQueueOfItsRequest() {
        StompClient server = connect().subscribe("/queue/requests");
        StompClient requester = connect().send("/queue/requests", "ping", "reply-to:/temp-queue/answers");

        String replyTo = server.message().header("reply-to");
        server.send(replyTo, "pong");

        assertThat(replyTo).startsWith("/reply-queue/");
        assertThat(requester.message())
                .satisfies(reply -> assertThat(List.of(reply.body(), reply.header("subscription")))
                        .containsExactly("pong", "/temp-queue/answers"));
        requester.call("DISCONNECT");
        awaitGone(replyTo.replace("/reply-queue/", ""));
        server.send(replyTo, "discarded without an error");
    }

    @Test
    void anAutoDeleteQueueGoesWithItsConsumer() {
        StompClient user = connect().subscribe("/queue/errors-user1", "auto-delete:true");
        StompClient application = connect().send("/queue/errors-user1", "a");

        assertThat(user.bodies(1)).containsExactly("a");
        user.close();
        awaitGone("errors-user1");
        application.send("/queue/errors-user1", "late");
        assertError(connect().request("SEND", "", "destination:/amq/queue/errors-user1"), "NOT_FOUND", "errors-user1");
    }

    private void awaitGone(String queue) {
        Eventually.holds("the queue is deleted", WITHIN, () -> {
            try (StompClient probe = StompClient.open(PORT).connect()) {
                return "NOT_FOUND"
                        .equals(probe.request("SEND", "", "destination:/amq/queue/" + queue)
                                .header("code"));
            }
        });
    }

    @Test
    void aTransactionTakesEffectOnlyAtItsCommit() {
        StompClient worker = connect().send("/queue/input", "task").subscribe("/queue/input", "ack:client");
        StompClient reader = connect().subscribe("/topic/output");
        Received task = worker.message();

        worker.call("BEGIN", "transaction:t")
                .send("/topic/output", "aborted", "transaction:t")
                .ack(task, "transaction:t");
        worker.call("ABORT", "transaction:t");
        worker.call("BEGIN", "transaction:t")
                .send("/topic/output", "committed", "transaction:t")
                .ack(task, "transaction:t");
        worker.call("BEGIN", "transaction:open").send("/topic/output", "never committed", "transaction:open");
        worker.send("/topic/output", "outside").call("COMMIT", "transaction:t").call("DISCONNECT");
        reader.send("/topic/output", "last");

        List<String> bodies = reader.bodies(3);
        assertThat(bodies)
                .containsExactlyInAnyOrder("outside", "committed", "last")
                .containsSubsequence("outside", "committed");
        assertOnlyLaterMessagesAreIn("/queue/input");
    }

    @Test
    void aCommitWhoseMessageIsRefusedAcknowledgesNothing() {
        StompClient worker = connect().send("/queue/unfinished", "task").subscribe("/queue/unfinished", "ack:client");

        worker.call("BEGIN", "transaction:t")
                .ack(worker.message(), "transaction:t")
                .send("/log/unfinished", "", "akkord-partition:99", "transaction:t");

        assertError(worker.request("COMMIT", "", "transaction:t"), "NOT_FOUND", "99");
        assertThat(connect().subscribe("/queue/unfinished").bodies(1)).containsExactly("task");
    }

    @Test
    void aCommitStoresItsMessagesForTopicsAndQueuesTogetherOrNotAtAll() {
        StompClient direct = connect().subscribe("/exchange/amq.direct/atomic");
        Function<String, StompClient> sent = body -> connect()
                .call("BEGIN", "transaction:t")
                .send("/log/atomic-log", body, "akkord-key:k", "transaction:t")
                .send("/exchange/amq.direct/atomic", body, "transaction:t")
                .send("/queue/atomic", body, "transaction:t");

        StompClient refused =
                sent.apply("rolled back").send("/log/atomic-log", "", "akkord-partition:99", "transaction:t");
        assertError(refused.request("COMMIT", "", "transaction:t"), "NOT_FOUND", "99");
        sent.apply("committed").call("COMMIT", "transaction:t");

        for (StompClient reader : List.of(
                direct,
                connect().subscribe("/log/atomic-log", "x-stream-offset:first"),
                connect().subscribe("/queue/atomic")))
            assertThat(reader.bodies(1)).containsExactly("committed");
    }

    @Test
    void framesThatArriveBeforeTheSocketClosesAreCarriedOut() {
        StompClient hasty = connect();
        List<String> bodies =
                IntStream.range(0, 1500).mapToObj(Integer::toString).toList();

        hasty.write(String.join(
                "",
                bodies.stream()
                        .map(body -> frame("SEND", body, "destination:/queue/hasty"))
                        .toList()));
        hasty.close();

        assertThat(connect().subscribe("/queue/hasty").bodies(bodies.size())).isEqualTo(bodies);
    }

    @Test
    void theNodeSendsHeartBeatsAndDisconnectsASilentConsumer() throws IOException {
        StompClient listening = open();
        assertThat(listening.tryConnect("heart-beat:0,1").header("heart-beat")).isEqualTo("200,0");
        assertThat(listening.readByte()).isEqualTo('\n');

        connect().send("/queue/frozen", "a");
        StompClient silent = open().write(frame("CONNECT", "", "accept-version:1.2", "heart-beat:500,0")
                + frame("SUBSCRIBE", "", "id:s", "destination:/queue/frozen", "ack:client"));
        Received last = silent.read();
        while (!last.command().equals("ERROR")) last = silent.read();

        assertError(last, "DEADLINE_EXCEEDED", "no heart-beat");
        assertThat(connect().subscribe("/queue/frozen").bodies(1)).containsExactly("a");
    }

    @Test
    void kafkaHttpAndGrpcReadWhatStompWritesWithItsHeaders() throws Exception {
        node.run("topic", "create", "written", "--partitions=2").succeeded();
        connect()
                .send("/log/written", "größe", "akkord-key:k", "akkord-partition:1", "trace:a\\cb\\nc")
                .send("/queue/for-kafka", "task", "trace:7");

        ConsumerRecord<String, String> record = firstRecord(new TopicPartition("written", 1));
        assertThat(List.of(record.key(), record.value())).containsExactly("k", "größe");
        assertThat(record.headers())
                .singleElement()
                .satisfies(header -> assertThat(header.value()).asString(UTF_8).isEqualTo("a:b\nc"));
        assertThat(firstRecord(new TopicPartition("for-kafka", 0))
                        .headers()
                        .lastHeader("trace")
                        .value())
                .asString()
                .isEqualTo("7");
        assertThat(node.run("consume", "written", "--from-beginning", "--max=1", "--json")
                        .out())
                .contains("trace", "a:b\\nc");
        URI stream = URI.create("http://" + node.server() + "/topics/written/stream?from=beginning&format=text");
        try (var lines = HTTP.send(HttpRequest.newBuilder(stream).build(), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            assertThat(lines.filter(line -> line.contains("größe")).findFirst().orElseThrow())
                    .contains("trace", "YTpiCmM=");
        }
    }

    @Test
    void stompReadsWhatKafkaHttpAndGrpcWriteWithItsHeaders() throws Exception {
        node.run("topic", "create", "read", "--partitions=1").succeeded();
        StompClient log = connect().subscribe("/log/read");
        StompClient queue = connect().subscribe("/queue/from-kafka");
        StompClient topic = connect().send("/topic/first", "creates the topic").subscribe("/topic/from.*");

        try (var producer = new KafkaProducer<>(kafka(), new StringSerializer(), new StringSerializer())) {
            for (String name : List.of("read", "from-kafka", "amq.topic")) {
                ProducerRecord<String, String> record = new ProducerRecord<>(name, "from.kafka", "a\0b");
                record.headers()
                        .add("trace", "a:b".getBytes(UTF_8))
                        .add("raw", new byte[] {-1, 0})
                        .add("ack", new byte[] {'x'});
                producer.send(record).get();
            }
        }
        for (StompClient reader : List.of(log, queue, topic)) {
            Received message = reader.message();
            assertThat(message.body()).isEqualTo("a\0b");
            assertThat(message.headers())
                    .contains(entry("trace", "a\\cb"), entry("raw-base64", "/wA="))
                    .doesNotContainKey("ack");
            assertThat(message.headers().values()).containsAnyOf("from.kafka", "/topic/from.kafka");
        }
        node.run("grpc\n".getBytes(UTF_8), "produce", "read", "--header=trace=8")
                .succeeded();
        assertThat(log.message().headers()).contains(entry("trace", "8"), entry("akkord-offset", "1"));
        HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + node.server() + "/topics/read"))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                "{\"records\":[{\"value\":1,\"headers\":[{\"key\":\"trace\",\"value\":\"OQ==\"}]}]}"))
                        .build(),
                HttpResponse.BodyHandlers.discarding());
        assertThat(log.message().headers()).containsEntry("trace", "9");
    }

    private static Map<String, Object> kafka() {
        return Map.of("bootstrap.servers", node.kafkaServer());
    }

    private static ConsumerRecord<String, String> firstRecord(TopicPartition partition) {
        try (var consumer = new KafkaConsumer<>(kafka(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            ConsumerRecord<String, String> first =
                    consumer.poll(WITHIN).iterator().next();
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            return first;
        }
    }

    @Test
    void aWebSocketCarriesOneFrameInEachMessage() {
        String large = "ü".repeat(300_000);
        try (StompSocket socket =
                StompSocket.open(HTTP.newWebSocketBuilder().subprotocols("v10.stomp", "v12.stomp"), uri())) {
            socket.send("CONNECT\naccept-version:1.2\n");
            socket.send("\n\0" + frame("SUBSCRIBE", "", "id:s", "destination:/topic/socket", "receipt:r"));
            assertThat(socket.subprotocol()).isEqualTo("v12.stomp");
            assertThat(socket.next()).startsWith("CONNECTED\n");
            assertThat(socket.next()).isEqualTo("RECEIPT\nreceipt-id:r\n\n\0");

            socket.send(frame("SEND", large, "destination:/topic/socket"));
            assertThat(socket.next()).startsWith("MESSAGE\n").endsWith("\n\n" + large + "\0");
            connect().write("SEND\ndestination:/topic/socket\n\n").write(new byte[] {-1, 0});
            assertThat(socket.next()).startsWith(StompSocket.BINARY + "MESSAGE\n");

            socket.send(frame("ACK", "", "id:unknown"));
            assertThat(socket.next()).startsWith("ERROR\n");
            assertThat(socket.next()).isEqualTo(StompSocket.CLOSED + WebSocket.NORMAL_CLOSURE);
        }
    }

    @Test
    void webSocketsThatDoNotReadWaitForTheBudgetInsteadOfFillingTheHeap() throws IOException {
        String large = "x".repeat(900_000);
        for (int count = 0; count < 50; count++) subscribeAndNeverRead("/topic/large-frames");
        StompClient reader = connect().subscribe("/topic/large-frames");

        for (int count = 0; count < 8; count++) reader.send("/topic/large-frames", large);

        assertThat(reader.bodies(8)).containsOnly(large);
        Eventually.holds(
                "deliveries wait, or have waited",
                WITHIN,
                () -> metrics(
                                "akkord_memory_(waiting_requests|evictions_total).*(http_records|queue_messages).* [1-9].*")
                        > 0);
    }

    /** The JDK's WebSocket has no way to shrink its receive buffer. */
    private void subscribeAndNeverRead(String destination) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4096);
        socket.connect(new InetSocketAddress(uri().getHost(), uri().getPort()));
        StompClient client = new StompClient(socket);
        clients.add(client);
        client.write("GET /stomp HTTP/1.1\r\nHost: 127.0.0.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
        skipUntil(client, "\r\n\r\n");
        String frames =
                frame("CONNECT", "") + frame("SUBSCRIBE", "", "destination:" + destination, "receipt:subscribed");
        byte[] maskedWithZeros = {(byte) 0x81, (byte) (0x80 | frames.length()), 0, 0, 0, 0};
        skipUntil(client.write(maskedWithZeros).write(frames), "subscribed");
    }

    private static void skipUntil(StompClient client, String end) throws IOException {
        for (StringBuilder read = new StringBuilder(); read.indexOf(end) < 0; ) {
            int next = client.readByte();
            assertThat(next).as("after %s", read).isNotNegative();
            read.append((char) next);
        }
    }

    @Test
    void aPageOfAnotherSiteGetsNoWebSocket() {
        assertThatThrownBy(() ->
                        StompSocket.open(HTTP.newWebSocketBuilder().header("Origin", "http://other.example"), uri()))
                .cause()
                .isInstanceOfSatisfying(WebSocketHandshakeException.class, refused -> assertThat(
                                refused.getResponse().statusCode())
                        .isEqualTo(403));
    }

    private static URI uri() {
        return URI.create("ws://" + node.server() + "/stomp");
    }

    @Test
    void badInputGetsAnErrorWithItsCauseAfterTheEarlierReceipts() throws IOException {
        String subscribe = frame("SUBSCRIBE", "", "id:1", "destination:/topic/quiet");
        Map<String, String> causes = Map.ofEntries(
                entry(frame("SEND", "x".repeat(3 << 20), "destination:/queue/bad"), "body-size-max"),
                entry("SEND\ncontent-length:2000000\n\n", "body-size-max"),
                entry("SEND\nendless:" + "x".repeat(200_000), "headers-size-max"),
                entry(frame("SEND", "x".repeat(1 << 20), "destination:/topic/large"), "max.message.bytes"),
                entry(frame("MESSAGE", ""), "no command"),
                entry(frame("CONNECT", ""), "established already"),
                entry(frame("SEND", ""), "needs the header destination"),
                entry(frame("SEND", "", "destination:/nowhere/x"), "unknown destination"),
                entry(frame("SEND", "", "destination:/queue/" + "x".repeat(256)), "255 bytes"),
                entry(frame("SEND", "", "destination:/queue/bad", "priority:high"), "header priority"),
                entry(frame("SEND", "", "destination:/topic/x", "x-delay:5"), "only a queue delays"),
                entry(frame("SEND", "", "destination:/topic/x", "transaction:none"), "is not open"),
                entry(frame("SUBSCRIBE", "", "id:1", "destination:/log/missing"), "missing"),
                entry(frame("SUBSCRIBE", "", "id:1", "destination:/amq/queue/missing"), "no queue"),
                entry(frame("SUBSCRIBE", "", "id:1", "destination:/topic/x", "ack:never"), "header ack"),
                entry(subscribe + subscribe, "already"),
                entry(frame("UNSUBSCRIBE", "", "id:1"), "no subscription"),
                entry(frame("ACK", "", "id:1-2-3"), "waits for an acknowledgement"),
                entry(
                        frame("BEGIN", "", "transaction:t")
                                + frame("SEND", "x".repeat(1 << 20), "destination:/topic/x", "transaction:t")
                                        .repeat(9),
                        "transaction-size-max"));

        for (Map.Entry<String, String> bad : causes.entrySet()) {
            StompClient client = connect()
                    .write(frame("SEND", "good", "destination:/queue/bad", "receipt:good")
                            + bad.getKey()
                            + frame("SEND", "too late", "destination:/queue/after-error"));
            assertThat(client.read().headers()).as(bad.getValue()).containsEntry("receipt-id", "good");
            assertThat(client.read().body()).contains(bad.getValue());
            assertThat(client.readByte()).isEqualTo(-1);
        }
        assertError(open().request("SEND", "", "destination:/queue/bad"), "FAILED_PRECONDITION", "first frame");
        assertThat(connect().subscribe("/queue/bad").bodies(causes.size())).containsOnly("good");
    }

    @Test
    void randomFramesGetReceiptsInOrderOrAnErrorThatBlamesTheClient() {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        List<String> commands =
                List.of("SEND", "SEND", "SUBSCRIBE", "UNSUBSCRIBE", "ACK", "NACK", "BEGIN", "COMMIT", "ABORT");
        List<String> headers = List.of(
                "destination:/topic/fuzz.*",
                "destination:/queue/fuzz",
                "destination:/log/amq.topic",
                "destination:/queue/",
                "id:1",
                "id:2",
                "id:",
                "transaction:t",
                "ack:client",
                "prefetch-count:1",
                "prefetch-count:-1",
                "requeue:maybe",
                "reply-to:/temp-queue/r",
                "akkord-partition:99",
                "expiration:x",
                "content-length:0",
                "a:\\t",
                "durable:false");
        for (int round = 0; round < 150; round++)
            try (StompClient client = StompClient.open(PORT).connect("accept-version:1." + random.nextInt(3))) {
                client.write(frame("BEGIN", "", "transaction:t"));
                for (int number = 0; number < 6; number++) {
                    List<String> chosen = new ArrayList<>(List.of("receipt:" + number));
                    for (int count = random.nextInt(4); count > 0; count--)
                        chosen.add(headers.get(random.nextInt(headers.size())));
                    chosen.addAll(List.of("destination:/topic/fuzz.a", "id:" + number));
                    client.write(
                            frame(commands.get(random.nextInt(commands.size())), "", chosen.toArray(String[]::new)));
                }
                for (int number = 0; number < 6; ) {
                    Received next = client.read();
                    if (next.command().equals("MESSAGE")) continue;
                    assertThat(next.header("receipt-id"))
                            .as("-Dseed=%d: %s", seed, next)
                            .isEqualTo("" + number++);
                    assertThat(next.header("code"))
                            .as("-Dseed=%d: %s", seed, next)
                            .isNotIn("INTERNAL", "UNKNOWN");
                    if (next.command().equals("ERROR")) break;
                }
            }
    }

    @Test
    void closedConnectionsLeaveNoMemoryCounted() {
        connect()
                .subscribe("/topic/counted", "ack:client")
                .write("SEND\ncontent-length:900000\n\nunfinished")
                .close();

        String pools = "akkord_memory_held_bytes.*\"(door_\\w+|receiving|http_records)\".*";
        Eventually.holds(
                "the door holds nothing", WITHIN, () -> metrics("(akkord_stomp_connections|" + pools + ") 0") == 5);
    }

    /** How many lines of the node's metrics match. */
    private static long metrics(String pattern) throws Exception {
        HttpRequest scrape = HttpRequest.newBuilder(URI.create("http://" + node.server() + "/metrics"))
                .build();
        return HTTP.send(scrape, HttpResponse.BodyHandlers.ofLines())
                .body()
                .filter(line -> line.matches(pattern))
                .count();
    }

    private void assertOnlyLaterMessagesAreIn(String queue) {
        assertThat(connect().send(queue, "later").subscribe(queue).bodies(1)).containsExactly("later");
    }

    private static void assertError(Received frame, String code, String cause) {
        assertThat(frame.header("code")).as("%s", frame).isEqualTo(code);
        assertThat(frame.body()).contains(cause);
    }

    private StompClient open() {
        clients.add(StompClient.open(PORT));
        return clients.get(clients.size() - 1);
    }

    private StompClient connect() {
        return open().connect();
    }
}
