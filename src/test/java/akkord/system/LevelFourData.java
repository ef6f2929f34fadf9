package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.amqp.Rabbit;
import akkord.system.mqtt.Bytes;
import akkord.system.mqtt.MqttSocket;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The stored forms that 0.3.0 added: durable queues, a virtual host, exchanges and bindings, MQTT's sessions, routes, rules and
 * retained messages, schemas, and a named live query.
 */
final class LevelFourData {

    private static final int NEVER_EXPIRES = -1;
    private static final int NOT_AUTHORIZED = 0x87;
    private static final String SCHEMA = "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[%s]}";
    private static final String AMOUNT = "{\"name\":\"amount\",\"type\":\"long\"}";
    private static final String NOTE = "{\"name\":\"note\",\"type\":\"string\",\"default\":\"\"}";

    /** The ports of a node's AMQP and MQTT listeners. */
    record Doors(int amqp, int mqtt) {

        static Doors free() {
            return new Doors(Ports.free(), Ports.free());
        }

        /** The options of {@link LevelThreeData}, with both listeners. */
        String[] withOptions(String... others) {
            return Stream.concat(
                            Stream.of(LevelThreeData.withOptions(others)),
                            Stream.of("--amqp-port=" + amqp, "--mqtt-port=" + mqtt, "-Dakkord.sql.niceness=0"))
                    .toArray(String[]::new);
        }
    }

    private final RunningNode node;
    private final Doors doors;
    private final ClusterContents cluster;
    private final String suffix;

    /** @param suffix of all names */
    LevelFourData(RunningNode node, Doors doors, ClusterContents cluster, String suffix) {
        this.node = node;
        this.doors = doors;
        this.cluster = cluster;
        this.suffix = suffix;
    }

    void write() throws Exception {
        writeQueues();
        writeMqtt();
        register(AMOUNT);
        register(AMOUNT + "," + NOTE);
        buy(5);
        buy(50);
        run("sql", "CREATE LIVE QUERY large%s AS SELECT amount FROM purchases%1$s WHERE amount > 10".formatted(suffix));

        awaitLargePurchases(50);
    }

    /** Checks all that was written, and uses each part once more. It takes the messages, so it can be called only once. */
    void checkAndContinue() throws Exception {
        checkAndContinue(true);
    }

    /** As {@link #checkAndContinue}, in another cluster, which does not know which messages were delivered before. */
    void checkRestoredAndContinue() throws Exception {
        checkAndContinue(false);
    }

    /** Checks that a live query of 0.3.0 is paused and says why, and resumes it. */
    static void resumeInTodaysDialect(RunningNode node, String query) {
        assertThat(node.run("sql", "DESCRIBE LIVE QUERY " + query).succeeded().out())
                .contains("paused", "SQL dialect of Akkord 0.3.0");
        node.run("sql", "RESUME LIVE QUERY " + query).succeeded();
    }

    private void checkAndContinue(boolean knowsDeliveries) throws Exception {
        checkAllButTheLiveQuery(knowsDeliveries);
        buy(7);
        buy(70);

        awaitLargePurchases(50, 70);
    }

    /** A backup of 0.3.0 has no live queries. */
    void checkAllButTheLiveQuery(boolean knowsDeliveries) throws Exception {
        checkQueues(knowsDeliveries);
        checkMqtt();
        assertThat(run("schema", "get", "orders" + suffix, "1"))
                .contains("amount")
                .doesNotContain("note");
        assertThat(register(AMOUNT + "," + NOTE)).contains("version 2");
    }

    /** Leaves one message acknowledged, one dead, one that was delivered and returned, and one untouched. */
    private void writeQueues() throws Exception {
        run("exchange", "vhost", "create", "shop" + suffix);
        for (String host : List.of("/", "shop" + suffix))
            try (Connection connection = connect(host)) {
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                channel.exchangeDeclare("orders" + suffix, "topic", true);
                channel.exchangeDeclare("rejected" + suffix, "fanout", true);
                declareQueues(channel);
                channel.queueBind("billing" + suffix, "orders" + suffix, "order.*");
                channel.queueBind("failed" + suffix, "rejected" + suffix, "");
                AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                        .contentType("text/plain")
                        .headers(Map.of("tries", 3))
                        .build();
                for (String body : List.of("acknowledged", "rejected", "returned", "untouched"))
                    channel.basicPublish("orders" + suffix, "order.new", properties, body.getBytes(UTF_8));
                channel.waitForConfirmsOrDie();
                channel.basicAck(take(channel, "billing").getEnvelope().getDeliveryTag(), false);
                channel.basicReject(take(channel, "billing").getEnvelope().getDeliveryTag(), false);
                channel.basicReject(take(channel, "billing").getEnvelope().getDeliveryTag(), true);
                awaitReady(channel, "failed", 1);
                awaitReady(channel, "billing", 2);
            }
    }

