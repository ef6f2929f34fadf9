import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Prints the median milliseconds of a request that declares a reply queue, consumes from it, and cancels after the reply.
 *
 * <p>Arguments: the requester's URI, the server's URI, and the number of requests. As many go before to warm up.
 */
public final class ReplyQueue {

    private static final String REQUESTS = "requests";

    public static void main(String[] arguments) throws Exception {
        int count = Integer.parseInt(arguments[2]);
        try (Connection requester = connect(arguments[0]);
                Connection server = connect(arguments[1])) {
            serve(server.createChannel());
            Channel channel = requester.createChannel();
            long[] nanos = new long[count];
            for (int request = 0; request < 2 * count; request++) nanos[request % count] = request(channel);
            Arrays.sort(nanos);
            System.out.printf("%.2f%n", nanos[count / 2] / 1e6);
        }
    }

    private static void serve(Channel channel) throws Exception {
        channel.queueDeclare(REQUESTS, true, false, false, Map.of("x-queue-type", "quorum"));
        channel.basicConsume(
                REQUESTS,
                (tag, request) -> {
                    channel.basicPublish("", request.getProperties().getReplyTo(), null, request.getBody());
                    channel.basicAck(request.getEnvelope().getDeliveryTag(), false);
                },
                tag -> {});
    }

    private static long request(Channel channel) throws Exception {
        long start = System.nanoTime();
        CompletableFuture<Void> replied = new CompletableFuture<>();
        String queue = channel.queueDeclare().getQueue();
        String consumer = channel.basicConsume(queue, true, (tag, reply) -> replied.complete(null), tag -> {});
        channel.basicPublish("", REQUESTS, new AMQP.BasicProperties.Builder().replyTo(queue).build(), new byte[100]);
        replied.get(30, TimeUnit.SECONDS);
        channel.basicCancel(consumer);
        return System.nanoTime() - start;
    }

    private static Connection connect(String uri) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(uri);
        return factory.newConnection();
    }
}
