package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.amqp10.Jms;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Qpid JMS with its failover, starting at the nodes that fail. A producer writes to a queue, a transacted worker moves each message to a
 * topic, and a durable subscription reads that. Before each commit the worker rolls back a message that must never arrive.
 */
final class JmsLoad implements AutoCloseable {

    private static final String ROLLED_BACK = "rolled back";
    private static final int BATCH_MAX = 30;
    private static final Duration WITHIN = Duration.ofSeconds(180);

    private interface Step {
        void run() throws JMSException;
    }

    private final int firstPort;
    private final int nodes;
    private final AtomicInteger sent = new AtomicInteger();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final List<String> broken = new CopyOnWriteArrayList<>();
    private final List<Connection> connections = new ArrayList<>();
    private volatile boolean isProducing = true;
    private volatile boolean isRunning = true;

    JmsLoad(int firstPort, int nodes) {
        this.firstPort = firstPort;
        this.nodes = nodes;
    }

    void start() throws JMSException {
        Session reading = connect(0).createSession();
        MessageConsumer subscriber = reading.createSharedDurableConsumer(reading.createTopic("jms-done"), "audit");
        repeat(() -> {
            Message next = subscriber.receive(1_000);
            if (next != null) received.add(next.getBody(String.class));
        });
        for (int node = 0; node < 2; node++) {
            Connection connection = connect(node);
            produce(connection.createSession());
            work(connection.createSession(Session.SESSION_TRANSACTED));
        }
    }

    /** Waits until a message that is sent from now on has reached the subscriber. */
    void awaitProgress() {
        int before = sent.get();
        await("JMS's messages get through", () -> received.stream().anyMatch(text -> Integer.parseInt(text) > before));
    }

    void endAndCheck() {
        isProducing = false;
        await("every confirmed JMS message has reached the subscriber", () -> received.containsAll(confirmed));
    }

    @Override
    public void close() {
        isRunning = false;
        for (Connection connection : connections) {
            try {
                connection.close();
            } catch (JMSException unanswered) {
                System.out.println("closing a JMS connection: " + unanswered);
            }
        }
    }

    @Override
    public String toString() {
        return confirmed.size() + " JMS messages confirmed, " + received.size() + " received";
    }

    private void await(String what, BooleanSupplier condition) {
        Eventually.holds(what, WITHIN, () -> {
            assertThat(broken).isEmpty();
            assertThat(received).doesNotContain(ROLLED_BACK);
            return condition.getAsBoolean();
        });
    }

    private void produce(Session session) throws JMSException {
        MessageProducer producer = session.createProducer(session.createQueue("jms-jobs"));
        repeat(() -> {
            // A slow machine gets fewer messages, or each wait for progress would first have to work off a longer
            // backlog.
            int backlog = Math.max(0, confirmed.size() - received.size());
            Pause.of(Duration.ofMillis(Math.min(10_000, 700 + 300L * backlog)));
            if (!isProducing) return;
            String text = "" + sent.incrementAndGet();
            producer.send(session.createTextMessage(text));
            confirmed.add(text);
        });
    }

    private void work(Session session) throws JMSException {
        MessageConsumer jobs = session.createConsumer(session.createQueue("jms-jobs"));
        MessageProducer done = session.createProducer(session.createTopic("jms-done"));
        repeat(() -> {
            done.send(session.createTextMessage(ROLLED_BACK));
            session.rollback();
            for (int count = 0; count < BATCH_MAX; count++) {
                Message job = jobs.receive(100);
                if (job == null) break;
                done.send(session.createTextMessage(job.getBody(String.class)));
            }
            session.commit();
            Pause.of(Duration.ofMillis(200));
        });
    }

    private void repeat(Step step) {
        Thread thread = new Thread(() -> {
            while (isRunning && broken.isEmpty()) {
                try {
                    step.run();
                } catch (JMSException interrupted) {
                    // A failover may fail a call. If the error stays, the load makes no progress.
                    if (isRunning) System.out.println("a JMS call has failed: " + interrupted);
                    Pause.of(Duration.ofMillis(300));
                } catch (RuntimeException unexpected) {
                    if (isRunning) broken.add(unexpected.toString());
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private Connection connect(int firstNode) throws JMSException {
        StringJoiner addresses = new StringJoiner(",", "failover:(", ")?failover.nested.amqp.idleTimeout=8000");
        for (int index = 0; index < nodes; index++)
            addresses.add("amqp://127.0.0.1:" + (firstPort + (firstNode + index) % nodes));
        Connection connection = new JmsConnectionFactory(addresses
                        + "&failover.maxReconnectDelay=500&failover.nested.amqp.drainTimeout=0&jms.closeTimeout=2000"
                        + "&jms.connectTimeout=" + Jms.WITHIN_MILLIS)
                .createConnection();
        connections.add(connection);
        return Jms.started(connection);
    }
}
