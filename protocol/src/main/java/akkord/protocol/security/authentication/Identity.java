package akkord.protocol.security.authentication;

import akkord.protocol.security.Caller;
import java.net.InetAddress;

/**
 * An authenticated identity.
 *
 * @param expiresAtMillis when the credential expires, since the epoch; or {@link #NEVER}
 * @param node whether it is a node of this cluster
 */
public record Identity(String user, long expiresAtMillis, boolean node) {

    public static final long NEVER = Long.MAX_VALUE;
    public static final Identity ANONYMOUS = of("ANONYMOUS");
    public static final Identity NODE = new Identity("", NEVER, true);

    public Identity(String user, long expiresAtMillis) {
        this(user, expiresAtMillis, false);
    }

    public static Identity of(String user) {
        return new Identity(user, NEVER);
    }

    public boolean hasExpired() {
        return System.currentTimeMillis() >= expiresAtMillis;
    }

    public Caller caller(InetAddress address) {
        return node ? Caller.node(address) : Caller.user(user, address);
    }
}
