package akkord.sharding.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.sharding.membership.ClusterLostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StartStepsTest {

    /** The join's own timeout ends with the actor system. */
    @Test
    void aNodeThatIsRemovedWhileItJoinsStopsWaiting() {
        StartSteps steps = new StartSteps(Duration.ofMinutes(1));
        steps.stop(new ClusterLostException("removed"));

        assertThatThrownBy(() -> steps.awaitJoined(new CompletableFuture<Boolean>().orTimeout(5, TimeUnit.SECONDS)))
                .hasRootCauseInstanceOf(ClusterLostException.class);
    }
}
