package akkord.protocol.door.kafka.login;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.net.PendingLogins;
import akkord.protocol.security.authentication.AuthenticationBounds;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PendingLoginsTest {

    private static final AuthenticationBounds BOUNDS =
            new AuthenticationBounds(Duration.ofHours(1), 3, 1, 1, Duration.ZERO);

    private final PendingLogins pending = new PendingLogins();

    @Test
    void aCrowdFromOneAddressDisplacesOnlyItself() throws IOException {
        Channel other = enter("127.0.0.2");
        List<Channel> crowd = new ArrayList<>();
        for (int count = 0; count < 5; count++) crowd.add(enter("127.0.0.3"));

        assertThat(other.isOpen()).isTrue();
        assertThat(crowd).extracting(Channel::isOpen).containsExactly(true, false, false, false, true);
    }

    @Test
    void whoHasLoggedInHasNoDeadlineAndTakesNoPlace() throws IOException {
        EmbeddedChannel known = new EmbeddedChannel();
        pending.enter(known, InetAddress.getByName("127.0.0.2"), BOUNDS).run();
        for (int count = 0; count < 5; count++) enter("127.0.0.2");
        EmbeddedChannel silent = enter("127.0.0.2");
        for (EmbeddedChannel channel : List.of(known, silent)) {
            channel.advanceTimeBy(2, TimeUnit.HOURS);
            channel.runScheduledPendingTasks();
        }

        assertThat(known.isOpen()).isTrue();
        assertThat(silent.isOpen()).isFalse();
    }

    private EmbeddedChannel enter(String address) throws IOException {
        EmbeddedChannel channel = new EmbeddedChannel();
        pending.enter(channel, InetAddress.getByName(address), BOUNDS);
        return channel;
    }
}
