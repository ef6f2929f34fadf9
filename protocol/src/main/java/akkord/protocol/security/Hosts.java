package akkord.protocol.security;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Addresses and networks as ACLs and quotas write them. Never asks a name server. */
public final class Hosts {
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern IPV6 = Pattern.compile("(\\p{XDigit}{0,4}:[\\p{XDigit}:.]{1,44})(%[^/]*)?");
    private static final Pattern NETWORK = Pattern.compile("([^/]+)/(\\d{1,3})");

    private Hosts() {}

    /** Null where the text is no IP address. */
    public static @Nullable InetAddress address(String text) {
        try {
            if (IPV4.matcher(text).matches()) return InetAddress.getByName(text);
            Matcher six = IPV6.matcher(text);
            return six.matches() ? InetAddress.getByName("[" + six.group(1) + "]") : null;
        } catch (UnknownHostException malformed) {
            return null;
        }
    }

    /** Whether the text is an address with a prefix length that fits it: 10.0.0.0/8. */
    public static boolean isNetwork(String text) {
        int slash = text.indexOf('/');
        return slash > 0 && isInNetwork(text, text.substring(0, slash));
    }

    /** @param pattern an address, a network, or {@code *} */
    public static boolean covers(String pattern, String host) {
        if (pattern.equals(Acl.ANY_HOST) || pattern.equals(host)) return true;
        if (pattern.indexOf('/') >= 0) return isInNetwork(pattern, host);
        // an IPv6 address has many spellings, and a denial must hold in each
        InetAddress named = pattern.indexOf(':') >= 0 ? address(pattern) : null;
        return named != null && named.equals(address(host));
    }

    private static boolean isInNetwork(String network, String host) {
        Matcher parts = NETWORK.matcher(network);
        InetAddress base = parts.matches() ? address(parts.group(1)) : null;
        InetAddress address = address(host);
        if (base == null || address == null || base.getAddress().length != address.getAddress().length) return false;
        int freeBits = Byte.SIZE * base.getAddress().length - Integer.parseInt(parts.group(2));
        return new BigInteger(1, base.getAddress())
                        .xor(new BigInteger(1, address.getAddress()))
                        .bitLength()
                <= freeBits;
    }
}
