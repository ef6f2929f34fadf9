package akkord.system.amqp10;

import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Shorthands for Qpid JMS. */
public final class Jms {

    public static final long WITHIN_MILLIS = 90_000;

    private Jms() {}

    /** @param options such as {@code jms.clientID=a} */
    public static JmsConnectionFactory factory(String address, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        for (String timeout : List.of("connectTimeout", "requestTimeout", "sendTimeout", "closeTimeout"))
            all.add("jms." + timeout + "=" + WITHIN_MILLIS);
        return new JmsConnectionFactory(address + "?" + String.join("&", all));
    }

    public static Connection started(Connection connection) throws JMSException {
        connection.start();
        return connection;
    }

    public static void send(Session session, Destination to, String... texts) throws JMSException {
        try (MessageProducer producer = session.createProducer(to)) {
            for (String text : texts) {
                Message message = session.createTextMessage(text);
                message.setStringProperty("text", text);
                producer.send(message);
            }
        }
    }

    public static Message next(MessageConsumer consumer) throws JMSException {
        return Objects.requireNonNull(consumer.receive(WITHIN_MILLIS), "no message has arrived");
    }

    public static List<String> texts(MessageConsumer consumer, int count) throws JMSException {
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) texts.add(next(consumer).getBody(String.class));
        return texts;
    }

    /** The messages that are available now. Qpid JMS asks for them by draining the link. */
    public static List<String> available(MessageConsumer consumer) throws JMSException {
        List<String> texts = new ArrayList<>();
        for (Message next = consumer.receiveNoWait(); next != null; next = consumer.receiveNoWait())
            texts.add(next.getBody(String.class));
        return texts;
    }
}
