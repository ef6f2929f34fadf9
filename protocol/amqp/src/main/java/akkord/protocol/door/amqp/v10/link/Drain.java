package akkord.protocol.door.amqp.v10.link;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.qpid.protonj2.engine.Sender;

/**
 * Finds out when a draining link has been sent all available messages. A queue pushes messages and never says that it has no more, so
 * the drain stops the pushes and pulls: the first empty pull ends it. Since pulls are slow, a long queue may push in between.
 */
final class Drain {

    private static final int PULLS_IN_A_ROW = 8;
    private static final Duration PUSH_TIME = Duration.ofMillis(50);

    /** A queue with busy producers may never be empty. A drain that has delivered a message ends after this time. */
    private static final Duration TIME_MAX = Duration.ofMillis(500);

    /** The consumer's part. */
    interface Steps {

        /** Applies {@link Drain#stopsPushes}, and completes when the queue has taken it over. */
        CompletionStage<?> updatePrefetch();

        /** Adds the next message to those that wait for the socket. False if there is none. */
        CompletionStage<Boolean> pull();

        /** Whether no message waits for the socket. */
        boolean isIdle();
    }

    private enum Phase {
        OFF,
        /** The queue is being asked to stop, or for a message. */
        ASKING,
        /** Pushes have stopped, and messages may wait for the socket. */
        WRITING,
        PUSHING
    }

    private final Sender sender;
    private final EventLoop loop;
    private final Steps steps;
    private Phase phase = Phase.OFF;
    private int pulls;

    /** The link's credit when the drain began; 0 between drains. */
    private int firstCredit;

    private long startNanos;

    Drain(Sender sender, EventLoop loop, Steps steps) {
        this.sender = sender;
        this.loop = loop;
        this.steps = steps;
    }

    boolean stopsPushes() {
        return phase == Phase.ASKING || phase == Phase.WRITING;
    }

    /** Call it after each flow, and after writing. */
    void advance() {
        if (!isWanted()) firstCredit = 0;
        else if (firstCredit == 0) {
            firstCredit = sender.getCredit();
            startNanos = System.nanoTime();
        }
        if (phase == Phase.OFF && isWanted()) ask(steps::updatePrefetch);
        else if (phase != Phase.WRITING) return;
        else if (!isWanted()) resumePushes(Phase.OFF);
        else if (!steps.isIdle()) return;
        else if (sender.getCredit() < firstCredit && System.nanoTime() - startNanos > TIME_MAX.toNanos()) {
            end();
            resumePushes(Phase.OFF);
        } else if (pulls++ < PULLS_IN_A_ROW) ask(this::pull);
        else {
            resumePushes(Phase.PUSHING);
            loop.schedule(PUSH_TIME, () -> {
                phase = Phase.OFF;
                advance();
            });
        }
    }

    private boolean isWanted() {
        return sender.isDraining() && sender.getCredit() > 0 && sender.isLocallyOpen();
    }

    private void ask(Supplier<CompletionStage<?>> question) {
        phase = Phase.ASKING;
        loop.then(question.get(), (answer, failure) -> {
            phase = Phase.WRITING;
            if (failure == null) advance();
        });
    }

    private CompletionStage<?> pull() {
        return steps.pull().thenAccept(isFound -> {
            if (!isFound && isWanted() && steps.isIdle()) end();
        });
    }

    private void end() {
        firstCredit = 0;
        sender.drained();
    }

    private void resumePushes(Phase next) {
        phase = next;
        pulls = 0;
        steps.updatePrefetch();
    }
}
