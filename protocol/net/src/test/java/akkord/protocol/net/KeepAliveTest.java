package akkord.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeepAliveTest {

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final KeepAlive keepAlive = new KeepAlive(channel, () -> false);
    private boolean isExcused;
    private int silences;

    @BeforeEach
    void start() {
        channel.freezeTime();
        channel.pipeline().addLast(keepAlive);
        keepAlive.send(200, () -> channel.writeAndFlush("beat")).expect(400, () -> isExcused, () -> silences++);
    }

    @Test
    void onlyAnIdleConnectionGetsHeartbeats() {
        channel.writeAndFlush("frame");
        tick(3, 100);

        assertThat(channel.outboundMessages()).containsExactly("frame", "beat", "beat");
    }

    @Test
    void silenceCountsFromTheLastByteAndIsReportedOnce() {
        tick(4, 100);
        channel.writeInbound("byte");
        tick(4, 100);
        assertThat(silences).isZero();
        tick(1, 100);
        assertThat(silences).isOne();
        tick(10, 100);
        assertThat(silences).isOne();
    }

    @Test
    void aNodeThatIsFrozenOrDoesNotReadBlamesNoClient() {
        tick(1, 60_000);
        isExcused = true;
        tick(20, 100);

        assertThat(silences).isZero();
    }

    private void tick(int times, long millis) {
        for (int tick = 0; tick < times; tick++) {
            channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
        }
    }
}
