package akkord.sharding;

import java.security.Security;

/**
 * Shortens the JVM's cache of host names. By default it keeps an address for 30 s and a failed lookup for 10 s, and a node that
 * returns under its name with a new address would be out of reach for that long.
 */
final class NameCache {

    private static final String SECONDS = "2";
    private static final String FOUND = "networkaddress.cache.ttl";
    private static final String NOT_FOUND = "networkaddress.cache.negative.ttl";

    /** As the JDK's file {@code java.security} sets it. */
    private static final String NOT_FOUND_DEFAULT = "10";

    private NameCache() {}

    /** Call it before the first lookup: the JVM reads these properties once. An operator's own values stay. */
    static void shorten() {
        if (Security.getProperty(FOUND) == null && System.getProperty("sun.net.inetaddr.ttl") == null)
            Security.setProperty(FOUND, SECONDS);
        if (NOT_FOUND_DEFAULT.equals(Security.getProperty(NOT_FOUND)))
            Security.setProperty(NOT_FOUND, System.getProperty("sun.net.inetaddr.negative.ttl", SECONDS));
    }
}
