package akkord.system.rabbitmq;

import akkord.system.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Runs each step at both brokers, and then waits until their clients have seen the same. */
final class Comparison<C extends Comparison.Client> implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("akkord.rabbitmq.patience-seconds", 90));
    private static final Duration POLL = Duration.ofMillis(50);

    /** The client of one broker. */
    interface Client extends AutoCloseable {

        /** The queues' counts and everything that has arrived, by subject. */
        Map<String, String> observe() throws Exception;

        @Override
        void close();
    }

    /** Returns the broker's response. */
    interface Action<C> {
        String on(C client) throws Exception;
    }

    record Step<C>(String text, Action<C> action) {}

    final C rabbitMq;
    private final C akkord;
    private final List<String> history = new ArrayList<>();

    Comparison(C rabbitMq, C akkord) {
        this.rabbitMq = rabbitMq;
        this.akkord = akkord;
    }

    /** Returns the response that both brokers gave. */
    String run(Step<C> step) throws Exception {
        String expected = step.action().on(rabbitMq);
        history.add(step.text() + " -> " + expected);
        String actual = step.action().on(akkord);
        if (!actual.equals(expected)) throw difference("Akkord responds " + actual);
        awaitAgreement();
        return expected;
    }

    /** Deliveries and dead letters follow a step at their own pace, so the agreement must also hold at the next look. */
    private void awaitAgreement() throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        Map<String, String> agreed = null;
        while (true) {
            Map<String, String> expected = rabbitMq.observe();
            Map<String, String> actual = akkord.observe();
            if (expected.equals(actual) && expected.equals(agreed)) return;
            agreed = expected.equals(actual) ? expected : null;
            if (agreed != null) continue;
            if (System.nanoTime() > deadline) throw difference(differences(expected, actual));
            Pause.of(POLL);
        }
    }

    private static String differences(Map<String, String> expected, Map<String, String> actual) {
        Set<String> subjects = new TreeSet<>(expected.keySet());
        subjects.addAll(actual.keySet());
        StringBuilder text = new StringBuilder();
        for (String subject : subjects)
            if (!Objects.equals(expected.get(subject), actual.get(subject)))
                text.append("%s%n  RabbitMQ: %s%n  Akkord:   %s%n"
                        .formatted(subject, expected.get(subject), actual.get(subject)));
        return text.toString();
    }

    private AssertionError difference(String text) {
        return new AssertionError("DIFFERENCE at " + history.get(history.size() - 1) + "\n" + text + "\nafter:\n"
                + String.join("\n", history));
    }

    @Override
    public void close() {
        rabbitMq.close();
        akkord.close();
    }
}
