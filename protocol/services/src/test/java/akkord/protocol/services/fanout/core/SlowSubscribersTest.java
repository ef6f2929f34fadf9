package akkord.protocol.services.fanout.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SlowSubscribersTest {

    private final Set<String> haveRead = new HashSet<>();
    private final SlowSubscribers<String> slow = new SlowSubscribers<>(1000 * 64, haveRead::remove);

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

    @Test
    void aSubscriberThatReadsIsEndedOnlyIfAllOthersReadToo() {
        slow.update("reading", 600);
        haveRead.addAll(List.of("reading", "stalled"));
        slow.update("stalled", 300);
        assertThat(slow.update("new", 200)).containsExactly("stalled");

        haveRead.addAll(List.of("reading", "new"));
        assertThat(slow.update("new", 500)).hasSize(1);
    }
}
