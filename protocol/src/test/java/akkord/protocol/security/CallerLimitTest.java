package akkord.protocol.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallerLimitTest {

    @Test
    void aFullLimitRefusesItsFillerAndAdmitsOthersUpToAQuarterMore() {
        CallerLimit limit = new CallerLimit(8);
        for (int count = 0; count < 8; count++)
            assertThat(limit.tryAcquire(user("filler"))).isTrue();
        assertThat(Stream.of("filler", "ada", "ada", "bob", "eve").map(name -> limit.tryAcquire(user(name))))
                .containsExactly(false, true, false, true, false);
        limit.release(user("ada"));
        assertThat(limit.tryAcquire(user("ada"))).isTrue();
    }

    private static Caller user(String name) {
        return Caller.user(name, InetAddress.getLoopbackAddress());
    }
}
