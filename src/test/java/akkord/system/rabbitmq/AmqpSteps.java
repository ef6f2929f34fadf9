package akkord.system.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.system.amqp.Rabbit;
import akkord.system.rabbitmq.AmqpClient.ChannelAction;
import akkord.system.rabbitmq.AmqpClient.OpenChannel;
import akkord.system.rabbitmq.Comparison.Step;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.LongStringHelper;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Draws operations of AMQP 0-9-1. It avoids those whose result depends on timing: a queue has one consumer at a time, no time runs out,
 * and the last queue, which gets the dead letters, has no limits.
 */
final class AmqpSteps {

    private static final List<String> KEYS = List.of("a", "b", "a.b", "a.b.c", "");
    private static final List<String> PATTERNS = List.of("a", "b", "a.*", "#", "a.#", "*.b.#", "");
    private static final List<String> TYPES = List.of("direct", "fanout", "topic", "headers");

    private static final List<Object> VALUES = Arrays.asList(
            null,
            true,
            (byte) -1,
            (short) 300,
            1,
            1L,
            1.5f,
            2.5,
            new BigDecimal("-12.30"),
            new Date(1_700_000_000_000L),
            "",
            "text",
            "größe",
            LongStringHelper.asLongString(new byte[] {-1, 0}),
            new byte[] {'a'},
            List.of(),
            Map.of(),
            List.of(1, "two", LongStringHelper.asLongString(new byte[] {-2})),
            Map.of("inner", Map.of("$int", "5")));

    private static final List<Map<String, Object>> WRONG_ARGUMENTS = List.of(
            Map.of("x-expires", 0),
            Map.of("x-message-ttl", -1),
            Map.of("x-message-ttl", "5"),
            Map.of("x-max-length", -1),
            Map.of("x-max-length-bytes", 1.5),
            Map.of("x-overflow", "block"),
            Map.of("x-max-priority", 256),
            Map.of("x-dead-letter-routing-key", "a"),
            Map.of("x-dead-letter-exchange", 5),
            Map.of("x-single-active-consumer", "yes"),
            Map.of("x-queue-type", "other"));

    private static final List<Map<String, Object>> EMPTY_QUEUE_ARGUMENTS = List.of(
            Map.of("x-queue-type", "quorum"),
            Map.of("x-queue-type", "quorum", "x-delivery-limit", 3, "x-overflow", "reject-publish"),
            Map.of("x-queue-type", "classic", "x-queue-mode", "lazy"),
            Map.of("x-message-ttl", (short) 0),
            Map.of("x-max-length", (byte) 0),
            Map.of("x-max-priority", 0),
            Map.of("x-dead-letter-exchange", "missing", "x-message-ttl", 7L));

    private record Declaration(boolean durable, boolean exclusive, boolean autoDelete, Map<String, Object> arguments) {}

    private final Random random;
    private final AmqpClient reference;
    private final List<String> queues;
    private final List<String> exchanges;
    private final String dead;
    private final Map<String, Declaration> declarations = new HashMap<>();
    private final Map<String, String> types = new HashMap<>();
    private final Set<String> limited = new HashSet<>();
    private int number;
    private int on;

    /** Sequences with transactions have no limits or priorities, which would make the order within a commit matter. */
    private final boolean hasTransactions;

