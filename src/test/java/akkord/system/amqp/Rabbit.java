package akkord.system.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** Shorthands for RabbitMQ's Java client. */
public final class Rabbit {

    public static final Duration WITHIN = Duration.ofSeconds(90);

    /** A step of a test on a channel. */
    public interface Step {
        void on(Channel channel) throws Exception;
    }

    /** The messages of one consumer. */
    public record Inbox(String tag, BlockingQueue<Delivery> messages, CompletableFuture<String> cancelled) {

        public Delivery next() throws InterruptedException {
            return Objects.requireNonNull(messages.poll(WITHIN.toSeconds(), SECONDS), "no message has arrived");
        }

        public List<String> bodies(int count) throws InterruptedException {
            List<String> bodies = new ArrayList<>();
            while (bodies.size() < count) bodies.add(text(next().getBody()));
            return bodies;
        }
    }

    private Rabbit() {}

    /** Without automatic recovery. */
    public static ConnectionFactory factory(int port) {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setHandshakeTimeout((int) WITHIN.toMillis());
        factory.setChannelRpcTimeout((int) WITHIN.toMillis());
        return factory;
    }

    public static Inbox consume(Channel channel, String queue, boolean autoAck) throws IOException {
        BlockingQueue<Delivery> messages = new LinkedBlockingQueue<>();
        CompletableFuture<String> cancelled = new CompletableFuture<>();
        String tag = channel.basicConsume(queue, autoAck, (own, message) -> messages.add(message), cancelled::complete);
        return new Inbox(tag, messages, cancelled);
    }

    public static void send(Channel channel, String exchange, String key, String... bodies) throws IOException {
        for (String body : bodies) channel.basicPublish(exchange, key, null, body.getBytes(UTF_8));
    }

    /** Takes the ready messages with basic.get. */
    public static List<String> drain(Channel channel, String queue) throws IOException {
        List<String> bodies = new ArrayList<>();
        for (GetResponse next = channel.basicGet(queue, true); next != null; next = channel.basicGet(queue, true))
            bodies.add(text(next.getBody()));
        return bodies;
    }

    /** Runs the step on a new channel, and returns the code and text with which the node closes that channel or its connection. */
    public static String refusal(Connection connection, Step step) throws Exception {
        Channel channel = connection.createChannel();
        Throwable thrown = catchThrowable(() -> {
            step.on(channel);
            channel.basicQos(0);
        });
        return thrown == null ? "no refusal" : reason(thrown);
    }

    public static String reason(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (!(cause instanceof ShutdownSignalException signal)) continue;
            if (signal.getReason() instanceof AMQP.Channel.Close close)
                return close.getReplyCode() + " " + close.getReplyText();
            if (signal.getReason() instanceof AMQP.Connection.Close close)
                return close.getReplyCode() + " " + close.getReplyText();
        }
        throw new AssertionError("the node has sent no close", thrown);
    }

    public static String text(byte[] body) {
        return new String(body, UTF_8);
    }
}
