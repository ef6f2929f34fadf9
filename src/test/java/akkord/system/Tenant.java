package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.queue.QueueName;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ClientSecurity;
import akkord.sharding.client.ServerAddress;
import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.Jms;
import akkord.system.mqtt.MqttSocket;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.DriverManager;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.qpid.jms.message.JmsMessageSupport;

/** One user's clients for all doors of a node with logins. They are opened at their first use, and closed together. */
final class Tenant implements AutoCloseable {
    static final String PASSWORD = "one-password-for-all";

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    record Doors(RunningNode node, int amqp, int stomp, int mqtt, int management, int sql) {}

    /**
     * A queue or stream with one message.
     *
     * @param takesReplies whether the other users of its virtual host may see it and write to it
     */
    record Holding(String host, String name, Kind kind, boolean takesReplies) {
        enum Kind {
            DURABLE,
            TEMPORARY,
            STREAM
        }

        String inCluster() {
            return QueueName.in(host, name);
        }

        String topic() {
            return QueueName.topic(inCluster());
        }
    }

    final String name;
    private final Doors doors;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<String, AutoCloseable> shared = new HashMap<>();

    Tenant(String name, Doors doors) {
        this.name = name;
        this.doors = doors;
    }

    /** The tenant's own virtual host. */
    String host() {
        return name + "-host";
    }

    /** Creates each kind of queue and stream in the tenant's own virtual host, and each kind that belongs to one user in {@code /}. */
    List<Holding> createHoldings() throws Exception {
        List<Holding> all = new ArrayList<>();
        createInOwnHost(all);
        for (String host : List.of(host(), "/")) createServerNamed(host, all);
        for (String host : List.of(host(), "/")) createSubscriptionsOfJms(host, all);
        all.add(rejectedByJms());
        try (StompClient stomp = stomp("/")) {
            stomp.subscribe("/topic/" + name + ".news", "id:news", "durable:true")
                    .call("DISCONNECT");
        }
        all.add(new Holding("/", "stomp.durable.news|" + name + ".news", Holding.Kind.DURABLE, false));
        try (MqttSocket mqtt = mqtt()) {
            mqtt.connect(mqttLogin(name + "-device").persistent())
                    .subscribe("$share/workers/" + name + "/news", 1)
                    .disconnect();
        }
        all.add(new Holding("/", "mqtt:$share/workers/" + name + "/news", Holding.Kind.DURABLE, false));
        for (String host : List.of(host(), "/")) send(host, "amq.topic", name + ".news");
        return all;
    }

