package akkord.system.mqtt;

import static akkord.system.mqtt.MqttSocket.client;
import static akkord.system.mqtt.Packet.CLOSED;
import static akkord.system.mqtt.Packet.CONNACK;
import static akkord.system.mqtt.Packet.DISCONNECT;
import static akkord.system.mqtt.Packet.PUBACK;
import static akkord.system.mqtt.Packet.PUBCOMP;
import static akkord.system.mqtt.Packet.PUBREC;
import static akkord.system.mqtt.Packet.PUBREL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import akkord.protocol.codec.PartitionHash;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.ListMqttClientsRequest;
import akkord.protocol.grpc.v1.ListMqttRetainedRequest;
import akkord.protocol.grpc.v1.MqttMethods;
import akkord.protocol.grpc.v1.MqttRetainedLevel;
import akkord.protocol.grpc.v1.MqttRoute;
import akkord.protocol.grpc.v1.SetMqttRouteRequest;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.mqtt.MqttSocket.Options;
import com.google.common.collect.Lists;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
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

/** One open node. To show that a message does not come, a test publishes a later one from the same client, which must come first. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("mqtt")
class MqttTest {

    private static final int PORT = Ports.free();
    private static final Duration WITHIN = Duration.ofSeconds(90);
    private static final int NO_LOCAL = 0x04;
    private static final int RETAIN_AS_PUBLISHED = 0x08;
    private static final int RETAINED_IF_NEW = 0x10;
    private static final int NO_RETAINED = 0x20;

    private static RunningNode node;
    private static AkkordClient admin;

    private final List<MqttSocket> sockets = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = RunningNode.start(
                folder.resolve("node"),
                "--mqtt-port=" + PORT,
                "-Dbroker.num.partitions=3",
                "-Dakkord.mqtt.sweep-interval=200ms",
                // After this time a returning client would continue from an older checkpoint, and get duplicates.
                "-Dakkord.mqtt.handover-timeout=90s",
                "-Dakkord.mqtt.receive-maximum=50",
                "-Dakkord.mqtt.packet-size-max=6MiB",
                "-Dakkord.mqtt.retained-size-max=3MiB",
                "-Dakkord.shared-reader.inbox-size-max=64KiB");
        admin = new AkkordClient(ServerAddress.parse(node.server()), WITHIN);
        writeToTheDefaultTopicBeforeTheFirstConnect();
        Eventually.holds("the topics are created", WITHIN, () -> {
            try (MqttSocket first = MqttSocket.open(PORT)) {
                return first.tryConnect(client("")).code() == 0;
            }
        });
    }

    /** As on a standby site. Every test then shows that clients are served, and do not get the older record. */
    private static void writeToTheDefaultTopicBeforeTheFirstConnect() throws Exception {
        Map<String, Object> kafka = Map.of("bootstrap.servers", node.kafkaServer());
        try (Admin topics = Admin.create(kafka);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer())) {
            topics.createTopics(List.of(new NewTopic("mqtt", 3, (short) 1)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("mqtt", "home/old/temp", "older"))
                    .get();
        }
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @AfterEach
    void closeSockets() {
        sockets.forEach(MqttSocket::close);
        assertThat(node.logTail()).doesNotContain(" ERROR ", "Exception");
    }

    @Test
    void aSubscriberGetsTheNewMatchingMessagesInTheirPublishersOrderAtTheLowerQos() {
        for (boolean isV3 : List.of(false, true)) {
            MqttSocket publisher =
                    connect(isV3 ? client("").version3() : client("")).publish("home/old/temp", "before");
            MqttSocket one = connect(isV3 ? client("").version3() : client("")).subscribe("home/+/temp", 1);
            MqttSocket all = connect(client("")).subscribe("home/#", 2).subscribe("#", NO_RETAINED);

            publisher
                    .publish("$home/a/temp", "hidden")
                    .publish("home/a/temp", "0", 0, false)
                    .publish("home", "1", 1, false);
            publisher.publish("home/a/b/temp", "2", 2, false).publish("home//temp", "3", 2, false);

            assertThat(one.take(2))
                    .extracting(each -> each.topic, Packet::qos)
                    .containsExactly(tuple("home/a/temp", 0), tuple("home//temp", 1));
            assertThat(all.take(4))
                    .extracting(each -> each.payload, Packet::qos)
                    .containsExactly(tuple("0", 0), tuple("1", 1), tuple("2", 2), tuple("3", 2));
        }
    }

    @Test
    void aClientThatSendsEverythingAtOnceAndClosesIsStillServed() {
        MqttSocket subscriber = connect(client("")).subscribe("hasty", 0);
        MqttSocket hasty = open();
        Bytes all = client("").packet();
        for (int number = 0; number < 3000; number++)
            all.raw(hasty.publishPacket("hasty", "" + number, 0, 0, Bytes.of()).array());

        assertThat(hasty.write(all.add(0xE0, 0)).read().type).isEqualTo(CONNACK);
        hasty.close();

        assertThat(subscriber.payloads(3000)).isEqualTo(numbers(3000));
    }

    @Test
    void thePropertiesOfAMessageReachItsSubscribers() {
        MqttSocket subscriber = connect(client(""));
        subscriber.trySubscribe("props/+", 1, Bytes.of(0x0B, 7));
        subscriber.trySubscribe("props/#", 0, Bytes.of(0x0B, 0x80, 1));
        Bytes properties = Bytes.of(0x01, 1, 0x02)
                .four(600)
                .add(0x03)
                .text("text/plain")
                .add(0x08)
                .text("reply/1")
                .add(0x09)
                .text("c");
        properties
                .add(0x26)
                .text("k")
                .text("1")
                .add(0x26)
                .text("content-type")
                .text("own")
                .add(0x26)
                .text("k")
                .text("2");

        connect(client("")).tryPublish("props/größe", "ü", properties);

        Packet got = subscriber.message();
        assertThat(List.of(
                        got.topic,
                        got.payload,
                        got.property(0x01),
                        got.property(0x03),
                        got.property(0x08),
                        got.property(0x09)))
                .containsExactly("props/größe", "ü", "1", "text/plain", "reply/1", "c");
        assertThat(got.property(0x26)).isEqualTo("k=1,content-type=own,k=2");
        assertThat(got.properties.get(0x0B)).containsExactlyInAnyOrder("7", "128");
        assertThat(Integer.parseInt(got.property(0x02))).isBetween(400, 600);
    }

    @Test
    void theOptionsOfASubscriptionApply() {
        MqttSocket client = connect(client("")).publish("options/kept", "old", 1, true);
        client.subscribe("options/own", 1 | NO_LOCAL)
                .subscribe("options/kept", 1 | RETAIN_AS_PUBLISHED | RETAINED_IF_NEW);
        assertThat(client.payloads(1)).containsExactly("old");
        client.subscribe("options/kept", 1 | RETAIN_AS_PUBLISHED | RETAINED_IF_NEW)
                .subscribe("options/plain", 1);

        client.publish("options/own", "own")
                .publish("options/kept", "new", 1, true)
                .publish("options/plain", "plain", 1, true);

        assertThat(client.take(2))
                .extracting(each -> each.payload, Packet::isRetained)
                .containsExactly(tuple("new", true), tuple("plain", false));
        assertThat(List.of(
                        client.unsubscribe("options/kept").code(),
                        client.unsubscribe("options/kept").code()))
                .containsExactly(0, 0x11);
        assertThat(client.publish("options/kept", "gone")
                        .publish("options/plain", "last")
                        .payloads(1))
                .containsExactly("last");
    }

    @Test
    void topicAliasesWorkInBothDirections() {
        MqttSocket client = connect(client("").with(Bytes.of(0x22).two(1))).subscribe("alias/#", 0);

        client.tryPublish("alias/a", "1", Bytes.of(0x23).two(3));
        client.tryPublish("", "2", Bytes.of(0x23).two(3));
        client.publish("alias/b", "3");

        assertThat(client.take(3))
                .extracting(each -> each.topic, each -> each.property(0x23))
                .containsExactly(tuple("alias/a", "1"), tuple("", "1"), tuple("alias/b", ""));
    }

    @Test
    void theClientsReceiveMaximumAndPacketSizeAreKept() {
        MqttSocket small = connect(
                        client("").with(Bytes.of(0x21).two(2).add(0x27).four(100)))
                .subscribe("window", 1);
        MqttSocket witness = connect(client("")).subscribe("window", 0);
        MqttSocket publisher = connect(client("")).publish("window", "x".repeat(100));
        numbers(3).forEach(number -> publisher.publish("window", number));
        witness.take(4);

        Packet first = small.message();
        assertThat(List.of(first.payload, small.message().payload)).containsExactly("0", "1");
        assertThat(small.arrived()).isEmpty();
        assertThat(small.acknowledge(PUBACK, first.id).payloads(1)).containsExactly("2");
    }

    @Test
    void thousandsOfRetainedMessagesArriveByOneWildcardAlsoAcrossAReconnect() throws Exception {
        MqttSocket publisher = connect(client(""));
        for (int number = 0; number < 3000; number++)
            publisher.write(
                    publisher.publishPacket("kept/" + number + "/config", "" + number, 3, 1 + number, Bytes.of()));
        for (int number = 0; number < 3000; number++) publisher.expect(PUBACK, 1 + number);
        publisher
                .publish("kept/0/config", "", 1, true)
                .publish("kept/1/state", "on", 0, true)
                .publish("kept/1", "1", 1, true);

        MqttSocket first = connect(client("collector").persistent()).subscribe("kept/+/config", 1);
        List<Packet> all = new ArrayList<>(first.take(1000));
        first.disconnect();
        all.addAll(connect(client("collector").persistent()).take(1999));

        assertThat(all)
                .allMatch(Packet::isRetained)
                .extracting(each -> each.payload)
                .doesNotHaveDuplicates()
                .doesNotContain("0", "on");
        assertThat(admin.call(
                                MqttMethods.LIST_RETAINED,
                                ListMqttRetainedRequest.newBuilder()
                                        .setPrefix("kept/1/")
                                        .build())
                        .getLevelsList())
                .extracting(
                        MqttRetainedLevel::getLevel, level -> level.getPayload().toStringUtf8())
                .containsExactly(tuple("config", "1"), tuple("state", "on"));
    }

    @Test
    void aQos2MessageThatIsRetainedAfterTheSubAckComesOnceAndInOrderWhileOlderOnesAreStillDue() {
        MqttSocket publisher = connect(client("updater").persistent())
                .publish("due/a", "a1", 2, true)
                .publish("due/b", "b1", 2, true)
                .publish("due/c", "c1", 2, true);
        Options oneAtATime =
                client("unhurried").persistent().with(Bytes.of(0x21).two(1));
        connect(oneAtATime).subscribe("due/#", 2).disconnect();
        publisher
                .publish("due/a", "a2", 2, true)
                .publish("due/c", "c2", 2, true)
                .publish("due/c", "c3", 2, true)
                .publish("due/d", "d1", 2, true);

        MqttSocket returned = connect(oneAtATime);
        Packet replaced = returned.read();
        assertThat(replaced.type).as("%s", replaced).isEqualTo(PUBREL);
        returned.acknowledge(PUBCOMP, replaced.id);

        assertThat(returned.take(5))
                .extracting(each -> each.payload, Packet::isRetained)
                .containsExactly(
                        tuple("b1", true),
                        tuple("a2", false),
                        tuple("c2", false),
                        tuple("c3", false),
                        tuple("d1", false));
    }

    @Test
    void aSubscriptionThatDirectlyFollowsATopicsFirstRetainedMessageGetsIt() {
        MqttSocket socket = connect(client(""));
        for (int round = 0; round < 50; round++) {
            String topic = "fresh/" + round;
            socket.publish(topic, "kept", 0, true).subscribe(topic, 0).publish(topic, "", 1, true);

            assertThat(socket.payloads(1)).containsExactly("kept");
            socket.take(1);
        }
    }

    @Test
    void theRecordsOfAnEarlierConnectionAreDeletedWhileTheNextOneIsOpen() {
        connect(client("tidy").persistent()).disconnect();
        connect(client("tidy").persistent());
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", node.kafkaServer()), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("__mqtt_state", Shards.of("tidy"))));
            consumer.seekToBeginning(consumer.assignment());
            Eventually.holds("the first checkpoint is deleted", WITHIN, () -> {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200)))
                    if (record.value() == null && record.key().startsWith("session\0tidy\0")) return true;
                return false;
            });
        }
    }

    @Test
    void aClientThatLeavesAtItsSubAckGetsLaterRetainedMessagesOnce() {
        MqttSocket publisher = connect(client(""));
        for (int round = 0; round < 20; round++) {
            String topic = "hasty/" + round;
            connect(client(topic).persistent()).subscribe(topic, 2).close();
            publisher.publish(topic, "first", 2, true).publish(topic, "second", 2, true);

            assertThat(connect(client(topic).persistent()).payloads(2)).containsExactly("first", "second");
        }
    }

    @Test
    void aRetainedMessageAboveTheLimitIsRefusedAndNoneIsDropped() {
        MqttSocket client = connect(client("")).publish("full/first", "first", 1, true);
        int stored = 0;
        Packet response;
        do
            response = client.write(client.publishPacket("full/" + stored++, "x".repeat(900_000), 3, 1, Bytes.of()))
                    .response();
        while (response.code() == 0 && stored < 10);

        assertThat(response.code()).isEqualTo(0x97);
        assertThat(response.reason()).contains("retained-size-max");
        for (int number = 0; number < stored; number++) client.publish("full/" + number, "", 1, true);
        assertThat(client.subscribe("full/#", 1).payloads(1)).containsExactly("first");
    }

    @Test
    void aPersistentSessionGetsWhatItMissedAndAgainWhatItDidNotAcknowledge() {
        MqttSocket publisher = connect(client(""));
        MqttSocket first = connect(client("returning").version3().persistent()).subscribe("missed/#", 2);
        publisher
                .publish("missed/a", "acknowledged")
                .publish("missed/b", "held")
                .publish("missed/c", "received", 2, false);
        first.take(1);
        Packet held = first.message();
        Packet received = first.message();
        first.acknowledge(PUBREC, received.id).expect(PUBREL, received.id).disconnect();
        publisher.publish("missed/d", "at QoS 0", 0, false).publish("missed/e", "offline");
        connect(client("")).subscribe("missed/sync", 0);

        MqttSocket second = connect(client("returning").version3().persistent());

        assertThat(List.of(first.connAck().isSessionPresent, second.connAck().isSessionPresent))
                .containsExactly(false, true);
        assertThat(second.message())
                .extracting(each -> each.id, each -> each.payload, Packet::isDup)
                .containsExactly(held.id, "held", true);
        assertThat(second.expect(PUBREL, received.id).payloads(1)).containsExactly("offline");
        assertThat(connect(client("returning").version3()).connAck().isSessionPresent)
                .isFalse();
    }

    @Test
    void aQos2MessageThatIsSentAgainAfterAReconnectIsStoredOnce() {
        MqttSocket subscriber = connect(client("")).subscribe("once", 2);
        MqttSocket first = connect(client("careful").persistent());
        first.write(first.publishPacket("once", "first", 4, 9, Bytes.of()))
                .expect(PUBREC, 9)
                .close();

        MqttSocket second = connect(client("careful").persistent());
        second.write(second.publishPacket("once", "first", 4 | 8, 9, Bytes.of()))
                .expect(PUBREC, 9);
        second.acknowledge(PUBREL, 9).expect(PUBCOMP, 9);
        second.write(second.publishPacket("once", "second", 4, 9, Bytes.of())).expect(PUBREC, 9);

        assertThat(subscriber.payloads(2)).containsExactly("first", "second");
    }

    @Test
    void aQos2MessageThatIsRepeatedOnItsConnectionIsStoredOnce() {
        MqttSocket subscriber = connect(client("")).subscribe("repeated", 1);
        MqttSocket impatient = connect(client("impatient").version3().persistent());
        impatient
                .write(impatient.publishPacket("repeated", "first", 4, 1, Bytes.of()))
                .expect(PUBREC, 1);

        impatient.write(impatient
                .publishPacket("repeated", "second", 4, 2, Bytes.of())
                .raw(impatient
                        .publishPacket("repeated", "first", 4 | 8, 1, Bytes.of())
                        .array())
                .add(0x62, 2, 0, 1)
                .raw(impatient
                        .publishPacket("repeated", "third", 4, 3, Bytes.of())
                        .array()));

        assertThat(subscriber.payloads(3)).containsExactly("first", "second", "third");
    }

    @Test
    void sessionsAndMessagesExpire() {
        connect(client("patient").persistent()).subscribe("expiry", 1).disconnect();
        MqttSocket publisher = connect(client(""));
        publisher
                .write(publisher.publishPacket(
                        "expiry", "short-lived", 3, 1, Bytes.of(0x02).four(1)))
                .expect(PUBACK, 1);
        publisher.publish("expiry", "lasting");
        connect(client("brief").expiring(1)).subscribe("expiry", NO_RETAINED).disconnect();

        Eventually.holds(
                "the session expires",
                WITHIN,
                () -> admin.call(
                                        MqttMethods.LIST_CLIENTS,
                                        ListMqttClientsRequest.newBuilder()
                                                .setPrefix("brief")
                                                .build())
                                .getClientsCount()
                        == 0);

        assertThat(connect(client("brief").expiring(1)).connAck().isSessionPresent)
                .isFalse();
        assertThat(connect(client("patient").persistent()).payloads(1)).containsExactly("lasting");
        assertThat(publisher.subscribe("expiry", 1).publish("expiry", "live").payloads(1))
                .containsExactly("live");
    }

    @Test
    void aWillIsPublishedUnlessTheClientDisconnectsOrReturnsInTime() {
        MqttSocket watcher = connect(client("")).subscribe("wills/#", 1);
        connect(client("polite").will("wills/polite", "polite", 0)).disconnect();
        connect(client("back").persistent().will("wills/back", "back", 1000)).close();
        connect(client("back").persistent());

        connect(client("gone").version3().will("wills/gone", "gone", 0)).close();
        assertThat(watcher.payloads(1)).containsExactly("gone");
        connect(client("late").persistent().will("wills/late", "late", 1)).close();
        MqttSocket silent = connect(client("silent").keepAlive(1).will("wills/silent", "silent", 0));

        assertThat(watcher.payloads(2)).containsExactlyInAnyOrder("late", "silent");
        assertThat(silent.read().code()).isEqualTo(0x8D);
    }

    @Test
    void atATakeoverTheOldWillPrecedesTheNewConnectionsMessages() {
        MqttSocket watcher = connect(client("")).subscribe("status", 1);
        MqttSocket old = connect(client("device").will("status", "offline", 0));

        connect(client("device")).publish("status", "online");

        assertThat(watcher.payloads(2)).containsExactly("offline", "online");
        assertThat(old.read()).extracting(each -> each.type, Packet::code).containsExactly(DISCONNECT, 0x8E);
    }

    @Test
    void aSharedSubscriptionGivesEachMessageToOneMemberAndKeepsThoseOfAMemberThatLeft() {
        Bytes one = Bytes.of(0x21).two(1);
        MqttSocket publisher = connect(client("")).publish("jobs/a", "before");
        MqttSocket stuck = connect(client("").with(one)).subscribe("$share/workers/jobs/+", 1);
        MqttSocket other = connect(client("")).subscribe("$share/auditors/jobs/+", 2);
        numbers(20).forEach(number -> publisher.publish("jobs/a", number).publish("jobs/a/b", "no match"));
        assertThat(stuck.message().payload).isEqualTo("0");

        MqttSocket worker = connect(client("worker").persistent()).subscribe("$share/workers/jobs/+", 1);
        assertThat(worker.payloads(19)).isEqualTo(numbers(20).subList(1, 20));
        stuck.close();
        assertThat(worker.payloads(1)).containsExactly("0");
        assertThat(other.payloads(20)).isEqualTo(numbers(20));

        worker.unsubscribe("$share/workers/jobs/+");
        other.close();
        Eventually.holds(
                "the queues are deleted",
                WITHIN,
                () -> !node.run("topic", "list", "--internal").succeeded().out().contains("share"));
    }

    @Test
    void aSubscriberThatDoesNotReadDelaysNobodyAndLosesNothing() throws Exception {
        MqttSocket slow = connect(client("")).subscribe("flood", 0);
        MqttSocket fast = connect(client("")).subscribe("flood", 0);
        MqttSocket publisher = connect(client(""));
        String padding = " " + "x".repeat(100_000);

        for (String number : numbers(200)) {
            publisher.publish("flood", number + padding);
            assertThat(fast.message().payload).startsWith(number + " ");
        }

        for (String number : numbers(200)) assertThat(slow.message().payload).startsWith(number + " ");
        Eventually.holds("the fallback is counted", WITHIN, () -> metrics()
                .lines()
                .anyMatch(line -> line.matches("akkord_mqtt_fallbacks_total [1-9].*")));
    }

    @Test
    void routedMessagesAreRecordsThatKafkasClientsReadAndWrite() throws Exception {
        connect(client("offline").persistent()).subscribe("sensors/#", 1).disconnect();
        MqttSocket subscriber = connect(client("")).subscribe("sensors/#", 1);
        node.run("topic", "create", "sensors", "--partitions=1").succeeded();
        Map<String, Object> kafka = Map.of("bootstrap.servers", node.kafkaServer());
        try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer());
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(kafka, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>("sensors", "sensors/1/temp", "before the route"))
                    .get();
            node.run("mqtt", "route", "set", "sensors/+/temp", "sensors").succeeded();
            assertThat(node.run("mqtt", "route", "list").succeeded().out())
                    .containsPattern("sensors/\\+/temp +sensors");

            connect(client("s1"))
                    .tryPublish(
                            "sensors/1/temp", "21", Bytes.of(0x26).text("unit").text("C"));
            ProducerRecord<String, String> fromKafka = new ProducerRecord<>("sensors", "sensors/2/temp", "22");
            fromKafka.headers().add("trace", "t1".getBytes(UTF_8)).add("binary", new byte[] {-1});
            producer.send(fromKafka);
            producer.send(new ProducerRecord<>("sensors", "without a key")).get();

            assertThat(subscriber.take(3))
                    .extracting(each -> each.topic, each -> each.payload, each -> each.property(0x26))
                    .containsExactly(
                            tuple("sensors/1/temp", "21", "unit=C"),
                            tuple("sensors/2/temp", "22", "trace=t1"),
                            tuple("sensors", "without a key", ""));
            consumer.assign(List.of(new TopicPartition("sensors", 0)));
            consumer.seek(new TopicPartition("sensors", 0), 1);
            ConsumerRecord<String, String> record =
                    consumer.poll(WITHIN).iterator().next();
            assertThat(List.of(record.key(), record.value())).containsExactly("sensors/1/temp", "21");
            assertThat(record.headers())
                    .filteredOn(header -> !header.key().equals("mqtt-after"))
                    .extracting(header -> header.key() + "=" + new String(header.value(), UTF_8))
                    .containsExactly("mqtt-qos=1", "mqtt-client-id=s1", "unit=C");
        }
        node.run("mqtt", "route", "remove", "sensors/+/temp").succeeded();

        assertThat(connect(client("offline").persistent()).payloads(1)).containsExactly("21");
    }

    @Test
    void aReturningSubscriberEndsWithTheCurrentValue() {
        connect(client("dashboard").persistent()).subscribe("plug/status", 1).disconnect();
        MqttSocket watcher = connect(client("")).subscribe("plug/status", 1);
        connect(client("plug").will("plug/status", "Offline", 0).retainWill()).close();
        assertThat(watcher.payloads(1)).containsExactly("Offline");
        MqttSocket plug = connect(client("plug"))
                .publish("plug/status", "Starting", 0, true)
                .publish("plug/status", "Online", 0, true);
        assertThat(watcher.payloads(2)).containsExactly("Starting", "Online");

        MqttSocket dashboard = connect(client("dashboard").persistent()).subscribe("plug/status", 1);
        plug.publish("plug/status", "end");
        List<String> payloads = new ArrayList<>();
        while (!payloads.contains("end")) payloads.addAll(dashboard.payloads(1));
        assertThat(payloads.stream().distinct()).containsExactly("Offline", "Online", "end");
        assertThat(payloads).endsWith("Online", "end");
    }

    @Test
    void aBacklogHasTheValuesOfDifferentClientsInTheirOrderAlthoughTheyAreInSeveralPartitions() {
        connect(client("heater").persistent()).subscribe("heater/set", 1).disconnect();
        List<MqttSocket> panels = numbers(6).stream()
                .map(number -> connect(client("panel" + number)))
                .toList();
        for (int number = 0; number < 30; number++)
            panels.get(number % panels.size()).publish("heater/set", "" + number, 1, number % 5 == 0);

        assertThat(connect(client("heater").persistent()).payloads(30)).isEqualTo(numbers(30));
    }

    @Test
    void valuesFromDevicesAndFromKafkaKeepTheirOrderInATopicWithManyPartitions() throws Exception {
        Map<String, Object> kafka = Map.of("bootstrap.servers", node.kafkaServer());
        try (Admin topics = Admin.create(kafka);
                var backend = new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer())) {
            long anHourAgo = System.currentTimeMillis() - 3_600_000;
            createRoutedTopic(topics, "gates", 20);
            connect(client("gates").persistent()).subscribe("gates/1", 1).disconnect();
            MqttSocket live = connect(client("")).subscribe("gates/1", 1);
            for (int value = 0; value < 30; value++) {
                if (value % 3 < 2) {
                    connect(client("gate" + value)).publish("gates/1", "" + value, 1, value % 2 == 0);
                    continue;
                }
                var record = new ProducerRecord<>("gates", value % 20, anHourAgo + value, "gates/1", "" + value);
                if (value % 2 == 1)
                    for (String name : List.of("mqtt-qos", "mqtt-client-id", "mqtt-retain"))
                        record.headers().add(name, "1".getBytes(UTF_8));
                backend.send(record).get();
            }

            assertThat(live.payloads(30)).isEqualTo(numbers(30));
            assertThat(connect(client("gates").persistent()).payloads(30)).isEqualTo(numbers(30));
            assertThat(connect(client("")).subscribe("gates/1", 1).payloads(1)).containsExactly("29");
            connect(client("")).publish("gates/1", "", 1, true);
        }
    }

    @Test
    void aRepeatedSubscribeGetsARetainedMessageWhoseUnreadRecordWasDeleted() throws Exception {
        try (Admin topics = Admin.create(Map.of("bootstrap.servers", node.kafkaServer()))) {
            createRoutedTopic(topics, "trimmed", 1);
            Options oneAtATime =
                    client("trimmed").persistent().with(Bytes.of(0x21).two(1));
            MqttSocket leaving = connect(oneAtATime).subscribe("trimmed/#", 1).subscribe("unacknowledged", 1);
            MqttSocket publisher = connect(client("")).publish("unacknowledged", "first");
            leaving.message();
            leaving.disconnect();
            publisher.publish("trimmed/door", "open", 1, true);
            assertThat(connect(client("")).subscribe("trimmed/#", 1).payloads(1))
                    .containsExactly("open");
            topics.deleteRecords(Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();

            // The unacknowledged message keeps the session from reading the log before its SUBSCRIBE.
            MqttSocket returned = connect(oneAtATime).subscribe("trimmed/#", 1);
            publisher.publish("trimmed/end", "end");
            assertThat(returned.payloads(2)).containsExactly("first", "open");
        }
    }

    @Test
    void aBacklogKeepsTheOrderOfValuesAcrossANewRouteAndAddedPartitions() throws Exception {
        connect(client("moved").persistent()).subscribe("moved/#", 1).disconnect();
        List<String> names =
                numbers(30).stream().map(number -> "moved/" + number).toList();
        try (Admin topics = Admin.create(Map.of("bootstrap.servers", node.kafkaServer()))) {
            for (int value = 0; value < 3; value++) {
                if (value == 1) createRoutedTopic(topics, "moved", 2);
                if (value == 2)
                    topics.createPartitions(Map.of("moved", NewPartitions.increaseTo(11)))
                            .all()
                            .get();
                for (String name : value == 1 ? Lists.reverse(names) : names)
                    connect(client(name + "-" + value))
                            .publish(name, "" + value, 1, name.hashCode() % 2 == 0)
                            .disconnect();
            }
        }

        Map<String, String> values = new HashMap<>();
        for (Packet each : connect(client("moved").persistent()).take(3 * names.size()))
            values.merge(each.topic, each.payload, String::concat);
        assertThat(values.values()).containsOnly("012");
    }

    @Test
    void aCopiedRecordWithoutAnMqttTopicIsNotRetained() throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.kafkaServer()), new StringSerializer(), new StringSerializer())) {
            ProducerRecord<String, String> copy = new ProducerRecord<>("mqtt", "copy");
            for (String name : List.of("mqtt-qos", "mqtt-client-id", "mqtt-retain"))
                copy.headers().add(name, "1".getBytes(UTF_8));
            producer.send(copy).get();
        }
        MqttSocket subscriber = connect(client("")).subscribe("+", 1).publish("copied", "end");
        for (Packet each = subscriber.message(); !each.topic.equals("copied"); each = subscriber.message())
            assertThat(each.payload).isNotEqualTo("copy");
    }

    @Test
    void theRetainedValueIsTheOneThatSubscribersGotLast() {
        int topics = 500;
        MqttSocket watcher = connect(client("")).subscribe("race/+", 1);
        List<MqttSocket> writers = List.of(connect(client("racer-a")), connect(client("racer-b")));
        for (int number = 0; number < topics; number++)
            for (MqttSocket writer : writers)
                writer.write(writer.publishPacket(
                        "race/" + number, "" + writers.indexOf(writer), 3, 1 + number, Bytes.of()));

        Map<String, String> last = new HashMap<>();
        watcher.take(2 * topics).forEach(each -> last.put(each.topic, each.payload));
        Map<String, String> retained = new HashMap<>();
        connect(client("")).subscribe("race/+", 1).take(topics).forEach(each -> retained.put(each.topic, each.payload));
        assertThat(retained).isEqualTo(last);
    }

    @Test
    void aBridgeGetsNoEchoAndKeepsTheRetainFlag() {
        MqttSocket bridge =
                connect(client("edge.bridge").bridge()).subscribe("site/#", 1).publish("site/own", "own");
        connect(client("")).publish("site/other", "other", 1, true);
        assertThat(bridge.message())
                .extracting(each -> each.payload, Packet::isRetained)
                .containsExactly("other", true);
    }

    @Test
    void aRetainedMessageAboveAMebibyteIsStoredInTheDefaultTopic() {
        String devices = "x".repeat(1_500_000);
        MqttSocket client = connect(client(""))
                .publish("zigbee/devices", "old", 1, true)
                .publish("zigbee/devices", devices, 0, true);
        assertThat(client.connAck().property(0x27)).isEqualTo("" + (6 << 20));
        assertThat(client.subscribe("zigbee/devices", 1).message().payload.length())
                .isEqualTo(devices.length());
        client.publish("zigbee/devices", "", 1, true);
    }

    @Test
    void aThousandFiltersGetTheirRetainedMessages() {
        MqttSocket client = connect(client(""));
        for (String number : numbers(20)) client.publish("fleet/" + number + "/alarm" + number, number, 0, true);
        Bytes filters = Bytes.of().two(1).add(0);
        for (String number : numbers(1000))
            filters.text("fleet/+/alarm" + number).add(0);
        assertThat(client.write(filters.packet(0x82)).response().codes)
                .hasSize(1000)
                .containsOnly(0);
        assertThat(client.payloads(20)).containsExactlyInAnyOrderElementsOf(numbers(20));
    }

    @Test
    void manyFiltersWithoutAPlusGetEachRetainedMessageOnceAndThenLiveOnes() {
        MqttSocket client = connect(client(""));
        for (String number : numbers(400)) client.publish("meters/" + number, number, 0, true);
        Bytes filters = Bytes.of().two(1).add(0);
        for (String number : numbers(300))
            filters.text("meters/" + number + (number.endsWith("7") ? "/#" : ""))
                    .add(0);
        client.publish("meters", "all are stored", 1, false);

        assertThat(client.write(filters.packet(0x82)).response().codes).containsOnly(0);

        assertThat(client.payloads(300)).containsExactlyInAnyOrderElementsOf(numbers(300));
        client.publish("meters/5", "live", 0, false);
        assertThat(client.payloads(1)).containsExactly("live");
    }

    @Test
    void aUserPropertyDoesNotBecomeTheCheckedUserIdOfAQueuesMessage() throws Exception {
        node.run("queue", "create", "signed").succeeded();
        admin.call(
                MqttMethods.SET_ROUTE,
                SetMqttRouteRequest.newBuilder()
                        .setRoute(MqttRoute.newBuilder().setFilter("signed").setTopic("signed"))
                        .build());
        MqttSocket subscriber = connect(client("")).subscribe("signed", 0);

        connect(client(""))
                .tryPublish("signed", "forged", Bytes.of(0x26).text("user-id").text("boss"));

        assertThat(subscriber.message().property(0x26)).isEqualTo("user-id=boss");
        assertThat(node.run("consume", "signed", "--json").out())
                .contains("mqtt-user-user-id")
                .doesNotContain("\"user-id");
    }

    @Test
    void aPublishersMessagesKeepTheirOrderAcrossTopics() throws Exception {
        for (String name : List.of("left", "right"))
            admin.call(
                    MqttMethods.SET_ROUTE,
                    SetMqttRouteRequest.newBuilder()
                            .setRoute(MqttRoute.newBuilder()
                                    .setFilter("zigzag/" + name)
                                    .setTopic(name))
                            .build());
        connect(client("zigzag").persistent()).subscribe("zigzag/#", 1).disconnect();
        MqttSocket publisher = connect(client("zigzagger").persistent());

        for (int number = 0; number < 60; number++) {
            String topic = "zigzag/" + List.of("left", "right", "other").get(number % 3);
            if (number < 10) publisher.publish(topic, "" + number, 2, false);
            else publisher.write(publisher.publishPacket(topic, "" + number, 2, number, Bytes.of()));
        }
        for (int number = 10; number < 60; number++) publisher.expect(PUBACK, number);

        assertThat(connect(client("zigzag").persistent()).take(60))
                .allSatisfy(message -> assertThat(message.property(0x26)).isEmpty())
                .extracting(message -> message.payload)
                .isEqualTo(numbers(60));
    }

    @Test
    void aRoutingRuleChoosesThePartitionsAndSubscribersKeepThePublishersOrder() {
        node.run(
                        "topic",
                        "create",
                        "ruled",
                        "--partitions=3",
                        "--config=akkord.routing.values=ruled/0:0,ruled/1:1,ruled/2:2")
                .succeeded();
        node.run("mqtt", "route", "set", "ruled/+", "ruled").succeeded();
        connect(client("ruled-reader").persistent()).subscribe("ruled/+", 1).disconnect();
        MqttSocket publisher = connect(client("ruled-writer").persistent());

        for (int number = 0; number < 30; number++) {
            String topic = "ruled/" + number % 3;
            if (number < 6) publisher.publish(topic, "" + number, 2, false);
            else publisher.write(publisher.publishPacket(topic, "" + number, 2, number, Bytes.of()));
        }
        for (int number = 6; number < 30; number++) publisher.expect(PUBACK, number);

        Map<String, Object> kafka = Map.of("bootstrap.servers", node.kafkaServer());
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(kafka, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(IntStream.range(0, 3)
                    .mapToObj(number -> new TopicPartition("ruled", number))
                    .toList());
            assertThat(consumer.endOffsets(consumer.assignment()).values()).containsExactly(10L, 10L, 10L);
            consumer.seekToBeginning(consumer.assignment());
            assertThat(consumer.poll(WITHIN)).isNotEmpty().allSatisfy(record -> assertThat(record.key())
                    .isEqualTo("ruled/" + record.partition()));
        }
        assertThat(connect(client("ruled-reader").persistent()).payloads(30)).isEqualTo(numbers(30));
    }

    @Test
    void aMessageOfSeveralMebibytesPassesIfItsTopicAllowsIt() {
        node.run("topic", "create", "images").succeeded();
        node.run("topic", "create", "thumbnails", "--config", "max.message.bytes=1000000")
                .succeeded();
        node.run("mqtt", "route", "set", "large/other", "thumbnails").succeeded();
        node.run("mqtt", "route", "set", "large/image", "images").succeeded();
        MqttSocket client = connect(client("")).subscribe("large/#", 1);
        String image = "x".repeat(4 << 20);

        Packet refused = client.tryPublish("large/other", image, Bytes.of());

        assertThat(List.of(refused.type, refused.code())).containsExactly(PUBACK, 0x97);
        assertThat(refused.reason()).contains("max.message.bytes");
        assertThat(client.publish("large/image", image).message().payload.equals(image))
                .isTrue();
        assertThat(connect(client("").version3()).tryPublish("large/other", image, Bytes.of()).type)
                .isEqualTo(CLOSED);
        client.publish("large/other", "old", 1, true).publish("large/other", image, 0, true);
        assertThat(client.payloads(2)).as("the outdated value is removed").containsExactly("old", "");
    }

    @Test
    void aBacklogEndsWithTheCurrentValuesAfterALargeTopicHasGrown() {
        node.run("topic", "create", "grown", "--partitions", "16").succeeded();
        node.run("mqtt", "route", "set", "grown/#", "grown").succeeded();
        connect(client("grown-reader").persistent()).subscribe("grown/#", 1).disconnect();
        MqttSocket before = connect(client("grown-before"));
        // With 16 partitions this key is in one that no smaller topic has, and with 17 it is in another.
        String topic = IntStream.range(0, 1000)
                .mapToObj(number -> "grown/" + number)
                .filter(name -> partitionOf(name, 16) >= 12
                        && partitionOf(name, 16) != partitionOf(name, 17)
                        && partitionOf(name, 16) != partitionOf("grown-after", 17))
                .findFirst()
                .orElseThrow();
        for (int count = 0; count < 20; count++) before.publish(topic, "old".repeat(10_000), 1, true);
        Path state = node.partitionFolder("__mqtt_state", 0).resolve("00000000000000000000.log");
        Eventually.holds(
                "the number of partitions is stored", WITHIN, () -> Files.readString(state, StandardCharsets.ISO_8859_1)
                        .contains(StateKey.partitionCount(16).text()));
        node.run("topic", "alter", "grown", "--partitions", "17").succeeded();

        MqttSocket after = connect(client("grown-after")).publish(topic, "new", 1, true);

        assertThat(connect(client("grown-reader").persistent()).payloads(21).indexOf("new"))
                .isEqualTo(20);
        after.publish(topic, "", 1, true);
    }

    private static int partitionOf(String key, int count) {
        return PartitionHash.partition(key.getBytes(StandardCharsets.UTF_8), count);
    }

    @Test
    void anOperatorListsAndKicksClients() {
        MqttSocket watcher = connect(client("")).subscribe("kicked", 1);
        MqttSocket listed =
                connect(client("listed").persistent().will("kicked", "gone", 0)).subscribe("orders/#", 1);
        assertThat(node.run("mqtt", "clients", "--prefix=listed").succeeded().out())
                .containsPattern("listed +connected .* 5 +orders/#");

        node.run("mqtt", "kick", "listed").succeeded();

        assertThat(listed.read().code()).isEqualTo(0x98);
        assertThat(watcher.payloads(1)).containsExactly("gone");
        // The node stores the session once more after its will, which would overwrite an earlier end.
        Eventually.holds("the will is stored as published", WITHIN, () -> admin.call(
                        MqttMethods.LIST_CLIENTS,
                        ListMqttClientsRequest.newBuilder().setPrefix("listed").build())
                .getClients(0)
                .getWillTopic()
                .isEmpty());
        node.run("mqtt", "kick", "listed", "--end-session").succeeded();
        assertThat(connect(client("listed").persistent()).connAck().isSessionPresent)
                .isFalse();
    }

    @Test
    void anOperatorEndsSessionsByPrefixAndAge() {
        for (String id : List.of("bulk-1", "bulk-2", "bulky"))
            connect(client(id).persistent()).disconnect();
        MqttSocket online = connect(client("bulk-3").persistent());
        Eventually.holds(
                "the clients are offline",
                WITHIN,
                () -> admin
                                .call(
                                        MqttMethods.LIST_CLIENTS,
                                        ListMqttClientsRequest.newBuilder()
                                                .setPrefix("bulk")
                                                .build())
                                .getClientsList()
                                .stream()
                                .filter(each -> each.getConnected())
                                .count()
                        == 1);

        assertThat(node.run("mqtt", "kick", "--prefix=bulk-", "--offline-for=1h", "--end-session")
                        .succeeded()
                        .out())
                .contains("Ended 0 sessions.");
        assertThat(node.run("mqtt", "kick", "--prefix=bulk-", "--offline-for=0s", "--end-session")
                        .succeeded()
                        .out())
                .contains("Ended 2 sessions.");
        assertThat(node.run("mqtt", "kick", "--prefix=bulk").succeeded().out()).contains("Disconnected 1 client.");
        assertThat(online.read().code()).isEqualTo(0x98);
        assertThat(List.of("bulk-1", "bulk-3", "bulky"))
                .map(id -> connect(client(id).persistent()).connAck().isSessionPresent)
                .containsExactly(false, true, true);
    }

    @Test
    void aLargeSessionKeepsItsLatestSubscriptions() {
        MqttSocket first = connect(client("large").persistent());
        for (String number : numbers(100)) first.subscribe("many/filters/" + number, 1);
        first.unsubscribe("many/filters/0");
        first.disconnect();
        MqttSocket publisher = connect(client(""));
        for (String number : numbers(100)) publisher.publish("many/filters/" + number, number);
        assertThat(connect(client("large").persistent()).payloads(99))
                .isEqualTo(numbers(100).subList(1, 100));
    }

    @Test
    void systemTopicsHaveCountersAndEventsAndTakeNoMessages() {
        MqttSocket counters = connect(client("")).subscribe("$SYS/broker/clients/connected", 1);
        Packet connected = counters.message();
        assertThat(connected.isRetained()).isTrue();
        assertThat(connected.payload).matches("\\d+");

        MqttSocket events = connect(client(""))
                .subscribe("$SYS/brokers/+/clients/visitor/+", 0)
                .subscribe("$SYS/broker/connection/#", 1);
        connect(client("visitor")).disconnect();
        assertThat(events.take(2))
                .allSatisfy(event -> assertThat(event.payload).contains("\"clientid\":\"visitor\""))
                .extracting(event -> event.topic)
                .containsExactly(
                        "$SYS/brokers/1/clients/visitor/connected", "$SYS/brokers/1/clients/visitor/disconnected");

        assertThat(counters.tryPublish("$SYS/broker/clients/connected", "0", Bytes.of())
                        .code())
                .isEqualTo(0x87);
        counters.publish("$SYS/broker/connection/edge/state", "1");
        assertThat(events.payloads(1)).containsExactly("1");
    }

    @Test
    void badInputGetsItsReasonCodeAndDisturbsNobodyElse() {
        MqttSocket bystander = connect(client("")).subscribe("calm", 1);
        MqttSocket any = open();
        Bytes tooMany = Bytes.of();
        for (int id = 1; id <= 51; id++)
            tooMany.raw(any.publishPacket("q2", "", 4, id, Bytes.of()).array());
        Map<Bytes, Integer> codes = Map.of(
                client("again").packet(),
                0x82,
                Bytes.of(0x30, 5, 0, 2, 0xC0, 0x80, 0),
                0x81,
                Bytes.of(0x30, 0xFF, 0xFF, 0xFF, 0x7F),
                0x95,
                Bytes.of(0x30, 0xFF, 0xFF, 0xFF, 0xFF, 1),
                0x81,
                any.publishPacket("a/#", "", 0, 0, Bytes.of()),
                0x90,
                any.publishPacket("", "", 0, 0, Bytes.of(0x23).two(1)),
                0x82,
                any.publishPacket("a", "", 0, 0, Bytes.of(0x23).two(999)),
                0x94,
                tooMany,
                0x93);

        codes.forEach((bad, code) -> {
            MqttSocket client = connect(client("")).write(bad);
            Packet last = client.read();
            while (last.type == PUBREC) last = client.read();
            assertThat(List.of(last.type, last.code(), client.read().type))
                    .as("%s", last)
                    .containsExactly(DISCONNECT, code, CLOSED);
        });

        assertThat(open().write(Bytes.of().raw("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8)))
                        .read()
                        .type)
                .isEqualTo(CLOSED);
        assertThat(open().write(Bytes.of()
                                .text("MQTT")
                                .add(6, 2, 0, 0)
                                .text("x")
                                .packet(0x10))
                        .read()
                        .code())
                .isEqualTo(1);
        assertThat(open().tryConnect(client("").version3().persistent()).code()).isEqualTo(2);
        assertThat(bystander.trySubscribe("a/#/b", 0, Bytes.of()).code()).isEqualTo(0x8F);
        assertThat(bystander
                        .acknowledge(PUBACK, 77)
                        .acknowledge(PUBREL, 78)
                        .response()
                        .code())
                .isEqualTo(0x92);
        assertThat(bystander.publish("calm", "still here").payloads(1)).containsExactly("still here");
        Eventually.holds(
                "the log names the cause", WITHIN, () -> node.logTail().contains("a string is not valid UTF-8"));
    }

    @Test
    void anOpenTransactionHoldsUpNoMessageAndItsOwnRecordsComeOnceWhenItCommits() {
        node.run("topic", "create", "plant", "--partitions=1").succeeded();
        node.run("mqtt", "route", "set", "plant/#", "plant").succeeded();
        MqttSocket device = connect(client("valve")).publish("plant/valve", "old", 1, true);
        MqttSocket panel = connect(client("panel").persistent()).subscribe("plant/#", 2);
        Map<String, Object> kafka = Map.of(
                "bootstrap.servers",
                node.kafkaServer(),
                "transactional.id",
                "plant",
                "transaction.timeout.ms",
                600_000);
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("plant", "plant/report", "aborted"));
            producer.flush();
            device.publish("plant/valve", "newer", 1, true);
            assertThat(panel.payloads(2)).containsExactly("old", "newer");
            producer.abortTransaction();

            producer.beginTransaction();
            producer.send(new ProducerRecord<>("plant", "plant/report", "committed"));
            producer.flush();
            device.publish("plant/valve", "current", 1, true);
            MqttSocket late = connect(client("late-panel")).subscribe("plant/#", 1);
            assertThat(late.payloads(1)).containsExactly("current");
            assertThat(panel.payloads(1)).containsExactly("current");
            panel.disconnect();
            producer.commitTransaction();
            assertThat(late.payloads(1)).containsExactly("committed");
        }
        device.publish("plant/end", "end");
        assertThat(connect(client("panel").persistent()).payloads(2)).containsExactly("committed", "end");
    }

    @Test
    void retainedValuesOfOneTopicShareAPartitionUnderARuleThatWouldSpreadThem() {
        node.run("topic", "create", "spread", "--partitions=3", "--config=akkord.routing.by=round-robin")
                .succeeded();
        node.run("mqtt", "route", "set", "spread/#", "spread").succeeded();
        MqttSocket device = connect(client("spreader"));
        for (String value : numbers(3)) device.publish("spread/state", value, 1, true);

        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", node.kafkaServer()), new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> all = IntStream.range(0, 3)
                    .mapToObj(number -> new TopicPartition("spread", number))
                    .toList();
            assertThat(consumer.endOffsets(all).values()).containsExactlyInAnyOrder(0L, 0L, 3L);
        }
    }

    private static void createRoutedTopic(Admin topics, String name, int partitions) throws Exception {
        topics.createTopics(List.of(new NewTopic(name, partitions, (short) 1)))
                .all()
                .get();
        admin.call(
                MqttMethods.SET_ROUTE,
                SetMqttRouteRequest.newBuilder()
                        .setRoute(MqttRoute.newBuilder().setFilter(name + "/#").setTopic(name))
                        .build());
    }

    private static String metrics() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.server() + "/metrics"))
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private MqttSocket connect(Options options) {
        return open().connect(options);
    }

    private MqttSocket open() {
        MqttSocket socket = MqttSocket.open(PORT);
        sockets.add(socket);
        return socket;
    }
}
