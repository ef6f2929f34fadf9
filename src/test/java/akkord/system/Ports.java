package akkord.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.BitSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Ports for programs that listen a while later. They lie below those that the system gives to outgoing connections, and none is
 * given twice: a node that is down wants its ports back, also while the other lane starts one.
 */
public final class Ports {

    private static final int MIN = Integer.getInteger("akkord.ports.min", 12_000);
    private static final int MAX = Integer.getInteger("akkord.ports.max", 32_000);
    private static final BitSet GIVEN = new BitSet();

    private Ports() {}

    public static int free() {
        return freeInARow(1);
    }

    /** @return the first of them */
    public static synchronized int freeInARow(int count) {
        while (true) {
            int first = ThreadLocalRandom.current().nextInt(MIN, MAX - count);
            if (IntStream.range(first, first + count).allMatch(Ports::isFree)) {
                GIVEN.set(first, first + count);
                return first;
            }
        }
    }

    private static boolean isFree(int port) {
        if (GIVEN.get(port)) return false;
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (BindException taken) {
            return false;
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }
}
