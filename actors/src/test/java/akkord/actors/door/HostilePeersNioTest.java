package akkord.actors.door;

import org.junit.jupiter.api.Tag;

/** The same over the JDK's own sockets. */
@Tag("slow")
class HostilePeersNioTest extends HostilePeersTest {

    @Override
    String transport() {
        return "nio";
    }
}
