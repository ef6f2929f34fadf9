package akkord.protocol.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections are numbers, in the order in which they come. */
class UnauthenticatedConnectionsTest {
    private static final int PLACES = 20;

    private final UnauthenticatedConnections<Integer> strangers = new UnauthenticatedConnections<>();
    private final List<Integer> closed = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {1, 250})
    void theFirstOfACrowdStayUntilTheyHaveLoggedInAndTheLastAreHeardToo(int addresses) throws UnknownHostException {
        int crowd = 10 * PLACES;
        for (int number = 0; number < crowd; number++) {
            InetAddress from = InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) (number % addresses)});
            strangers.add(number, from, PLACES).ifPresent(closed::add);
        }

        assertThat(closed)
                .hasSize(crowd - PLACES)
                .allMatch(number -> number >= PLACES / 2 && number < crowd - PLACES / 2);
    }
}
