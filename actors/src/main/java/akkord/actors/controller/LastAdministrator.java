package akkord.actors.controller;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.security.Acl;
import akkord.protocol.security.Authorizer;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Requester;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.authorization.AclAuthorizer;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a change after which nobody could change users and ACLs any more. An administrator is a caller who may ALTER the cluster.
 * The controller cannot know who is able to log in by certificate, token or directory, so it counts only the users whose passwords it
 * keeps, and the requester, who has just logged in. Rights are checked for the requester's address.
 */
record LastAdministrator(BrokerSettings settings) {

    private static final Refusal LOCKED_OUT = new Refusal(
            ErrorCode.POLICY_VIOLATION,
            "this change would lock out the last administrator: first give another user with a password ALTER on the cluster,"
                    + " or let another administrator make the change");

    /** @param requester null for a node's own request */
    Optional<Refusal> refusal(SecurityImage before, SecurityChange change, @Nullable Requester requester) {
        if (requester == null && !AclAuthorizer.isEnabledBy(settings)) return Optional.empty();
        SecurityChange relevant = new SecurityChange(
                change.users(), aboutTheCluster(change.addedAcls()), aboutTheCluster(change.removedAcls()), List.of());
        boolean locksOut = !relevant.equals(SecurityChange.NONE)
                && !hasAdministrator(before.with(relevant), requester)
                && hasAdministrator(before, requester);
        return locksOut ? Optional.of(LOCKED_OUT) : Optional.empty();
    }

    private static List<Acl> aboutTheCluster(List<Acl> acls) {
        return acls.stream()
                .filter(acl -> acl.pattern().type() == ResourceType.CLUSTER
                        || acl.pattern().type() == ResourceType.MEMBERSHIP)
                .toList();
    }

    private boolean hasAdministrator(SecurityImage image, @Nullable Requester requester) {
        Authorizer authorizer = AclAuthorizer.of(settings, image);
        if (requester != null
                && (!requester.localUser()
                        || image.hasPassword(requester.caller().name()))
                && isAdministrator(authorizer, requester.caller())) return true;
        InetAddress address = requester == null
                ? InetAddress.getLoopbackAddress()
                : requester.caller().address();
        return image.users().keySet().stream()
                .anyMatch(name -> image.hasPassword(name) && isAdministrator(authorizer, Caller.user(name, address)));
    }

    private static boolean isAdministrator(Authorizer authorizer, Caller caller) {
        return authorizer.rights(caller, "").allows(Operation.ALTER, Resource.CLUSTER);
    }
}
