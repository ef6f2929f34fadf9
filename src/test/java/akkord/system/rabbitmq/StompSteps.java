package akkord.system.rabbitmq;

import akkord.system.rabbitmq.Comparison.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/** Draws STOMP frames. A queue has one subscription at a time, and every frame that names it has the same arguments. */
final class StompSteps {

    static final String TRANSACTION = "transaction:t";

    private static final List<String> HEADERS = List.of(
            "content-type:text/plain",
            "persistent:true",
            "priority:1",
            "priority:3",
            "expiration:3600000",
            "correlation-id:c",
            "reply-to:/queue/replies",
            "amqp-message-id:m",
            "reply-to:/temp-queue/t",
            "content-encoding:gzip",
            "timestamp:1700000000",
            "app-id:shop",
            "type:order",
            "custom:größe",
            "escaped\\c:a\\nb\\\\",
            "empty:",
            "x-own:1");

    private final Random random;
    private final StompSession reference;
    private final String prefix;
    private final List<String> queues;
    private final Map<String, List<String>> arguments = new HashMap<>();
    private int number;

    /** With limits or priorities, the result would depend on the order within a commit. */
    private final boolean settlesInTransactions;

    StompSteps(long seed, StompSession reference) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.reference = reference;
        prefix = exchange(seed);
        queues = List.of(prefix + "-p", prefix + "-q");
        settlesInTransactions = seed % 2 == 0;
        for (String queue : queues) {
            List<String> own = new ArrayList<>();
            if (settlesInTransactions) own.add("durable:true");
            else if (chance(2)) own.add("x-max-length:" + (1 + random.nextInt(3)));
            else own.add("x-max-priority:5");
            if (chance(4)) own.add("x-message-ttl:3600000");
            if (chance(4)) own.add("x-expires:3600000");

            arguments.put(queue, own);
        }
    }

    /** The topic exchange that the steps expect. */
    static String exchange(long seed) {
        return "stomp" + seed;
    }

    /** Creates the queues, which a SEND in a transaction does at different times. */
    List<Step<StompSession>> first() {
        return queues.stream()
                .map(queue -> frame("SEND", queue(queue), session -> {}))
                .toList();
    }

    Step<StompSession> next() {
        number++;
        int choice = random.nextInt(100);
        if (choice < 42) return send();
        if (choice < 58) return subscribe();
        if (choice < 82) return settle();
        if (choice < 87) return unsubscribe();
        if (choice < 96) return transaction();
        return switch (random.nextInt(5)) {
            case 0 -> frame("DISCONNECT", List.of(), session -> {});
            case 1 -> frame("SEND", List.of("destination:/nowhere/a"), session -> {});
            case 2 -> frame("COMMIT", List.of("transaction:unknown"), session -> {});
            case 3 -> frame("SUBSCRIBE", List.of("destination:/amq/queue/missing", "id:missing"), session -> {});
            default ->
                frame("SUBSCRIBE", List.of("destination:/queue/wrong", "id:wrong", "x-max-length:many"), session -> {});
        };
    }

    private Step<StompSession> send() {
        List<String> headers = destination(List.of("a", "a.b", "b"));
        if (chance(8)) headers = new ArrayList<>(List.of("destination:/amq/queue/" + pick(queues)));
        for (int count = random.nextInt(4); count > 0; count--) headers.add(pick(HEADERS));
        if (reference.isInTransaction && !chance(3)) headers.add(TRANSACTION);
        return frame("SEND", headers, session -> {});
    }

    private Step<StompSession> subscribe() {
        List<String> headers = destination(List.of("a", "a.*", "#"));
        String destination = headers.get(0);
        if (reference.subscriptions.containsValue(destination)) return send();
        String id = "s" + number;
        // RabbitMQ's ack:client also settles the messages of other subscriptions.
        String mode = chance(3) || reference.modes.containsValue("client")
                ? "auto"
                : chance(2) || reference.modes.containsValue("client-individual") ? "client-individual" : "client";
        headers.addAll(List.of("id:" + id, "ack:" + mode));
        headers.add("prefetch-count:" + random.nextInt(3));
        return frame("SUBSCRIBE", headers, session -> {
            session.subscriptions.put(id, destination);
            session.modes.put(id, mode);
        });
    }

    private List<String> destination(List<String> keys) {
        if (chance(5)) return new ArrayList<>(List.of("destination:/topic/" + prefix + "." + pick(keys)));
        if (chance(4)) return new ArrayList<>(List.of("destination:/exchange/" + prefix + "/" + pick(keys)));
        return queue(pick(queues));
    }

    private List<String> queue(String queue) {
        List<String> headers = new ArrayList<>(List.of("destination:/queue/" + queue));
        headers.addAll(arguments.get(queue));
        return headers;
    }

    private Step<StompSession> settle() {
        if (reference.unacknowledged.isEmpty()) return send();
        String name = pick(List.copyOf(reference.unacknowledged.keySet()));
        String subscription = name.substring(0, name.indexOf('-'));
        String command = chance(2) ? "ACK" : "NACK";
        List<String> more = new ArrayList<>();
        boolean isTransacted = settlesInTransactions && reference.isInTransaction;
        boolean mayRequeue = !isTransacted
                && !reference.subscriptions.get(subscription).contains("/topic/")
                && !isLimited(subscription);
        if (command.equals("NACK") && (!mayRequeue || chance(2))) more.add("requeue:false");
        if (isTransacted) more.add(TRANSACTION);
        return new Step<>(command + " " + name + " " + more, session -> {
            if (isTransacted) session.beforeTransaction.putAll(session.unacknowledged);
            List<String> headers = new ArrayList<>(more);
            headers.add("id:" + session.unacknowledged.remove(name));
            if (session.modes.get(subscription).equals("client"))
                session.unacknowledged.subMap(subscription + "-", name).clear();
            return session.request(command, "", headers);
        });
    }

    private boolean isLimited(String subscription) {
        String queue = reference.subscriptions.get(subscription).replace("destination:/queue/", "");
        return arguments.getOrDefault(queue, List.of()).toString().contains("x-max-length");
    }

    private Step<StompSession> unsubscribe() {
        if (reference.isInTransaction) return transaction();
        if (reference.subscriptions.isEmpty()) return subscribe();
        String id = pick(List.copyOf(reference.subscriptions.keySet()));
        if (reference.unacknowledged.keySet().stream().anyMatch(name -> name.startsWith(id + "-"))) return settle();
        return frame("UNSUBSCRIBE", List.of("id:" + id), session -> {
            session.subscriptions.remove(id);
            session.modes.remove(id);
        });
    }

    private Step<StompSession> transaction() {
        String command = !reference.isInTransaction ? "BEGIN" : chance(3) ? "ABORT" : "COMMIT";
        return frame(command, List.of(TRANSACTION), session -> {
            session.isInTransaction = command.equals("BEGIN");
            if (command.equals("ABORT")) session.unacknowledged.putAll(session.beforeTransaction);
            session.beforeTransaction.clear();
        });
    }

    /** @param before notes what the frame changes, if it succeeds */
    private Step<StompSession> frame(String command, List<String> headers, Consumer<StompSession> before) {
        String body = command.equals("SEND") ? "m" + number : "";
        return new Step<>(command + " " + body + " " + headers, session -> {
            session.queues.addAll(queues);
            before.accept(session);
            return session.request(command, body, headers);
        });
    }

    private boolean chance(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