    private void declareQueues(Channel channel) throws Exception {
        channel.queueDeclare("failed" + suffix, true, false, false, null);
        channel.queueDeclare(
                "billing" + suffix,
                true,
                false,
                false,
                Map.of("x-dead-letter-exchange", "rejected" + suffix, "x-max-priority", 5));
    }

    private void checkQueues(boolean knowsDeliveries) throws Exception {
        for (String host : List.of("/", "shop" + suffix))
            try (Connection connection = connect(host)) {
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                declareQueues(channel);
                Rabbit.send(channel, "orders" + suffix, "order.late", "later");
                channel.waitForConfirmsOrDie();
                awaitReady(channel, "billing", 3);
                GetResponse returned = take(channel, "billing");
                assertThat(Rabbit.text(returned.getBody())).isEqualTo("returned");
                assertThat(returned.getEnvelope().isRedeliver()).isEqualTo(knowsDeliveries);
                assertThat(returned.getProps().getContentType()).isEqualTo("text/plain");
                assertThat(returned.getProps().getHeaders()).containsEntry("tries", 3);
                assertThat(Rabbit.drain(channel, "billing" + suffix)).containsExactly("untouched", "later");
                GetResponse dead = take(channel, "failed");
                assertThat(Rabbit.text(dead.getBody())).isEqualTo("rejected");
                assertThat(dead.getProps().getHeaders()).containsKey("x-death");
            }
    }

    private Connection connect(String host) throws Exception {
        ConnectionFactory factory = Rabbit.factory(doors.amqp());
        factory.setVirtualHost(host);
        return factory.newConnection();
    }

    private GetResponse take(Channel channel, String queue) throws Exception {
        GetResponse[] taken = new GetResponse[1];
        Eventually.holds(
                queue + " has a message", PATIENCE, () -> (taken[0] = channel.basicGet(queue + suffix, false)) != null);
        return taken[0];
    }

    private void awaitReady(Channel channel, String queue, int count) {
        Eventually.holds(
                queue + " has " + count + " messages", PATIENCE, () -> channel.messageCount(queue + suffix) == count);
    }

    /** Leaves a session that has missed two messages. */
    private void writeMqtt() {
        run("mqtt", "route", "set", mqttTopic("+/temp"), "temperatures" + suffix);
        run("mqtt", "rule", "deny", mqttTopic("firmware"), "--for-user=*", "--publish");
        try (MqttSocket dashboard = dashboard();
                MqttSocket sensor = mqtt("sensor")) {
            sensor.publish("lamp" + suffix, "ON", 1, true);
            dashboard.subscribe(mqttTopic("#"), 1).disconnect();
            sensor.publish(mqttTopic("17/temp"), "21.5").publish(mqttTopic("17/door"), "open");
            sensor.disconnect();
        }
    }

    private void checkMqtt() {
        try (MqttSocket dashboard = dashboard();
                MqttSocket sensor = mqtt("sensor")) {
            assertThat(dashboard.connAck().isSessionPresent).isTrue();
            assertThat(sensor.tryPublish(mqttTopic("firmware"), "denied", Bytes.of())
                            .code())
                    .isEqualTo(NOT_AUTHORIZED);
            sensor.publish(mqttTopic("17/temp"), "22.0");
            assertThat(dashboard.payloads(3)).containsExactlyInAnyOrder("21.5", "open", "22.0");
            assertThat(sensor.subscribe("lamp" + suffix, 1).payloads(1)).containsExactly("ON");
        }
        assertThat(cluster.values("temperatures" + suffix)).containsExactly("21.5", "22.0");
    }

    private String mqttTopic(String levels) {
        return "sensors" + suffix + "/" + levels;
    }

    private MqttSocket dashboard() {
        return MqttSocket.open(doors.mqtt())
                .connect(MqttSocket.client("dashboard" + suffix).expiring(NEVER_EXPIRES));
    }

    private MqttSocket mqtt(String clientId) {
        return MqttSocket.open(doors.mqtt()).connect(MqttSocket.client(clientId + suffix));
    }

    private String register(String fields) throws Exception {
        Path file = Files.writeString(node.data().resolveSibling("order.avsc"), SCHEMA.formatted(fields));
        return run("schema", "register", "orders" + suffix, file.toString());
    }

    private void buy(int amount) {
        node.run(purchase(amount).getBytes(UTF_8), "produce", "purchases" + suffix)
                .succeeded();
    }

    private void awaitLargePurchases(Integer... amounts) {
        Eventually.holds(
                "the live query has written its rows",
                PATIENCE,
                () -> cluster.values("large" + suffix).size() >= amounts.length);
        assertThat(cluster.values("large" + suffix))
                .containsExactlyElementsOf(
                        Stream.of(amounts).map(LevelFourData::purchase).toList());
    }

    private static String purchase(int amount) {
        return "{\"amount\":" + amount + "}";
    }

    private String run(String... arguments) {
        return node.run(arguments).succeeded().out();
    }
}
