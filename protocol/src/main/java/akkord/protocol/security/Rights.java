package akkord.protocol.security;

import static akkord.protocol.security.Operation.CREATE;
import static akkord.protocol.security.Operation.DESCRIBE;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one caller may do. Every question is answered from the ACLs as they are at that moment, on any thread and without waiting, so
 * a stream may keep its rights and ask again.
 */
public interface Rights {
    /** Of nodes, and of everybody where there is no authorizer. */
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

    /** Without an audit line: to leave out of a list what the caller has not named. */
    boolean allows(Operation operation, Resource resource);

    /** Whether there can be a resource of the type on which the operation is allowed. */
    boolean allowsAny(Operation operation, ResourceType type);

    /** Whether there can be no resource of the type on which it is refused. */
    boolean allowsAll(Operation operation, ResourceType type);

    /** As {@link #allows}, with an audit line: for what the caller has asked to do. */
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

    /** The way back from {@link #subject()}. */
    static Rights of(@Nullable AclSubject subject, Acls acls) {
        return subject == null ? ALL : subject.under(acls);
    }

    /** Names the resource: only for one that the caller has named itself. */
    static Refusal refusal(Operation operation, Resource resource) {
        return new Refusal(
                resource.type().error(),
                "not authorized: this needs an ACL that allows " + operation + " on " + resource);
    }
}
