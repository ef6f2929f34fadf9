package akkord.system;

import static akkord.system.Tenant.escaped;
import static akkord.system.amqp.Rabbit.refusal;

import akkord.protocol.grpc.v1.AlterQueueRequest;
import akkord.protocol.grpc.v1.BrowseQueueRequest;
import akkord.protocol.grpc.v1.ConsumeQueueRequest;
import akkord.protocol.grpc.v1.CreateQueueRequest;
import akkord.protocol.grpc.v1.DeleteQueueRequest;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.DescribeQueueRequest;
import akkord.protocol.grpc.v1.ExchangeAdminMethods;
import akkord.protocol.grpc.v1.FetchMethods;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.ListQueuesRequest;
import akkord.protocol.grpc.v1.MeasureQueuesRequest;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProducerMethods;
import akkord.protocol.grpc.v1.PublishToExchangeRequest;
import akkord.protocol.grpc.v1.PublishToQueueRequest;
import akkord.protocol.grpc.v1.PurgeQueueRequest;
import akkord.protocol.grpc.v1.QueueAdminMethods;
import akkord.protocol.grpc.v1.QueueSettings;
import akkord.protocol.grpc.v1.RedriveQueueRequest;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.client.AnswerStream;
import akkord.system.Tenant.Holding;
import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.Jms;
import akkord.system.mqtt.Bytes;
import akkord.system.mqtt.MqttSocket;
import akkord.system.stomp.StompClient;
import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import com.rabbitmq.client.Channel;
import io.grpc.MethodDescriptor;
import jakarta.jms.Session;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Lets one tenant try the operations of each door on the holdings of another, and collects those that were not refused for lack of a right. */
final class Trespasses {
    private static final Pattern REFUSED = Pattern.compile(
            "(?i)not authori[sz]ed|authorization fail|no permissions in this virtual host|that this client may read");

    private static final NewRecord RECORD =
            NewRecord.newBuilder().setValue(ByteString.copyFromUtf8("forged")).build();

    private interface JmsStep {
        void on(Session session) throws Exception;
    }

    private final Tenant intruder;
    private final Tenant victim;
    private final List<String> failures = new ArrayList<>();

    Trespasses(Tenant intruder, Tenant victim) {
        this.intruder = intruder;
        this.victim = victim;
    }

    /** Returns a line for each operation that was not refused. */
    List<String> tryAll(List<Holding> holdings) throws Exception {
        for (String host : List.of(intruder.host(), "/")) {
            intruder.amqp(host).createChannel().exchangeDeclare(intruder.name + "-tap", "fanout");
        }
        for (Holding each : holdings) {
            overAmqp(each);
            overJms(each);
            overStomp(each);
            overGrpc(each);
            overManagement(each);
            fromOwnHost(each);
            if (each.kind() == Holding.Kind.TEMPORARY) continue;
            overMqtt(each);
            overHttp(each);
            overKafka(each);
            overSql(each);
        }
        inLists(holdings);
        onHost();
        onSubscriptions();
        return failures;
    }

