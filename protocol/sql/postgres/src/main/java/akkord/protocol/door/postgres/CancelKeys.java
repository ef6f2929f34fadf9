package akkord.protocol.door.postgres;

import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The random keys with which a client cancels its statement from a second connection. Any thread. */
final class CancelKeys {

    private final SecureRandom random = new SecureRandom();
    private final Map<Long, Runnable> sessions = new ConcurrentHashMap<>();

    long add(Runnable cancel) {
        while (true) {
            // The upper half is shown as a process id, so it is positive.
            long key = random.nextLong() >>> 1;
            if (sessions.putIfAbsent(key, cancel) == null) return key;
        }
    }

    void remove(long key) {
        sessions.remove(key);
    }

    /** An unknown key is ignored, as the protocol says. */
    void cancel(long key) {
        sessions.getOrDefault(key, () -> {}).run();
    }
}
