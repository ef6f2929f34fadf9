package akkord.system.rabbitmq;

import akkord.system.amqp.Rabbit;
import com.google.common.util.concurrent.MoreExecutors;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.LongString;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/** A connection of AMQP 0-9-1 with two channels, which writes down all that it gets. */
final class AmqpClient implements Comparison.Client {

    static final int CHANNELS = 2;

    /** The queues whose counts are compared. */
    final Set<String> queues = new TreeSet<>();

    /** The queue of each running consumer, by its tag. */
    final Map<String, String> consumers = new ConcurrentSkipListMap<>();

    private final ConnectionFactory factory;
    private final Map<String, String> arrived = new ConcurrentSkipListMap<>();
    private final OpenChannel[] channels = new OpenChannel[CHANNELS];
    private Connection connection;
    private QueueProbe probe;

    /** A channel, and what the client knows of it. */
    final class OpenChannel {

        final Channel channel;

        /** The delivery tags by the names of the deliveries. Tags differ between brokers when two consumers get a message at once. */
        final NavigableMap<String, Long> unacknowledged = new ConcurrentSkipListMap<>();

        final Set<String> tags = new TreeSet<>();
        boolean confirms;
        boolean isTransacted;
        boolean hasUncommitted;

        OpenChannel() throws IOException {
            channel = connection.createChannel();
            channel.addReturnListener(returned -> arrived.merge(
                    "returns",
                    returned.getReplyCode() + " "
                            + text(
                                    returned.getExchange(),
                                    returned.getRoutingKey(),
                                    returned.getProperties(),
                                    returned.getBody()),
                    String::concat));
        }

        String consume(String queue, String tag, boolean noAck, boolean exclusive) throws IOException {
            AtomicInteger deliveries = new AtomicInteger();
            channel.basicConsume(
                    queue,
                    noAck,
                    tag,
                    false,
                    exclusive,
                    null,
                    (own, message) -> {
                        String name = "%s-%03d".formatted(tag, deliveries.incrementAndGet());
                        if (!noAck)
                            unacknowledged.put(name, message.getEnvelope().getDeliveryTag());
                        arrived.put(name, text(message.getEnvelope(), message.getProperties(), message.getBody()));
                    },
                    own -> {
                        consumers.remove(tag);
                        arrived.put(tag, "cancelled");
                    });
            tags.add(tag);
            consumers.put(tag, queue);
            return "ok";
        }

        String get(String queue, String name, boolean noAck) throws IOException {
            GetResponse got = channel.basicGet(queue, noAck);
            if (got == null) return "empty";
            if (!noAck) unacknowledged.put(name, got.getEnvelope().getDeliveryTag());
            return got.getMessageCount() + " left " + text(got.getEnvelope(), got.getProps(), got.getBody());
        }

        /** Returns when the broker has read the channel's earlier commands. */
        void sync() throws IOException {
            channel.exchangeDeclarePassive("amq.direct");
        }
    }

    interface ChannelAction {
        Object on(OpenChannel open) throws Exception;
    }

    AmqpClient(int port) throws IOException, TimeoutException {
        factory = Rabbit.factory(port);
        // A delivery is then written down before a later reply returns.
        factory.setSharedExecutor(MoreExecutors.newDirectExecutorService());
        reopen();
    }

    OpenChannel channel(int index) {
        return channels[index];
    }

    /** Returns the action's result, or the code with which the broker has closed the channel or the connection. */
    String call(int index, ChannelAction action) throws Exception {
        OpenChannel open = channels[index];
        try {
            Object result = action.on(open);
            if (open.channel.isOpen() || !open.channel.getCloseReason().isInitiatedByApplication()) open.sync();
            return result instanceof String text ? text : "ok";
        } catch (IOException | ShutdownSignalException refused) {
            return QueueProbe.code(refused);
        } finally {
            reopen();
        }
    }

    private void reopen() throws IOException, TimeoutException {
        boolean isLost = connection == null || !connection.isOpen();
        if (isLost) {
            connection = factory.newConnection();
            probe = new QueueProbe(connection);
        }
        for (int index = 0; index < CHANNELS; index++) {
            if (!isLost && channels[index].channel.isOpen()) continue;
            if (channels[index] != null) consumers.keySet().removeAll(channels[index].tags);
            channels[index] = new OpenChannel();
        }
    }

    @Override
    public Map<String, String> observe() throws IOException {
        Map<String, String> seen = probe.count(queues);
        for (OpenChannel open : channels) open.sync();
        seen.putAll(arrived);
        return seen;
    }

    private static String text(Envelope envelope, AMQP.BasicProperties properties, byte[] body) {
        return (envelope.isRedeliver() ? "again " : "")
                + text(envelope.getExchange(), envelope.getRoutingKey(), properties, body);
    }

    private static String text(String exchange, String key, AMQP.BasicProperties properties, byte[] body) {
        Map<String, Object> headers = properties.getHeaders() == null ? null : new TreeMap<>(properties.getHeaders());
        // An intended difference: every queue counts failed deliveries in this header.
        if (headers != null
                && headers.remove("x-delivery-count") != null
                && headers.isEmpty()
                && !"empty".equals(properties.getAppId())) headers = null;
        return "%s/%s %s %s %s"
                .formatted(
                        exchange,
                        key,
                        body.length < 20
                                ? new String(body, StandardCharsets.ISO_8859_1)
                                : body.length + " bytes " + Arrays.hashCode(body),
                        properties
                                .builder()
                                .headers(null)
                                .build()
                                .toString()
                                .replaceAll("[a-z-]+=null(, )?|#contentHeader<basic>", ""),
                        text(headers));
    }

    /** Names each value's type. */
    static String text(Object value) {
        if (value instanceof Map<?, ?> table) {
            Map<Object, String> members = new TreeMap<>();
            table.forEach((name, member) ->
                    members.put(name, name.equals("time") && member instanceof Date ? "now" : text(member)));
            return members.toString();
        }
        if (value instanceof List<?> array) {
            List<String> elements = new ArrayList<>();
            array.forEach(element -> elements.add(text(element)));
            return elements.toString();
        }
        if (value instanceof LongString string)
            return string.toString().matches("[ -~]*")
                    ? "'" + string + "'"
                    : "S:" + HexFormat.of().formatHex(string.getBytes());
        if (value instanceof byte[] bytes) return "x:" + HexFormat.of().formatHex(bytes);
        return value == null ? "none" : value.getClass().getSimpleName() + ":" + value;
    }

    @Override
    public void close() {
        connection.abort();
    }
}
