package akkord.protocol.security;

import java.net.InetAddress;
import java.util.Objects;

/**
 * The client that asks the controller to change users, ACLs or quotas.
 *
 * @param host its IP address
 * @param localUser whether it has logged in with a password that the cluster keeps
 * @param restoring whether it restores a backup, whose names are taken as they were stored
 */
public record Requester(String principal, String host, UserGroups groups, boolean localUser, boolean restoring) {

    public static Requester of(Caller caller, SecurityImage image, boolean restoring) {
        boolean localUser = !caller.principal().equals(Caller.ANONYMOUS)
                && caller.groups().source().isEmpty()
                && image.hasPassword(caller.name());
        return new Requester(caller.principal(), caller.host(), caller.groups(), localUser, restoring);
    }

    public Caller caller() {
        InetAddress address = Objects.requireNonNull(Hosts.address(host), host);
        return new Caller(principal, address, false, groups);
    }
}
