package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.Jms;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Work that is unfinished when node 1 is killed: copies of messages, commits, and a subscriber's exclusive queue. Node 3 stays up. */
final class KillChecks implements AutoCloseable {

    /** So many that node 1 probably has the keeper of one. */
    private static final List<String> DELAY_QUEUES = List.of("delay-a", "delay-b", "delay-c", "delay-d", "delay-e");

    private static final List<String> COPYING_EXCHANGES = List.of("expired", "forwarded");
    private static final String[] TOKENS = {"1", "2", "3", "4", "5", "6"};
    private static final String IN_THE_WAY = "x".repeat(100);
    private static final int MOVERS = 3;

    private final Connection doomed;
    private final Connection healthy;
    private final Channel channel;
    private final StompClient stomp;
    private final jakarta.jms.Connection jms;
    private final AtomicInteger commits = new AtomicInteger();

    KillChecks(int firstStompPort, int firstAmqpPort) throws Exception {
        doomed = Rabbit.factory(firstAmqpPort).newConnection();
        healthy = Rabbit.factory(firstAmqpPort + 2).newConnection();
        channel = healthy.createChannel();
        channel.confirmSelect();
        stomp = StompClient.open(firstStompPort + 2).connect();
        jms = Jms.factory("amqp://127.0.0.1:" + (firstAmqpPort + 2)).createConnection();
        // Qpid JMS sends its Open only at the first use, which would come after the deadline for a login.
        jms.start();
    }

    /** Sends dead letters to a topic, and its records to a queue. A full queue at each exchange makes their sources repeat them. */
    void startCopies(RunningNode node) throws Exception {
        channel.queueDeclare(
                "full",
                false,
                true,
                false,
                Map.of("x-max-length-bytes", IN_THE_WAY.length(), "x-overflow", "reject-publish"));
        Rabbit.send(channel, "", "full", IN_THE_WAY);
        for (String exchange : COPYING_EXCHANGES) {
            channel.exchangeDeclare(exchange, "fanout");
            channel.queueBind("full", exchange, "");
        }
        channel.queueDeclare("copied", true, false, false, null);
        channel.queueBind("copied", "forwarded", "");
        node.run("topic", "create", "expired-log").succeeded();
        node.run("exchange", "bind", "expired", "--to-topic", "expired-log").succeeded();
        node.run("exchange", "bind", "forwarded", "--from-topic", "expired-log").succeeded();
        for (String queue : DELAY_QUEUES) {
            channel.queueDeclare(
                    queue, true, false, false, Map.of("x-message-ttl", 1, "x-dead-letter-exchange", "expired"));
            Rabbit.send(channel, "", queue, queue);
        }
        Eventually.holds(
                "the letters are copied", Rabbit.WITHIN, () -> channel.messageCount("copied") == DELAY_QUEUES.size());
    }

    /** Moves tokens through a queue without a pause, so that the kill meets commits in progress. */
    void startCommits() throws Exception {
        channel.queueDeclare("tokens", true, false, false, null);
        Rabbit.send(channel, "", "tokens", TOKENS);
        channel.waitForConfirmsOrDie();
        for (int count = 0; count < MOVERS; count++) {
            Channel mover = doomed.createChannel();
            mover.txSelect();
            new Thread(() -> move(mover)).start();
        }
        Eventually.holds("commits succeed", Rabbit.WITHIN, () -> commits.get() > TOKENS.length);
    }

    private void move(Channel mover) {
        try {
            while (mover.isOpen()) {
                GetResponse token = mover.basicGet("tokens", false);
                if (token == null) continue;
                mover.basicPublish("", "tokens", null, token.getBody());
                mover.basicAck(token.getEnvelope().getDeliveryTag(), false);
                mover.txCommit();
                commits.incrementAndGet();
            }
        } catch (IOException | ShutdownSignalException killed) {
            System.out.println("a mover has ended after " + commits + " commits: " + killed);
        }
    }

    /** Kills the node of one subscriber. Publishers of all protocols get their confirms, and the other subscriber its messages. */
    void killAndPublish(RunningNode node) throws Exception {
        channel.exchangeDeclare("news", "fanout");
        Channel lost = doomed.createChannel();
        lost.queueBind(lost.queueDeclare().getQueue(), "news", "");
        String staying = channel.queueDeclare().getQueue();
        channel.queueBind(staying, "news", "");
        Session session = jms.createSession();
        MessageProducer producer = session.createProducer(session.createQueue("/exchanges/news"));

        node.kill9();

        Rabbit.send(channel, "news", "", "0-9-1");
        stomp.write(StompClient.frame("SEND", "STOMP", "destination:/exchange/news", "receipt:r"));
        producer.send(session.createTextMessage("JMS"));
        assertThat(stomp.read().command()).isEqualTo("RECEIPT");
        assertThat(channel.waitForConfirms(Rabbit.WITHIN.toMillis())).isTrue();
        assertThat(Rabbit.drain(channel, staying)).containsExactlyInAnyOrder("0-9-1", "STOMP", "JMS");
    }

    /** Makes room in the full queue, for which both exchanges then repeat each message. */
    void makeRoom() throws IOException {
        channel.queuePurge("full");
    }

    void checkThatNothingIsLostOrDoubled() throws Exception {
        List<String> expected = new ArrayList<>();
        COPYING_EXCHANGES.forEach(exchange -> expected.addAll(DELAY_QUEUES));
        assertThat(Rabbit.consume(channel, "full", true).bodies(expected.size()))
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(Rabbit.drain(channel, "copied")).containsExactlyInAnyOrderElementsOf(DELAY_QUEUES);
        Eventually.holds("all tokens are back", Rabbit.WITHIN, () -> channel.messageCount("tokens") >= TOKENS.length);
        assertThat(Rabbit.drain(channel, "tokens")).containsExactlyInAnyOrder(TOKENS);
    }

    @Override
    public void close() throws jakarta.jms.JMSException {
        doomed.abort(0);
        healthy.abort(0);
        stomp.close();
        jms.close();
    }
}
