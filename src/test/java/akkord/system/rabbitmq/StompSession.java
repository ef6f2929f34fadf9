package akkord.system.rabbitmq;

import akkord.system.amqp.Rabbit;
import akkord.system.stomp.StompClient;
import akkord.system.stomp.StompClient.Received;
import com.rabbitmq.client.Connection;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;

/** A STOMP connection that writes down all that it gets, and connects again after an ERROR. The queues are counted over AMQP. */
final class StompSession implements Comparison.Client {

    /** The queues whose counts are compared. */
    final Set<String> queues = new TreeSet<>();

    /** The destination of each subscription, by its id. */
    final Map<String, String> subscriptions = new TreeMap<>();

    /** The header {@code ack} by the name of the delivery. */
    final NavigableMap<String, String> unacknowledged = new TreeMap<>();

    /** The header {@code ack} of each subscription. */
    final Map<String, String> modes = new HashMap<>();

    /** The messages that are unacknowledged again after an ABORT. */
    final Map<String, String> beforeTransaction = new HashMap<>();

    boolean isInTransaction;

    private final int port;
    private final Connection amqp;
    private final QueueProbe probe;
    private final Map<String, String> arrived = new TreeMap<>();
    private final Map<String, Integer> deliveries = new HashMap<>();
    private StompClient client;

    StompSession(int port, int amqpPort, String exchange) throws IOException, TimeoutException {
        this.port = port;
        amqp = Rabbit.factory(amqpPort).newConnection();
        amqp.createChannel().exchangeDeclare(exchange, "topic");
        probe = new QueueProbe(amqp);
        connect();
    }

    void connect() {
        if (client != null) client.close();
        subscriptions.clear();
        modes.clear();
        beforeTransaction.clear();
        unacknowledged.clear();
        isInTransaction = false;
        client = StompClient.open(port).connect("login:guest", "passcode:guest");
    }

    /** Returns RECEIPT or ERROR. */
    String request(String command, String body, List<String> headers) {
        if (List.of("SEND", "ACK", "NACK").contains(command) && headers.contains(StompSteps.TRANSACTION)) {
            // RabbitMQ would send the receipt only at the commit.
            client.write(StompClient.frame(command, body, headers.toArray(String[]::new)));
            return "";
        }
        String response =
                client.request(command, body, headers.toArray(String[]::new)).command();
        client.takeArrived().forEach(this::note);
        if (response.equals("ERROR") || command.equals("DISCONNECT")) connect();
        return response;
    }

    private void note(Received message) {
        String subscription = message.header("subscription");
        String name = "%s-%03d".formatted(subscription, deliveries.merge(subscription, 1, Integer::sum));
        Map<String, String> headers = new TreeMap<>(message.headers());
        if (headers.containsKey("ack")) unacknowledged.put(name, headers.put("ack", "id"));
        headers.replace("message-id", "id");
        headers.computeIfPresent("reply-to", (header, to) -> to.replaceAll("amq.gen-.*", "amq.gen-"));
        // Intended differences: Akkord's own headers, the count of failed deliveries, and those that only RabbitMQ
        // shows.
        headers.keySet()
                .removeIf(header -> header.startsWith("akkord-")
                        || header.matches("x-delivery-count|receipt|transaction|x-(first|last)-death-.*"));
        arrived.put(name, message.body() + " " + headers);
    }

    @Override
    public Map<String, String> observe() throws IOException {
        Map<String, String> seen = probe.count(queues);
        seen.put(
                "connection",
                request("BEGIN", "", List.of("transaction:look")) + request("ABORT", "", List.of("transaction:look")));
        seen.putAll(arrived);
        return seen;
    }

    @Override
    public void close() {
        client.close();
        amqp.abort();
    }
}
