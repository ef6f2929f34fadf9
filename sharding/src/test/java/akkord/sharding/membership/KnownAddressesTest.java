package akkord.sharding.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.security.Hosts;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class KnownAddressesTest {

    private static final List<InetAddress> OLD = List.of(Hosts.address("198.18.0.1"));
    private static final List<InetAddress> NEW = List.of(Hosts.address("198.18.0.2"));

    private final KnownAddresses known = new KnownAddresses();

    @Test
    void anAddressIsLeftOnceWhenItsNameStandsForAnother() {
        assertThat(known.resolved("a", OLD)).isEmpty();
        assertThat(known.resolved("a", OLD)).isEmpty();
        assertThat(known.resolved("a", NEW)).isEqualTo(OLD);
        assertThat(known.resolved("a", NEW)).isEmpty();
    }

    @Test
    void aHostIsLeftWhenItsLastNodeHasRegisteredElsewhere() {
        known.resolved("a", OLD);
        known.registered(1, "a");
        known.registered(2, "a");
        assertThat(known.registered(1, "b")).as("not resolved yet").isEmpty();
        known.resolved("b", NEW);
        assertThat(known.registered(1, "b")).isEmpty();
        assertThat(known.registered(2, "b")).isEqualTo(OLD);
    }

    @Test
    void anotherNameForTheSameAddressAndTheLoopbackAreNotLeft() {
        known.resolved("a", OLD);
        known.resolved("b", OLD);
        known.registered(1, "a");
        assertThat(known.registered(1, "b")).isEmpty();
        known.resolved("c", List.of(InetAddress.getLoopbackAddress()));
        assertThat(known.resolved("c", NEW)).isEmpty();
    }
}
