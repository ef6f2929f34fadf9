package akkord.system.rabbitmq;

import akkord.system.amqp.Rabbit;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** Counts the messages and consumers of queues, on a channel of its own. */
final class QueueProbe {

    static final String MISSING = "404";

    private final Connection connection;
    private Channel channel;

    QueueProbe(Connection connection) {
        this.connection = connection;
    }

    Map<String, String> count(Collection<String> queues) throws IOException {
        Map<String, String> counts = new TreeMap<>();
        for (String queue : queues) {
            if (channel == null || !channel.isOpen()) channel = connection.createChannel();
            try {
                AMQP.Queue.DeclareOk found = channel.queueDeclarePassive(queue);
                counts.put(queue, found.getMessageCount() + " ready, " + found.getConsumerCount() + " consumers");
            } catch (IOException refused) {
                counts.put(queue, code(refused));
            }
        }
        return counts;
    }

    /** The reply code with which the broker has closed a channel or a connection. */
    static String code(Throwable refused) {
        return Rabbit.reason(refused).substring(0, 3);
    }
}
