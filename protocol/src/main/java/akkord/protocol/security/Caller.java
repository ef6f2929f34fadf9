package akkord.protocol.security;

import java.net.InetAddress;

/**
 * The sender of a request.
 *
 * @param principal type and name, as in ACLs: {@code User:alice}
 * @param address the connection's remote address
 * @param node whether it has authenticated as a node of this cluster, to which no ACL and no quota applies
 * @param groups those of its token or directory; {@link Acls#principalsOf} adds the cluster's groups and roles
 */
public record Caller(String principal, InetAddress address, boolean node, UserGroups groups) {
    public static final String USER_PREFIX = "User:";
    public static final String ANONYMOUS = USER_PREFIX + "ANONYMOUS";

    public Caller(String principal, InetAddress address, boolean node) {
        this(principal, address, node, UserGroups.NONE);
    }

    public Caller withGroups(UserGroups others) {
        return new Caller(principal, address, node, others);
    }

    public static Caller user(String name, InetAddress address) {
        String principal = USER_PREFIX + name;
        // Anonymous connections share one string.
        return principal.equals(ANONYMOUS) ? anonymous(address) : new Caller(principal, address, false);
    }

    /** At a listener without authentication. */
    public static Caller anonymous(InetAddress address) {
        return new Caller(ANONYMOUS, address, false);
    }

    public static Caller node(InetAddress address) {
        return new Caller("Node:akkord", address, true);
    }

    /** The principal without its type: the user that quotas name. */
    public String name() {
        return principal.substring(principal.indexOf(':') + 1);
    }

    public String host() {
        return address.getHostAddress();
    }
}
