package akkord.protocol.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.security.Hosts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A name server that answers only when the test lets it. */
@Timeout(60)
class HostLookupTest {

    private static final InetAddress OLD = Hosts.address("198.18.0.1");
    private static final InetAddress NEW = Hosts.address("198.18.0.2");

    private final CompletableFuture<InetAddress> first = new CompletableFuture<>();
    private final CompletableFuture<InetAddress> later = new CompletableFuture<>();
    private final AtomicInteger lookups = new AtomicInteger();
    private final HostLookup names = new HostLookup(
            host -> {
                if (host.equals("unknown")) throw new UnknownHostException(host);
                return new InetAddress[] {(lookups.incrementAndGet() == 1 ? first : later).join()};
            },
            Duration.ZERO);

    @Test
    void callersShareOneLookupAndNoneIsBlocked() throws Exception {
        var one = names.toConnect("a").toCompletableFuture();
        var other = names.all("a").toCompletableFuture();
        assertThat(names.toConnect("198.18.0.2").toCompletableFuture()).isCompletedWithValue(NEW);
        assertThatThrownBy(names.all("unknown").toCompletableFuture()::get)
                .hasCauseInstanceOf(UnknownHostException.class);
        assertThat(one).isNotDone();

        first.complete(OLD);

        assertThat(one.get()).isEqualTo(OLD);
        assertThat(other.get()).containsExactly(OLD);
        assertThat(lookups).hasValue(1);
    }

    @Test
    void aConnectionUsesThePreviousAddressWhileTheNameServerIsSlow() throws Exception {
        first.complete(OLD);
        names.all("a").toCompletableFuture().get();

        assertThat(names.toConnect("a").toCompletableFuture().get()).isEqualTo(OLD);
        var present = names.all("a").toCompletableFuture();
        later.complete(NEW);
        assertThat(present.get()).containsExactly(NEW);
    }
}
