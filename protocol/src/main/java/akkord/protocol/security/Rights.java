package akkord.protocol.security;

import static akkord.protocol.security.Operation.CREATE;
import static akkord.protocol.security.Operation.DESCRIBE;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rights of one caller. Every check uses the current ACLs, is thread-safe and does not block, so a stream may keep
 * its rights and check again.
 */
public interface Rights {
    /** The rights of nodes, and of all callers if there is no authorizer. */
    Rights ALL = new Rights() {
        @Override
        public boolean allows(Operation operation, Resource resource) {
            return true;
        }

        @Override
        public boolean allowsAny(Operation operation, ResourceType type) {
            return true;
        }

        @Override
        public boolean allowsAll(Operation operation, ResourceType type) {
            return true;
        }
    };

    /** Checks without audit logging, for filtering resources that the caller has not named out of a list. */
    boolean allows(Operation operation, Resource resource);

    /** Whether an ACL denies the operation. That also overrides rights that are given by other means than ACLs. */
    default boolean denies(Operation operation, Resource resource) {
        return false;
    }

    /** Whether there can be a resource of the type on which the operation is allowed. */
    boolean allowsAny(Operation operation, ResourceType type);

    /** Whether the operation is allowed on every possible resource of the type. */
    boolean allowsAll(Operation operation, ResourceType type);

    /** Like {@link #allows}, with audit logging, for operations that the caller has requested. */
    default boolean authorize(Operation operation, Resource resource) {
        return allows(operation, resource);
    }

    /** @throws RefusedException with {@link #refusal}, unless {@link #authorize} agrees */
    default void require(Operation operation, Resource resource) {
        if (!authorize(operation, resource)) throw new RefusedException(refusal(operation, resource));
    }

    /** Whether the caller may learn that the resource exists. */
    default boolean sees(Resource resource) {
        return allows(DESCRIBE, resource);
    }

    /** CREATE on the cluster counts for every topic. */
    default boolean authorizeCreation(String topic) {
        return authorize(CREATE, allows(CREATE, Resource.CLUSTER) ? Resource.CLUSTER : Resource.topic(topic));
    }

    default Set<Operation> operations(Resource resource) {
        Set<Operation> allowed = resource.type().operations();
        allowed.removeIf(operation -> !allows(operation, resource));
        return allowed;
    }

    /** For a coordinator that will act for the caller. Null: no ACL limits it. */
    default @Nullable AclSubject subject() {
        return null;
    }

    /** The inverse of {@link #subject()}. */
    static Rights of(@Nullable AclSubject subject, Acls acls) {
        return subject == null ? ALL : subject.under(acls);
    }

    /** The message names the resource, so use it only for one that the caller has named itself. */
    static Refusal refusal(Operation operation, Resource resource) {
        return new Refusal(
                resource.type().error(),
                "not authorized: this needs an ACL that allows " + operation + " on " + resource
                        + (QueueOwners.isSubscription(resource.fullName())
                                ? ", with its full name if the subscription is another user's"
                                : ""));
    }
}
