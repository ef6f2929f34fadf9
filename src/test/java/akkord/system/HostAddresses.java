package akkord.system;

import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * Keeps the tests that change this machine's IP addresses apart from those with a browser. After any such change, Chromium fails its
 * waiting requests with {@code ERR_NETWORK_CHANGED}, even those to loopback.
 */
public final class HostAddresses {

    private static final ReadWriteLock LOCK = new ReentrantReadWriteLock();

    private HostAddresses() {}

    public static <T> T unchangedDuring(Supplier<T> work) {
        LOCK.readLock().lock();
        try {
            return work.get();
        } finally {
            LOCK.readLock().unlock();
        }
    }

    static void change(Runnable change) {
        LOCK.writeLock().lock();
        try {
            change.run();
        } finally {
            LOCK.writeLock().unlock();
        }
    }
}
