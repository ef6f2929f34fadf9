package akkord.protocol.security;

import akkord.protocol.config.TopicName;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A caller to which ACLs apply, with the rules of Kafka's StandardAuthorizer (KIP-801). A plain value that may be sent
 * and stored: a group's coordinator uses it to limit the topics that a member's regular expression matches.
 *
 * @param host an IP address
 * @param allowedWithoutAcls {@code allow.everyone.if.no.acl.found} on the node that the caller connected to
 * @param groups those of its token or directory; null if it has neither
 */
public record AclSubject(
        String principal,
        String host,
        boolean allowedWithoutAcls,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable UserGroups groups) {
    /** A suffix that makes a name match no literal pattern. */
    private static final String UNNAMED = "\0";

    public AclSubject(String principal, String host, boolean allowedWithoutAcls) {
        this(principal, host, allowedWithoutAcls, null);
    }

    public boolean may(Operation operation, Resource resource, Acls acls) {
        return decide(operation, resource, acls).allowed();
    }

    /** As {@link #decideByAcls}, but no ACL opens the topic of live queries, or allows a change of the audit log. */
    public AclDecision decide(Operation operation, Resource resource, Acls acls) {
        boolean reads = operation == Operation.READ
                || operation == Operation.DESCRIBE
                || operation == Operation.DESCRIBE_CONFIGS;
        if (resource.type() == ResourceType.TOPIC
                && (resource.name().equals(TopicName.LIVE_QUERIES)
                        || (!reads && resource.name().equals(TopicName.AUDIT_LOG))))
            return AclDecision.SUPER_USERS_ONLY;
        return decideByAcls(operation, resource, acls);
    }

    /** Allows the operation if no ACL of the resource denies it, and one allows it. */
    public AclDecision decideByAcls(Operation operation, Resource resource, Acls acls) {
        boolean needsOwnAcl = (isSensitive(resource) || isPrivate(operation, resource, acls))
                && !may(Operation.ALTER, Resource.CLUSTER, acls);
        List<ResourcePattern> patterns = acls.patternsOf(resource);
        if (patterns.isEmpty() && allowedWithoutAcls && !needsOwnAcl) return AclDecision.OPEN;
        Acl allowing = null;
        for (Acl acl : own(acls).on(resource, patterns)) {
            if (!applies(acl, operation)) continue;
            if (acl.permission() == Acl.Permission.DENY) return AclDecision.by(acl);
            ResourcePattern pattern = acl.pattern();
            boolean namesIt = !pattern.prefixed() && !pattern.name().equals(ResourcePattern.WILDCARD);
            if (allowing == null && (namesIt || !needsOwnAcl) && !resource.isOutsideHostOf(pattern)) allowing = acl;
        }
        if (allowing != null) return AclDecision.by(allowing);
        return needsOwnAcl ? AclDecision.NEEDS_OWN_ACL : AclDecision.NO_ACL;
    }

    /** Whether an ACL denies the operation, as opposed to none allowing it. */
    public boolean isDenied(Operation operation, Resource resource, Acls acls) {
        for (Acl acl : own(acls).on(resource, acls.patternsOf(resource)))
            if (acl.permission() == Acl.Permission.DENY && applies(acl, operation)) return true;
        return false;
    }

    /** Whether the operation is allowed on at least one possible resource of the type (KIP-679). */
    public boolean mayOnAny(Operation operation, ResourceType type, Acls acls) {
        return may(operation, new Resource(type, UNNAMED), acls)
                || own(acls)
                        .patterns()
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

    /** These topics show other topics' records or other users' actions, so a wildcard opens them only to callers who can grant any ACL anyway. */
    private static boolean isSensitive(Resource resource) {
        return resource.type() == ResourceType.TOPIC
                && (resource.name().equals(TopicName.MQTT_STATE)
                        || resource.name().equals(TopicName.MQTT_RETAINED)
                        || resource.name().equals(TopicName.AUDIT_LOG)
                        || resource.name().startsWith(TopicName.LIVE_ERRORS_PREFIX)
                        || resource.name().startsWith(TopicName.DEAD_LETTERS_PREFIX)
                        || resource.name().startsWith(TopicName.MQTT_SHARE_PREFIX));
    }

    /**
     * Another user's subscription is closed, and its server-named queue is open only for replies. Those who monitor the cluster may see both,
     * and those who may reply to a queue may see it.
     */
    private boolean isPrivate(Operation operation, Resource resource, Acls acls) {
        if (resource.owner() != null)
            return !resource.owner().equals(principal)
                    && !(operation == Operation.DESCRIBE && may(Operation.DESCRIBE, Resource.CLUSTER, acls));
        if (resource.type() != ResourceType.TOPIC || operation == Operation.WRITE) return false;
        if (!QueueOwners.isAnothers(resource.fullName(), principal)) return false;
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

    private CallerAcls own(Acls acls) {
        return acls.forCaller(principal, groups == null ? UserGroups.NONE : groups);
    }

    private boolean applies(Acl acl, Operation operation) {
        return acl.covers(operation) && Hosts.covers(acl.host(), host);
    }
}