    /** @param reference the client from which the steps learn the consumers and deliveries */
    AmqpSteps(long seed, AmqpClient reference) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.reference = reference;
        hasTransactions = seed % 2 == 0;
        dead = seed + "-dead";
        queues = List.of(seed + "-p", seed + "-q", dead);
        exchanges = List.of(seed + "-x", seed + "-y");
    }

    List<Step<AmqpClient>> first() {
        List<Step<AmqpClient>> steps = new ArrayList<>();
        for (String queue : queues) steps.add(declare(queue));
        for (String exchange : exchanges) steps.add(declareExchange(exchange));
        for (int count = 0; count < 3; count++) steps.add(bind());
        return steps;
    }

    Step<AmqpClient> next() {
        number++;
        on = random.nextInt(AmqpClient.CHANNELS);
        int choice = random.nextInt(100);
        if (reference.channel(on).isTransacted && chance(4)) return endTransaction();
        if (choice < 34) return publish();
        if (choice < 45) return get(pick(queues), chance(4));
        if (choice < 53) return consume();
        if (choice < 71) return settle();
        if (choice < 75) return qos();
        // RabbitMQ routes a message at its publish and Akkord at the commit, so queues and bindings do not change in
        // between.
        for (int channel = 0; channel < AmqpClient.CHANNELS; channel++)
            if (reference.channel(channel).hasUncommitted) {
                on = channel;
                return endTransaction();
            }
        if (choice < 78) return cancel();
        if (choice < 82) return declare(pick(queues));
        if (choice < 84) return declareTwice();
        if (choice < 88) return bind();
        if (choice < 94) return mode();
        return rare();
    }

    Step<AmqpClient> get(String queue, boolean noAck) {
        String name = "get-" + number;
        return step("get " + queue + (noAck ? " no-ack" : " as " + name), open -> open.get(queue, name, noAck));
    }

    List<String> queues() {
        return queues;
    }

    private Step<AmqpClient> declare(String queue) {
        Declaration wanted =
                declarations.containsKey(queue) && !chance(3) ? declarations.get(queue) : declaration(queue);
        declarations.putIfAbsent(queue, wanted);
        Step<AmqpClient> declare = step("declare " + queue + " " + wanted, open -> open.channel
                .queueDeclare(queue, wanted.durable, wanted.exclusive, wanted.autoDelete, wanted.arguments)
                .toString());
        return new Step<>(declare.text(), client -> {
            client.queues.add(queue);
            return declare.action().on(client);
        });
    }

    /** Declares a queue that gets no messages, so it can also have the arguments whose effect depends on timing. */
    private Step<AmqpClient> declareTwice() {
        String queue = dead + number;
        Map<String, Object> first = new TreeMap<>(pick(EMPTY_QUEUE_ARGUMENTS));
        Map<String, Object> second = new TreeMap<>(first);
        if (chance(2))
            second.putAll(pick(
                    chance(2) ? WRONG_ARGUMENTS : List.of(Map.of("x-message-ttl", 7), Map.of("x-max-length", 0L))));
        return step("declare " + queue + " " + first + " and " + second, open -> {
            open.channel.queueDeclare(queue, true, false, false, first);
            open.channel.queueDeclare(queue, true, false, false, second);
            return open.channel.queueDelete(queue).toString();
        });
    }

    private Declaration declaration(String queue) {
        Map<String, Object> arguments = new TreeMap<>();
        if (!queue.equals(dead) && !hasTransactions) {
            if (chance(3)) arguments.put("x-max-length", random.nextInt(4) + 1);
            else if (chance(5)) arguments.put("x-max-length-bytes", 4 + random.nextInt(12));
            if (!arguments.isEmpty()) limited.add(queue);
            if (!arguments.isEmpty() && chance(2))
                arguments.put("x-overflow", pick(List.of("reject-publish", "reject-publish-dlx")));
            if (arguments.isEmpty() && chance(3)) arguments.put("x-max-priority", 1 + random.nextInt(5));
        }
        if (!queue.equals(dead) && chance(2))
            arguments.putAll(Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", dead));
        if (chance(6)) arguments.put("x-message-ttl", 3_600_000L);
        if (chance(6)) arguments.put("x-expires", 3_600_000);
        if (chance(6)) arguments.put("x-unknown", "ignored");
        if (chance(8)) arguments.put("x-single-active-consumer", true);
        if (number > 0 && chance(4)) arguments.putAll(pick(WRONG_ARGUMENTS));
        return new Declaration(chance(2), chance(6), chance(6), arguments);
    }

    private Step<AmqpClient> declareExchange(String exchange) {
        String type = pick(TYPES);
        boolean autoDelete = chance(5);
        Map<String, Object> arguments = exchange.equals(exchanges.get(0)) && chance(3)
                ? Map.of("alternate-exchange", exchanges.get(1))
                : Map.of();
        types.putIfAbsent(exchange, type);
        return step(
                "declare " + exchange + " " + type + " " + autoDelete + " " + arguments,
                open -> open.channel.exchangeDeclare(exchange, type, true, autoDelete, arguments));
    }

    private Step<AmqpClient> bind() {
        String exchange = pick(exchanges);
        String queue = pick(queues.subList(0, 2));
        String key = pick(PATTERNS);
        Map<String, Object> arguments = types.get(exchange).equals("headers")
                ? Map.of(
                        "x-match", pick(List.of("all", "any")), "kind", pick(List.of("text", 1, true)), "other", "text")
                : Map.of();
        String text = " " + exchange + " '" + key + "' " + arguments;
        if (number > 0 && chance(4))
            return step("unbind " + queue + text, open -> open.channel.queueUnbind(queue, exchange, key, arguments));
        if (!chance(5))
            return step("bind " + queue + text, open -> open.channel.queueBind(queue, exchange, key, arguments));
        String to = pick(exchanges);
        return step("bind " + to + text, open -> open.channel.exchangeBind(to, exchange, key, arguments));
    }

    private Step<AmqpClient> publish() {
        String exchange = chance(3) ? pick(exchanges) : "";
        String key = exchange.isEmpty() && !chance(10) ? pick(queues.subList(0, 2)) : pick(KEYS);
        boolean mandatory = chance(3);
        AMQP.BasicProperties properties = chance(4) ? null : properties(exchange);
        byte[] body = chance(15) ? new byte[random.nextInt(2) * 300_000] : ("m" + number).getBytes(UTF_8);
        if (body.length > 100) random.nextBytes(body);
        return step(
                "publish m" + number + " of " + body.length + " to " + exchange + "/" + key
                        + (mandatory ? " mandatory" : "")
                        + (properties == null
                                ? ""
                                : " priority " + properties.getPriority() + " "
                                        + AmqpClient.text(properties.getHeaders())),
                open -> {
                    open.hasUncommitted = open.isTransacted;
                    open.channel.basicPublish(exchange, key, mandatory, properties, body);
                    return open.confirms && !open.channel.waitForConfirms(Rabbit.WITHIN.toMillis()) ? "nack" : "ok";
                });
    }

    private AMQP.BasicProperties properties(String exchange) {
        AMQP.BasicProperties.Builder properties = new AMQP.BasicProperties.Builder();
        if (chance(2)) {
            Map<String, Object> headers = new TreeMap<>();
            for (int count = random.nextInt(4); count > 0; count--)
                headers.put(pick(List.of("kind", "other", "priority", "content-type", "", "größe")), pick(VALUES));
            if (chance(8))
                headers.put(
                        pick(List.of("CC", "BCC")), List.of(pick(exchange.isEmpty() ? queues.subList(0, 2) : KEYS)));
            properties.headers(headers);
            if (headers.isEmpty() || (headers.size() == 1 && headers.containsKey("BCC"))) properties.appId("empty");
        }
        if (chance(2)) properties.deliveryMode(1 + random.nextInt(2));
        if (chance(2)) properties.priority(pick(List.of(0, 1, 2, 5, 255)));
        if (chance(4)) properties.contentType(pick(List.of("", "text/plain"))).contentEncoding("gzip");
        if (chance(4))
            properties.correlationId(pick(List.of("", "c", "größe"))).replyTo(pick(List.of("r", "/reply-queue/r")));
        // A missing exchange together with a wrong property could give either error.
        if (!exchange.isEmpty()) return properties.build();
        if (chance(5)) properties.expiration(pick(List.of("3600000", "3600000", "7200000", "soon", "-1")));
        if (chance(4)) properties.messageId("id").type("type").timestamp(new Date(1_000L * random.nextInt(1 << 30)));
        if (chance(8)) properties.userId(chance(4) ? "other" : "guest").clusterId("cluster");
        return properties.build();
    }

    /** The second channel has one consumer at a time, so that its global prefetch decides no race. */
    private Step<AmqpClient> consume() {
        String queue = pick(queues);
        String tag = "consumer-" + number;
        // RabbitMQ applies a limit to requeued messages before it delivers them again.
        boolean noAck = chance(4) || limited.contains(queue);
        boolean exclusive = reference.consumers.containsValue(queue) || chance(5);
        if (!Collections.disjoint(reference.channel(1).tags, reference.consumers.keySet())) on = 0;
        return step(
                "consume " + queue + " as " + tag + (noAck ? " no-ack" : "") + (exclusive ? " exclusive" : ""),
                open -> open.consume(queue, tag, noAck, exclusive));
    }

    private Step<AmqpClient> cancel() {
        List<String> running = reference.channel(on).tags.stream()
                .filter(reference.consumers::containsKey)
                .toList();
        if (running.isEmpty()) return consume();
        String tag = pick(running);
        int channel = on;
        return new Step<>(
                on + ": cancel " + tag,
                client -> client.call(channel, open -> {
                    client.consumers.remove(tag);
                    open.channel.basicCancel(tag);
                    return "ok";
                }));
    }

    private Step<AmqpClient> qos() {
        int count = random.nextInt(4);
        boolean global = on == 1 && chance(2);
        return act("qos " + count + (global ? " global" : ""), open -> open.channel.basicQos(count, global));
    }

    private Step<AmqpClient> settle() {
        if (reference.channel(on).unacknowledged.isEmpty()) on = 1 - on;
        if (reference.channel(on).unacknowledged.isEmpty()) return publish();
        String name = pick(List.copyOf(reference.channel(on).unacknowledged.keySet()));
        boolean all = chance(5);
        // The order of the messages that one commit publishes and requeues is open.

        String how = reference.channel(on).isTransacted
                ? "ack"
                : pick(all ? List.of("ack", "requeue") : List.of("ack", "requeue", "reject"));
        return act(how + " " + (all ? "all" : name), open -> {
            long tag = all ? Collections.max(open.unacknowledged.values()) : open.unacknowledged.remove(name);
            if (all) open.unacknowledged.clear();
            if (how.equals("ack")) open.channel.basicAck(tag, all);
            else if (how.equals("reject")) open.channel.basicReject(tag, false);
            else open.channel.basicNack(tag, all, true);
        });
    }

    private Step<AmqpClient> mode() {
        return switch (hasTransactions ? 1 + random.nextInt(8) : random.nextInt(3)) {
            case 0, 1 ->
                act("confirm.select", open -> {
                    open.channel.confirmSelect();
                    open.confirms = true;
                });
            case 2 -> endTransaction();
            default ->
                act("tx.select", open -> {
                    open.channel.txSelect();
                    open.isTransacted = true;
                });
        };
    }

    private Step<AmqpClient> endTransaction() {
        boolean commits = !chance(4);
        return act(commits ? "tx.commit" : "tx.rollback", open -> {
            open.hasUncommitted = false;
            if (commits) open.channel.txCommit();
            else open.channel.txRollback();
        });
    }

    private Step<AmqpClient> rare() {
        String queue = pick(queues);
        String exchange = pick(exchanges);
        boolean ifUnused = chance(2);
        boolean ifEmpty = chance(2);
        return switch (random.nextInt(9)) {
            case 0 ->
                step("purge " + queue, open -> open.channel.queuePurge(queue).toString());
            case 1, 2 ->
                step("delete " + queue + " if-unused=" + ifUnused + " if-empty=" + ifEmpty, open -> open.channel
                        .queueDelete(queue, ifUnused, ifEmpty)
                        .toString());
            case 3 ->
                step(
                        "delete " + exchange + " if-unused=" + ifUnused,
                        open -> open.channel.exchangeDelete(exchange, ifUnused));
            case 4 -> declareExchange(exchange);
            case 5 ->
                act("recover", open -> {
                    open.unacknowledged.clear();
                    open.channel.basicRecover(true);
                });
            case 6 -> act("ack of an unknown tag", open -> open.channel.basicAck(1_000_000, ifEmpty));
            case 7 -> act("close the channel", open -> open.channel.close());
            default ->
                act("close the connection", open -> open.channel.getConnection().close());
        };
    }

    private interface Command {
        void on(OpenChannel open) throws Exception;
    }

    private Step<AmqpClient> act(String text, Command command) {
        return step(text, open -> {
            command.on(open);
            return "ok";
        });
    }

    private Step<AmqpClient> step(String text, ChannelAction action) {
        int channel = on;
        return new Step<>(channel + ": " + text, client -> client.call(channel, action));
    }

    private boolean chance(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
