package akkord.protocol.door.mqtt.state;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** All stored connections of one client id, at one offset of the state topic. Usually there is one. Immutable. */
public record Owners(String clientId, List<Owner> all) {

    public @Nullable Owner of(long token) {
        for (Owner owner : all) if (owner.token() == token) return owner;
        return null;
    }

    /** The newest connection that has taken over the session. Its checkpoint is the session's state. */
    public @Nullable Owner current() {
        Owner current = null;
        for (Owner owner : all)
            if (owner.isEstablished() && (current == null || owner.generation() > current.generation()))
                current = owner;
        return current;
    }

    /** Whether the connection is online, and no newer one has taken over the session. */
    public boolean isHeldBy(long token) {
        Owner current = current();
        return current != null && current.token() == token && current.isOnline();
    }

    public boolean hasNewerThan(Owner owner) {
        for (Owner other : all) if (other.generation() > owner.generation()) return true;
        return false;
    }

    /** Whether there is a session, and another user has it. */
    public boolean belongsToOtherThan(String principal, long nowMillis) {
        Owner current = current();
        return current != null
                && !current.hasExpired(nowMillis)
                && !current.presence().getPrincipal().equals(principal);
    }
}
