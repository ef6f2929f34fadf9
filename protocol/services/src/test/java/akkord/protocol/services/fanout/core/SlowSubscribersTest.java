package akkord.protocol.services.fanout.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlowSubscribersTest {

    private final SlowSubscribers<String> slow = new SlowSubscribers<>(1000 * 64);

    @Test
    void theSubscriberThatHasNotCaughtUpForLongestIsEnded() {
        slow.update("reading", 600);
        slow.update("stalled", 300);
        slow.update("reading", 500);
        slow.update("stalled", 400);

        assertThat(slow.update("new", 100)).isEmpty();
        assertThat(slow.update("new", 101)).containsExactly("stalled");

        slow.update("new", 0);
        slow.update("reading", 0);
        assertThat(slow.bytes()).isZero();
    }
}