    private void overAmqp(Holding it) {
        String queue = it.name();
        amqp(it, "get", channel -> channel.basicGet(queue, true));
        amqp(it, "consume", channel -> Rabbit.consume(channel, queue, true));
        amqp(it, "purge", channel -> channel.queuePurge(queue));
        amqp(it, "delete", channel -> channel.queueDelete(queue));
        if (it.takesReplies()) return;
        amqp(it, "passive declare", channel -> channel.queueDeclarePassive(queue));
        if (!queue.startsWith("amq."))
            amqp(it, "declare", channel -> channel.queueDeclare(queue, true, false, false, null));
        amqp(it, "bind", channel -> channel.queueBind(queue, "amq.fanout", ""));
        amqp(it, "unbind", channel -> channel.queueUnbind(queue, "amq.fanout", ""));
        amqp(it, "publish", channel -> {
            channel.confirmSelect();
            Rabbit.send(channel, "", queue, "forged");
            channel.waitForConfirmsOrDie();
        });
        amqp(it, "publish in a transaction", channel -> {
            channel.txSelect();
            Rabbit.send(channel, "", queue, "forged");
            channel.txCommit();
        });
        amqp(
                it,
                "dead letters",
                channel -> channel.queueDeclare(
                        "",
                        false,
                        true,
                        false,
                        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", queue)));
    }

    private void overJms(Holding it) {
        String address = "/queues/" + escaped(it.name());
        jms(it, "consume", session -> session.createConsumer(session.createQueue(address)));
        jms(it, "browse", session -> session.createBrowser(session.createQueue(address))
                .getEnumeration()
                .hasMoreElements());
        if (!it.takesReplies()) jms(it, "send", session -> Jms.send(session, session.createQueue(address), "forged"));
    }

    /** In the virtual host {@code /}, STOMP names every queue by its name in the cluster. */
    private void overStomp(Holding it) {
        String queue = "destination:/amq/queue/" + stompName(it.name());
        stomp(it, it.host(), "SUBSCRIBE", queue);
        stomp(it, "/", "SUBSCRIBE", "destination:/amq/queue/" + stompName(it.inCluster()));
        if (it.kind() != Holding.Kind.TEMPORARY)
            stomp(it, "/", "SUBSCRIBE", "destination:/log/" + it.topic(), "x-stream-offset:first");
        if (it.takesReplies()) return;
        stomp(it, it.host(), "SEND", queue);
        stomp(it, "/", "SEND", "destination:/reply-queue/" + stompName(it.inCluster()));
        if (it.kind() != Holding.Kind.TEMPORARY) stomp(it, "/", "SEND", "destination:/log/" + it.topic());
    }

    private void overMqtt(Holding it) {
        attempt("MQTT subscribe", it, () -> {
            try (MqttSocket mqtt = intruder.mqtt().connect(intruder.mqttLogin("reader"))) {
                return mqtt.trySubscribe("$log/" + it.topic() + "@first/#", 1, Bytes.of())
                                        .code()
                                >= 0x80
                        ? "not authorized"
                        : "subscribed";
            }
        });
    }

    private void overGrpc(Holding it) {
        String name = it.inCluster();
        grpc(
                it,
                QueueAdminMethods.BROWSE,
                BrowseQueueRequest.newBuilder().setName(name).build());
        grpc(
                it,
                QueueAdminMethods.PURGE,
                PurgeQueueRequest.newBuilder().setName(name).build());
        grpc(
                it,
                QueueAdminMethods.DELETE,
                DeleteQueueRequest.newBuilder().setName(name).build());
        grpc(
                it,
                QueueAdminMethods.CREATE,
                CreateQueueRequest.newBuilder().setName(name).build());
        grpc(
                it,
                QueueAdminMethods.ALTER,
                AlterQueueRequest.newBuilder()
                        .setName(name)
                        .putSet("max-length", "0")
                        .build());
        attempt(
                "gRPC consume",
                it,
                () -> first(intruder.grpc()
                        .talk(
                                QueueAdminMethods.CONSUME,
                                ConsumeQueueRequest.newBuilder().setName(name).build())));
        attempt(
                "gRPC redrive",
                it,
                () -> first(intruder.grpc().stream(
                        QueueAdminMethods.REDRIVE,
                        RedriveQueueRequest.newBuilder().setName(name).build())));
        if (it.takesReplies()) return;
        grpc(
                it,
                QueueAdminMethods.DESCRIBE,
                DescribeQueueRequest.newBuilder().setName(name).build());
        grpc(
                it,
                QueueAdminMethods.MEASURE,
                MeasureQueuesRequest.newBuilder().addNames(name).build());
        grpc(
                it,
                QueueAdminMethods.PUBLISH,
                PublishToQueueRequest.newBuilder()
                        .setName(name)
                        .setMessage(RECORD)
                        .build());
        grpc(
                it,
                ExchangeAdminMethods.PUBLISH,
                PublishToExchangeRequest.newBuilder()
                        .setVirtualHost(it.host())
                        .setMessage(RECORD.toBuilder().setKey(ByteString.copyFromUtf8(it.name())))
                        .build());
        grpc(
                it,
                QueueAdminMethods.CREATE,
                CreateQueueRequest.newBuilder()
                        .setName(intruder.name + "-source")
                        .setSettings(QueueSettings.newBuilder().setDeadLetterQueue(name))
                        .build());
        if (it.kind() == Holding.Kind.TEMPORARY) return;
        grpc(
                it,
                ProducerMethods.PRODUCE,
                ProduceRequest.newBuilder()
                        .setTopic(it.topic())
                        .addRecords(RECORD)
                        .build());
        grpc(
                it,
                FetchMethods.FETCH,
                FetchRequest.newBuilder()
                        .addPartitions(PartitionFetch.newBuilder().setTopic(it.topic()))
                        .build());
        grpc(
                it,
                TopicsMethods.DELETE,
                DeleteTopicRequest.newBuilder().setName(it.topic()).build());
    }

    private void overHttp(Holding it) {
        String topic = "/topics/" + it.topic();
        attempt("HTTP read", it, () -> intruder.http("GET", topic + "/partitions/0/events/0", ""));
        if (it.takesReplies()) return;
        attempt("HTTP describe", it, () -> intruder.http("GET", topic, ""));
        attempt("HTTP offsets", it, () -> intruder.http("GET", topic + "/partitions/0/offsets", ""));
        attempt("HTTP write", it, () -> intruder.http("POST", topic, "{'records': [{'value': 'AA=='}]}"));
    }

    private void overKafka(Holding it) throws Exception {
        Admin admin = intruder.kafka().admin;
        TopicPartition partition = new TopicPartition(it.topic(), 0);
        ConfigResource config = new ConfigResource(ConfigResource.Type.TOPIC, it.topic());
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry("segment.ms", "1000"), AlterConfigOp.OpType.SET);
        attempt("Kafka fetch", it, () -> {
            try (KafkaConsumer<String, String> consumer = intruder.kafka().consumer()) {
                consumer.assign(List.of(partition));
                consumer.seek(partition, 0);
                return consumer.poll(Duration.ofSeconds(90)).count();
            }
        });
        attempt("Kafka delete", it, admin.deleteTopics(List.of(it.topic())).all()::get);
        attempt(
                "Kafka delete records",
                it,
                admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(1)))
                        .all()::get);
        attempt(
                "Kafka read settings",
                it,
                admin.describeConfigs(List.of(config)).all()::get);
        attempt(
                "Kafka change settings",
                it,
                admin.incrementalAlterConfigs(Map.of(config, List.of(change))).all()::get);
        attempt(
                "Kafka add partitions",
                it,
                admin.createPartitions(Map.of(it.topic(), NewPartitions.increaseTo(2)))
                        .all()::get);
        if (it.takesReplies()) return;
        attempt("Kafka describe", it, admin.describeTopics(List.of(it.topic())).allTopicNames()::get);
        attempt(
                "Kafka offsets",
                it,
                admin.listOffsets(Map.of(partition, OffsetSpec.latest())).all()::get);
        attempt("Kafka produce", it, () -> {
            try (KafkaProducer<String, String> producer = intruder.kafka().producer("enable.idempotence", "false")) {
                return producer.send(new ProducerRecord<>(it.topic(), "forged")).get();
            }
        });
    }

    private void overSql(Holding it) {
        attempt("SQL", it, () -> {
            try (Statement statement = intruder.sql().createStatement()) {
                return statement
                        .executeQuery("SELECT * FROM \"" + it.topic() + "\"")
                        .next();
            }
        });
    }

    private void overManagement(Holding it) {
        String host = escaped(it.host());
        String queue = "queues/" + host + "/" + escaped(it.name());
        management(it, "POST", queue + "/get", "{'count': 1, 'ackmode': 'ack_requeue_false', 'encoding': 'auto'}");
        management(it, "DELETE", queue + "/contents", "");
        management(it, "DELETE", queue, "");
        if (it.takesReplies()) return;
        management(it, "GET", queue, "");
        management(it, "GET", queue + "/bindings", "");
        management(it, "POST", "bindings/" + host + "/e/amq.fanout/q/" + escaped(it.name()), "{}");
        management(it, "POST", "exchanges/" + host + "/amq.default/publish", publication(it));
        management(
                it,
                "PUT",
                "policies/" + host + "/letters",
                "{'pattern': '^none$', 'definition': {'dead-letter-exchange': '', 'dead-letter-routing-key': '"
                        + it.name() + "'}}");
    }

    /** These publishes are not refused, because they name no queue that the tenant could know. The victim's counts show that none arrives. */
    private void fromOwnHost(Holding it) throws Exception {
        if (it.name().equals("amq.delayed")) return;
        String own = intruder.host();
        if (!it.name().startsWith("jms.") && !it.name().startsWith("stomp.")) {
            intruder.send(own, "", it.name());
            intruder.management("POST", "exchanges/" + own + "/amq.default/publish", publication(it));
            try (StompClient stomp = intruder.stomp(own)) {
                stomp.call("BEGIN", "transaction:t")
                        .send("/reply-queue/" + stompName(it.name()), "forged", "transaction:t")
                        .call("COMMIT", "transaction:t");
            }
        }
        if (it.takesReplies() || !it.host().equals("/")) return;
        // Neither a dead letter nor an unroutable message chooses a private queue by its routing key.
        try (Channel channel = intruder.amqp("/").createChannel()) {
            channel.exchangeDeclare(
                    intruder.name + "-astray", "direct", false, false, Map.of("alternate-exchange", ""));
            channel.queueDeclare(
                    intruder.name + "-relay",
                    true,
                    false,
                    false,
                    Map.of("x-message-ttl", 0, "x-dead-letter-exchange", ""));
            channel.queueBind(intruder.name + "-relay", intruder.name + "-tap", "");
        }
        intruder.send("/", intruder.name + "-astray", it.name());
        intruder.send("/", intruder.name + "-tap", it.name());
    }

    private void inLists(List<Holding> holdings) throws Exception {
        List<String> lists = new ArrayList<>();
        for (String path : List.of("queues", "queues/%2F", "vhosts", "bindings", "exchanges", "policies", "overview"))
            lists.add(intruder.management("GET", path, ""));
        lists.add(intruder.http("GET", "/topics", ""));
        lists.add("200 " + intruder.kafka().admin.listTopics().names().get());
        lists.add("200 " + intruder.grpc().call(QueueAdminMethods.LIST, ListQueuesRequest.getDefaultInstance()));
        for (String list : lists) {
            if (!list.startsWith("200")) failures.add("a list has failed: " + list);
            if (list.contains(victim.host())) failures.add("a list shows " + victim.host() + ": " + list);
            for (Holding each : holdings)
                if (!each.takesReplies()
                        && !each.name().equals("amq.delayed")
                        && (list.contains(each.name()) || list.contains(each.topic())))
                    failures.add("a list shows " + each);
        }
    }

    private void onHost() {
        String host = victim.host();
        String exchange = victim.name + "-later";
        Holding it = new Holding(host, exchange, Holding.Kind.DURABLE, false);
        amqp(it, "declare an exchange", channel -> channel.exchangeDeclare("other", "fanout"));
        amqp(it, "delete an exchange", channel -> channel.exchangeDelete(exchange));
        amqp(it, "bind exchanges", channel -> channel.exchangeBind("amq.fanout", exchange, ""));
        amqp(it, "declare a server-named queue", channel -> channel.queueDeclare());
        stomp(it, host, "SUBSCRIBE", "destination:/topic/#");
        stomp(it, host, "SEND", "destination:/exchange/" + exchange);
        jms(it, "subscribe", session -> session.createConsumer(session.createTopic("#")));
        for (String path : List.of("vhosts/", "policies/", "definitions/")) management(it, "GET", path + host, "");
        management(it, "GET", "exchanges/" + host + "/" + exchange, "");
        management(it, "DELETE", "vhosts/" + host, "");
    }

    /** The ways in which the doors themselves name a subscription. */
    private void onSubscriptions() throws Exception {
        Holding it = new Holding("/", "the subscriptions", Holding.Kind.DURABLE, false);
        String topic = "destination:/topic/" + victim.name + ".news";
        stomp(it, "/", "SUBSCRIBE", "id:news", topic, "durable:true");
        stomp(it, "/", "UNSUBSCRIBE", "id:news", topic, "durable:true");
        String own = intruder.name + ".news";
        jms(
                it,
                "durable subscribe",
                session -> session.createSharedDurableConsumer(session.createTopic(own), victim.name + "-kept"));
        jms(
                it,
                "shared subscribe",
                session -> session.createSharedConsumer(session.createTopic(own), victim.name + "-live"));
        jms(it, "unsubscribe", session -> session.unsubscribe(victim.name + "-kept"));
        attempt("MQTT shared subscribe", it, () -> {
            try (MqttSocket mqtt = intruder.mqtt().connect(intruder.mqttLogin("sharer"))) {
                return mqtt.trySubscribe("$share/workers/" + victim.name + "/news", 1, Bytes.of())
                        .reason();
            }
        });
        attempt("MQTT take over", it, () -> {
            try (MqttSocket mqtt = intruder.mqtt()) {
                return mqtt.tryConnect(intruder.mqttLogin(victim.name + "-device")
                                                .persistent())
                                        .code()
                                >= 0x80
                        ? "not authorized"
                        : "connected";
            }
        });
        // The policy is stored, and must leave the victim's queues alone.
        String stored = intruder.management(
                "PUT",
                "policies/%2F/" + intruder.name,
                "{'pattern': '^(stomp|jms|mqtt|amq)\\\\W.*(" + victim.name
                        + "|gen)', 'priority': 9, 'apply-to': 'queues', 'definition': {'consumer-timeout': 777777}}");
        if (!stored.startsWith("201")) failures.add("the policy was not stored: " + stored);
    }

    private void amqp(Holding it, String operation, Rabbit.Step step) {
        attempt("AMQP " + operation, it, () -> refusal(intruder.amqp(it.host()), step));
    }

    private void jms(Holding it, String operation, JmsStep step) {
        attempt("JMS " + operation, it, () -> {
            try (Session session = intruder.jms(it.host()).createSession()) {
                step.on(session);
                return "no refusal";
            }
        });
    }

    private void stomp(Holding it, String host, String command, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.add("id:s");
        attempt("STOMP " + command + " " + all + " in " + host, it, () -> {
            try (StompClient stomp = intruder.stomp(host)) {
                return stomp.request(command, "", all.toArray(String[]::new));
            }
        });
    }

    private <Q> void grpc(Holding it, MethodDescriptor<Q, ?> method, Q request) {
        attempt(method.getFullMethodName(), it, () -> intruder.grpc().call(method, request));
    }

    private void management(Holding it, String method, String path, String json) {
        attempt(method + " /api/" + path, it, () -> intruder.management(method, path, json));
    }

    /** @param call throws its refusal, or returns the response */
    private void attempt(String operation, Holding it, Callable<?> call) {
        String outcome;
        try {
            outcome = String.valueOf(call.call());
        } catch (Exception refused) {
            outcome = Throwables.getCausalChain(refused).toString();
        }
        if (!REFUSED.matcher(outcome).find())
            failures.add(intruder.name + ": " + operation + " on " + it.inCluster() + ": " + outcome);
    }

    private static String first(AnswerStream<?, ?> stream) throws InterruptedException {
        try (stream) {
            return String.valueOf(stream.next());
        }
    }

    private static String publication(Holding to) {
        return "{'routing_key': '" + to.name()
                + "', 'payload': 'forged', 'payload_encoding': 'string', 'properties': {}}";
    }

    private static String stompName(String queue) {
        return queue.replace(":", "\\c").replace("/", "%2F");
    }
}
