package akkord.protocol.security;

import akkord.protocol.config.TopicName;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A caller to which ACLs apply, with the rules of Kafka's StandardAuthorizer (KIP-801). A plain value that may be sent
 * and stored: a group's coordinator uses it to limit the topics that a member's regular expression matches.
 *
 * @param host an IP address
 * @param allowedWithoutAcls {@code allow.everyone.if.no.acl.found} on the node that the caller connected to
 */
public record AclSubject(String principal, String host, boolean allowedWithoutAcls) {
    /** A suffix that makes a name match no literal pattern. */
    private static final String UNNAMED = "\0";

    /** As {@link #mayByAcls}, but never for the topic of live queries. */
    public boolean may(Operation operation, Resource resource, Acls acls) {
        if (resource.type() == ResourceType.TOPIC && resource.name().equals(TopicName.LIVE_QUERIES)) return false;
        return mayByAcls(operation, resource, acls);
    }

    /** No ACL of the resource denies it, and one allows it. */
    public boolean mayByAcls(Operation operation, Resource resource, Acls acls) {
        boolean needsOwnAcl = (holdsMqttState(resource) || isPrivate(operation, resource, acls))
                && !may(Operation.ALTER, Resource.CLUSTER, acls);
        List<ResourcePattern> patterns = acls.patternsOf(resource);
        if (patterns.isEmpty()) return allowedWithoutAcls && !needsOwnAcl;
        boolean allowed = false;
        for (ResourcePattern pattern : patterns) {
            List<Acl> own = acls.of(pattern, principal);
            List<Acl> ofAll = acls.of(pattern, Acl.EVERYBODY);
            if (has(Acl.Permission.DENY, operation, own, ofAll)) return false;
            boolean namesIt = !pattern.prefixed() && !pattern.name().equals(ResourcePattern.WILDCARD);
            if ((needsOwnAcl && !namesIt) || resource.isOutsideHostOf(pattern)) continue;
            allowed = allowed || has(Acl.Permission.ALLOW, operation, own, ofAll);
        }
        return allowed;
    }

    /** Whether an ACL denies the operation, as opposed to none allowing it. */
    public boolean isDenied(Operation operation, Resource resource, Acls acls) {
        for (ResourcePattern pattern : acls.patternsOf(resource))
            if (has(Acl.Permission.DENY, operation, acls.of(pattern, principal), acls.of(pattern, Acl.EVERYBODY)))
                return true;
        return false;
    }

    /** Whether the operation is allowed on at least one possible resource of the type (KIP-679). */
    public boolean mayOnAny(Operation operation, ResourceType type, Acls acls) {
        return may(operation, new Resource(type, UNNAMED), acls)
                || Stream.concat(acls.patterns(principal).stream(), acls.patterns(Acl.EVERYBODY).stream())
                        .filter(pattern -> pattern.type() == type)
                        .anyMatch(pattern -> may(operation, sample(pattern), acls));
    }

    /** Whether the operation is allowed on every possible resource of the type. Checks every pattern. */
    public boolean mayOnAll(Operation operation, ResourceType type, Acls acls) {
        return may(operation, new Resource(type, UNNAMED), acls)
                && acls.patterns().stream()
                        .filter(pattern -> pattern.type() == type)
                        .allMatch(pattern -> may(operation, sample(pattern), acls));
    }

    /** These topics give access to other topics' records, so a wildcard opens them only to callers who can grant any ACL anyway. */
    private static boolean holdsMqttState(Resource resource) {
        return resource.type() == ResourceType.TOPIC
                && (resource.name().equals(TopicName.MQTT_STATE)
                        || resource.name().equals(TopicName.MQTT_RETAINED)
                        || resource.name().startsWith(TopicName.MQTT_SHARE_PREFIX));
    }

    /** Another user's server-named queue is open only for replies. Those who may reply, or monitor the cluster, may also see it. */
    private boolean isPrivate(Operation operation, Resource resource, Acls acls) {
        if (resource.type() != ResourceType.TOPIC || operation == Operation.WRITE) return false;
        if (!QueueOwners.isAnothers(Objects.requireNonNullElse(resource.hostedName(), resource.name()), principal))
            return false;
        return operation != Operation.DESCRIBE
                || !(may(Operation.WRITE, resource, acls) || may(Operation.DESCRIBE, Resource.CLUSTER, acls));
    }

    /** A resource that the pattern covers, and no narrower one does. */
    private static Resource sample(ResourcePattern pattern) {
        return new Resource(pattern.type(), pattern.prefixed() ? pattern.name() + UNNAMED : pattern.name());
    }

    /** The caller's rights under these ACLs, without audit logging. */
    public Rights under(Acls acls) {
        return new Rights() {
            @Override
            public boolean allows(Operation operation, Resource resource) {
                return may(operation, resource, acls);
            }

            @Override
            public boolean denies(Operation operation, Resource resource) {
                return isDenied(operation, resource, acls);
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