    private void createInOwnHost(List<Holding> all) throws Exception {
        Channel channel = amqp(host()).createChannel();
        channel.queueDeclare(name + "-orders", true, false, false, null);
        channel.queueDeclare(name + "-scratch", false, false, false, null);
        channel.queueDeclare(name + "-events", true, false, false, Map.of("x-queue-type", "stream"));
        channel.queueDeclare(name + "-failed", true, false, false, null);
        channel.queueDeclare(
                name + "-expiring",
                true,
                false,
                false,
                Map.of(
                        "x-message-ttl",
                        0,
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        name + "-failed"));
        for (String queue : List.of("-orders", "-scratch", "-events", "-expiring")) send(host(), "", name + queue);
        all.add(new Holding(host(), name + "-orders", Holding.Kind.DURABLE, false));
        all.add(new Holding(host(), name + "-scratch", Holding.Kind.TEMPORARY, false));
        all.add(new Holding(host(), name + "-events", Holding.Kind.STREAM, false));
        all.add(new Holding(host(), name + "-failed", Holding.Kind.DURABLE, false));

        channel.exchangeDeclare(name + "-later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        channel.confirmSelect();
        AMQP.BasicProperties tomorrow = new AMQP.BasicProperties.Builder()
                .headers(Map.of("x-delay", 86_400_000))
                .build();
        channel.basicPublish(name + "-later", "", tomorrow, secret().getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
        all.add(new Holding(host(), QueueName.DELAYED, Holding.Kind.DURABLE, false));
    }

    /** The exclusive queue is the kind that direct reply-to, STOMP's {@code /temp-queue/} and JMS use for replies. */
    private void createServerNamed(String host, List<Holding> all) throws Exception {
        Channel channel = amqp(host).createChannel();
        for (String kind : List.of("durable", "temporary", "exclusive")) {
            String queue = channel.queueDeclare("", kind.equals("durable"), kind.equals("exclusive"), false, null)
                    .getQueue();
            send(host, "", queue);
            all.add(new Holding(
                    host,
                    queue,
                    kind.equals("durable") ? Holding.Kind.DURABLE : Holding.Kind.TEMPORARY,
                    host.equals("/")));
        }
    }

    private void createSubscriptionsOfJms(String host, List<Holding> all) throws Exception {
        Session session = jms(host).createSession(Session.CLIENT_ACKNOWLEDGE);
        session.createSharedDurableConsumer(session.createTopic(name + ".news"), name + "-kept")
                .close();
        // This consumer keeps its subscription alive, and acknowledges nothing.
        session.createSharedConsumer(session.createTopic(name + ".news"), name + "-live");
        all.add(new Holding(host, "jms.durable.|" + name + "-kept", Holding.Kind.DURABLE, false));
        all.add(new Holding(host, "jms.shared.|" + name + "-live", Holding.Kind.TEMPORARY, false));
    }

    /** Returns the dead-letter queue that the node has made for the tenant's subscriptions. */
    private Holding rejectedByJms() throws Exception {
        Session session = jms("/").createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageConsumer consumer =
                session.createSharedDurableConsumer(session.createTopic(name + ".faulty"), name + "-rejecting");
        send("/", "amq.topic", name + ".faulty");
        Message faulty = Jms.next(consumer);
        faulty.setIntProperty(JmsMessageSupport.JMS_AMQP_ACK_TYPE, JmsMessageSupport.REJECTED);
        faulty.acknowledge();
        return new Holding("/", "jms.durable.DLQ|" + name, Holding.Kind.DURABLE, false);
    }

    String secret() {
        return "secret of " + name;
    }

    void send(String host, String exchange, String key) throws Exception {
        try (Channel channel = amqp(host).createChannel()) {
            channel.confirmSelect();
            Rabbit.send(channel, exchange, key, secret());
            channel.waitForConfirmsOrDie();
        }
    }

    Connection amqp(String host) throws Exception {
        return shared("amqp " + host, Connection.class, () -> {
            ConnectionFactory factory = Rabbit.factory(doors.amqp);
            factory.setUsername(name);
            factory.setPassword(PASSWORD);
            factory.setVirtualHost(host);
            return factory.newConnection();
        });
    }

    jakarta.jms.Connection jms(String host) throws Exception {
        return shared(
                "jms " + host,
                jakarta.jms.Connection.class,
                () -> Jms.started(Jms.factory(
                                "amqp://127.0.0.1:" + doors.amqp, "amqp.vhost=vhost:" + host, "jms.forceSyncSend=true")
                        .createConnection(name, PASSWORD)));
    }

    /** A new connection, since an error ends it. */
    StompClient stomp(String host) {
        return StompClient.open(doors.stomp).connect("host:" + host, "login:" + name, "passcode:" + PASSWORD);
    }

    MqttSocket mqtt() {
        return MqttSocket.open(doors.mqtt);
    }

    MqttSocket.Options mqttLogin(String clientId) {
        return MqttSocket.client(clientId).login(name, PASSWORD);
    }

    AkkordClient grpc() throws Exception {
        return shared(
                "grpc",
                AkkordClient.class,
                () -> new AkkordClient(
                        ServerAddress.parse(doors.node.server()),
                        PATIENCE,
                        ClientSecurity.NONE.withPassword(name, PASSWORD)));
    }

    ClusterContents kafka() throws Exception {
        return shared(
                "kafka", ClusterContents.class, () -> new ClusterContents(doors.node.kafkaServer(), kafkaLogin(name)));
    }

    java.sql.Connection sql() throws Exception {
        return shared(
                "sql",
                java.sql.Connection.class,
                () -> DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + doors.sql + "/akkord?sslmode=disable", name, PASSWORD));
    }

    /** Returns the status and the body. @param json with apostrophes for quotation marks */
    String http(String method, String path, String json) throws IOException, InterruptedException {
        return request(doors.node.server() + path, method, json);
    }

    /** As {@link #http}, for a path below {@code /api/}. */
    String management(String method, String path, String json) throws IOException, InterruptedException {
        return request("127.0.0.1:" + doors.management + "/api/" + path, method, json);
    }

    static String escaped(String segment) {
        return URLEncoder.encode(segment, UTF_8);
    }

    static Map<String, String> kafkaLogin(String user) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, PASSWORD));
    }

    private String request(String url, String method, String json) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + url))
                .timeout(PATIENCE)
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString((name + ":" + PASSWORD).getBytes(UTF_8)))
                .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
        if (!json.isEmpty()) request.header("Content-Type", "application/json");
        HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private <T extends AutoCloseable> T shared(String key, Class<T> type, Callable<T> open) throws Exception {
        if (!shared.containsKey(key)) {
            T client = open.call();
            shared.put(key, client);
            opened.push(client);
        }
        return type.cast(shared.get(key));
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable client : opened) client.close();
    }
}
