package akkord.protocol.door.mqtt.session;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.state.Checkpoint;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttSession;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a new connection inherits from the client id's previous one.
 *
 * @param session null if the session starts empty
 * @param will the previous connection's will, if it must be published before the new connection is accepted
 */
record Takeover(@Nullable MqttSession session, @Nullable Message will) {

    /**
     * Whether a live node is about to write the previous connection's last checkpoint, or is publishing its will. Waiting for it
     * avoids repeated messages and a late will, but the session is correct without it.
     */
    static boolean shouldWaitFor(Owners owners, long ownToken, Predicate<MqttNode> isAlive) {
        Owner previous = owners.current();
        if (previous == null) return false;
        MqttPresence presence = previous.presence();
        // A connection that has claimed the client id in between may be publishing the will.
        if (presence.hasWill())
            for (Owner other : owners.all())
                if (other.token() != ownToken
                        && other.generation() > previous.generation()
                        && isAlive.test(other.presence().getNode())) return true;
        if (previous.isOnline()) return isAlive.test(presence.getNode());
        return presence.hasWillSender() && isAlive.test(presence.getWillSender());
    }

    /** The nodes that may have a message or will of an earlier connection under way. */
    static Set<MqttNode> writers(Owners owners, long ownToken, Predicate<MqttNode> isAlive) {
        List<MqttPresence> others = new ArrayList<>(1);
        boolean hasWill = false;
        for (Owner owner : owners.all()) {
            if (owner.token() == ownToken || !owner.hasPresence()) continue;
            others.add(owner.presence());
            hasWill |= owner.presence().hasWill();
        }
        Set<MqttNode> writers = new LinkedHashSet<>();
        for (MqttPresence other : others) {
            writers.addAll(other.getWritersList());
            if (other.hasWillSender()) writers.add(other.getWillSender());
            if (other.getPhase() == MqttPresence.Phase.PHASE_CLAIMED && (hasWill || !isAlive.test(other.getNode())))
                writers.add(other.getNode());
        }
        return writers;
    }

    /** A delayed will is cancelled only if the session continues before the delay has passed (3.1.3.2.2). */
    static Takeover from(@Nullable Owner previous, boolean cleanStart, long nowMillis) {
        if (previous == null) return new Takeover(null, null);
        Owner ended = previous.disconnected(nowMillis);
        Checkpoint checkpoint = cleanStart || ended.hasExpired(nowMillis) ? null : ended.checkpoint();
        boolean sendsWill = ended.presence().hasWill() && (checkpoint == null || ended.isWillDue(nowMillis));
        return new Takeover(checkpoint == null ? null : checkpoint.session(), sendsWill ? ended.will(nowMillis) : null);
    }
}
