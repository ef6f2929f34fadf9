package akkord.protocol.domain;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a listener binds, or is reached.
 *
 * @param name in capitals
 * @param host an IPv6 address is without brackets; empty where a setting names none
 */
public record ListenerAddress(String name, String host, int port) {

    private static final Pattern WRITTEN = Pattern.compile("([^:/\\s]+)://\\[?([^\\[\\]/\\s]*?)]?:(\\d{1,5})");
    private static final int PORT_MAX = 65_535;

    /** @throws IllegalArgumentException unless {@code text} is {@code NAME://host:port} */
    public static ListenerAddress parse(String text) {
        Matcher parts = WRITTEN.matcher(text);
        if (!parts.matches() || Integer.parseInt(parts.group(3)) > PORT_MAX)
            throw new IllegalArgumentException("\"" + text + "\" is no listener, such as PLAINTEXT://:9092");
        return new ListenerAddress(
                parts.group(1).toUpperCase(Locale.ROOT), parts.group(2), Integer.parseInt(parts.group(3)));
    }

    @Override
    public String toString() {
        return name + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
