package akkord.protocol.security;

import java.util.List;
import java.util.stream.Stream;

/**
 * A caller whom ACLs apply to, and the rules by which they do (those of Kafka's StandardAuthorizer, KIP-801). Pure, and may be
 * sent and stored: a group's coordinator judges by it what a member's regular expression may find.
 *
 * @param host an IP address
 * @param allowedWithoutAcls {@code allow.everyone.if.no.acl.found}, at the node that the caller has come to
 */
public record AclSubject(String principal, String host, boolean allowedWithoutAcls) {
    /** Ends a name that no literal pattern has. */
    private static final String UNNAMED = "\0";

    /** No ACL of the resource denies it, and one allows it. */
    public boolean may(Operation operation, Resource resource, Acls acls) {
        List<ResourcePattern> patterns = acls.patternsOf(resource);
        if (patterns.isEmpty()) return allowedWithoutAcls;
        boolean allowed = false;
        for (ResourcePattern pattern : patterns) {
            List<Acl> own = acls.of(pattern, principal);
            List<Acl> ofAll = acls.of(pattern, Acl.EVERYBODY);
            if (has(Acl.Permission.DENY, operation, own, ofAll)) return false;
            allowed = allowed || has(Acl.Permission.ALLOW, operation, own, ofAll);
        }
        return allowed;
    }

    /** Whether there can be a resource of the type on which it may (KIP-679). */
    public boolean mayOnAny(Operation operation, ResourceType type, Acls acls) {
        return may(operation, new Resource(type, UNNAMED), acls)
                || Stream.concat(acls.patterns(principal).stream(), acls.patterns(Acl.EVERYBODY).stream())
                        .filter(pattern -> pattern.type() == type)
                        .anyMatch(pattern -> may(operation, sample(pattern), acls));
    }

    /** Whether there can be none on which it may not. Looks at every pattern. */
    public boolean mayOnAll(Operation operation, ResourceType type, Acls acls) {
        return may(operation, new Resource(type, UNNAMED), acls)
                && acls.patterns().stream()
                        .filter(pattern -> pattern.type() == type)
                        .allMatch(pattern -> may(operation, sample(pattern), acls));
    }

    /** A resource that the pattern covers, and no narrower one does. */
    private static Resource sample(ResourcePattern pattern) {
        return new Resource(pattern.type(), pattern.prefixed() ? pattern.name() + UNNAMED : pattern.name());
    }

    /** Its rights as long as the ACLs are these, without audit lines. */
    public Rights under(Acls acls) {
        return new Rights() {
            @Override
            public boolean allows(Operation operation, Resource resource) {
                return may(operation, resource, acls);
            }

            @Override
            public boolean allowsAny(Operation operation, ResourceType type) {
                return mayOnAny(operation, type, acls);
            }

            @Override
            public boolean allowsAll(Operation operation, ResourceType type) {
                return mayOnAll(operation, type, acls);
            }

            @Override
            public AclSubject subject() {
                return AclSubject.this;
            }
        };
    }

    private boolean has(Acl.Permission permission, Operation operation, List<Acl> own, List<Acl> ofAll) {
        return has(permission, operation, own) || has(permission, operation, ofAll);
    }

    private boolean has(Acl.Permission permission, Operation operation, List<Acl> acls) {
        for (Acl acl : acls)
            if (acl.permission() == permission && acl.covers(operation) && Hosts.covers(acl.host(), host)) return true;
        return false;
    }
}
