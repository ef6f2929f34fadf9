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
            "persistent:false",
            "priority:1",
            "priority:3",
            "expiration:3600000",
            "correlation-id:c",
            "reply-to:/queue/replies",
            "amqp-message-id:m",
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

    StompSteps(long seed, StompSession reference) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.reference = reference;
        prefix = exchange(seed);
        queues = List.of(prefix + "-p", prefix + "-q");
        for (String queue : queues) {
            List<String> own = new ArrayList<>();
            if (chance(3)) own.add("x-max-length:" + (1 + random.nextInt(3)));
            else if (chance(3)) own.add("x-max-priority:5");
            if (chance(4)) own.add("x-message-ttl:3600000");

            arguments.put(queue, own);
        }
    }

    /** The topic exchange that the steps expect. */
    static String exchange(long seed) {
        return "stomp" + seed;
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
        for (int count = random.nextInt(4); count > 0; count--) headers.add(pick(HEADERS));
        if (reference.isInTransaction && !chance(3)) headers.add(TRANSACTION);
        return frame("SEND", headers, session -> {});
    }

    private Step<StompSession> subscribe() {
        List<String> headers = destination(List.of("a", "a.*", "#"));
        String destination = headers.get(0);
        if (reference.subscriptions.containsValue(destination)) return send();
        String id = "s" + number;
        String mode = pick(List.of("auto", "client", "client-individual"));
        headers.addAll(List.of("id:" + id, "ack:" + mode));
        if (chance(2)) headers.add("prefetch-count:" + (1 + random.nextInt(2)));
        return frame("SUBSCRIBE", headers, session -> {
            session.subscriptions.put(id, destination);
            if (mode.equals("client")) session.cumulative.add(id);
        });
    }

    private List<String> destination(List<String> keys) {
        if (chance(5)) return new ArrayList<>(List.of("destination:/topic/" + prefix + "." + pick(keys)));
        if (chance(4)) return new ArrayList<>(List.of("destination:/exchange/" + prefix + "/" + pick(keys)));
        String queue = pick(queues);
        List<String> headers = new ArrayList<>(List.of("destination:/queue/" + queue));
        headers.addAll(arguments.get(queue));
        return headers;
    }

    private Step<StompSession> settle() {
        if (reference.unacknowledged.isEmpty()) return send();
        String name = pick(List.copyOf(reference.unacknowledged.keySet()));
        String subscription = name.substring(0, name.indexOf('-'));
        String command = chance(2) ? "ACK" : "NACK";
        List<String> more = command.equals("NACK") && chance(2) ? List.of("requeue:false") : List.of();
        return new Step<>(command + " " + name + " " + more, session -> {
            List<String> headers = new ArrayList<>(more);
            headers.add("id:" + session.unacknowledged.remove(name));
            if (session.cumulative.contains(subscription))
                session.unacknowledged.subMap(subscription + "-", name).clear();
            return session.request(command, "", headers);
        });
    }

    private Step<StompSession> unsubscribe() {
        if (reference.subscriptions.isEmpty()) return subscribe();
        String id = pick(List.copyOf(reference.subscriptions.keySet()));
        return frame("UNSUBSCRIBE", List.of("id:" + id), session -> {
            session.subscriptions.remove(id);
            session.unacknowledged.keySet().removeIf(name -> name.startsWith(id + "-"));
        });
    }

    private Step<StompSession> transaction() {
        String command = !reference.isInTransaction ? "BEGIN" : chance(3) ? "ABORT" : "COMMIT";
        return frame(command, List.of(TRANSACTION), session -> session.isInTransaction = command.equals("BEGIN"));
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
