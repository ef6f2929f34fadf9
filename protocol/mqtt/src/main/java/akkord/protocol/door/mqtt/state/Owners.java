package akkord.protocol.door.mqtt.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** All stored connections of one client id, at one offset of the state topic. Usually there is one. Immutable. */
public record Owners(String clientId, List<Owner> all) {

    /** An estimate of the objects of one owner. */
    private static final int OWNER_BYTES = 500;

    // These loops run many times for each record, and use indexes because an iterator would be allocated each time.

    public @Nullable Owner of(long token) {
        for (int at = 0; at < all.size(); at++) if (all.get(at).token() == token) return all.get(at);
        return null;
    }

    /** The newest connection that has taken over the session. Its checkpoint is the session's state. */
    public @Nullable Owner current() {
        Owner current = null;
        for (int at = 0; at < all.size(); at++) {
            Owner owner = all.get(at);
            if (owner.isEstablished() && (current == null || owner.generation() > current.generation()))
                current = owner;
        }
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

    /** An estimate of the heap, which also counts against the limit of the sessions. */
    public long weight() {
        long bytes = 0;
        for (int at = 0; at < all.size(); at++) {
            Owner owner = all.get(at);
            bytes += (long) OWNER_BYTES
                    + clientId.length()
                    + owner.presence().getSerializedSize()
                    + (owner.checkpoint() == null ? 0 : owner.checkpoint().size());
        }
        return bytes;
    }

    public List<StateChange> deletions() {
        return all.stream().flatMap(owner -> deletions(owner).stream()).toList();
    }

    List<StateChange> deletions(Owner owner) {
        List<StateChange> changes = new ArrayList<>(3);
        changes.add(StateKey.presence(clientId, owner.token()).delete());
        changes.add(StateKey.session(clientId, owner.token()).delete());
        if (owner.checkpoint() != null && owner.checkpoint().changes() != null)
            changes.add(StateKey.changes(clientId, owner.token()).delete());
        return changes;
    }
}
