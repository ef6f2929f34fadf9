package akkord.protocol.door.mqtt.session;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.PacketWriter;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.packet.ServerPacket;
import akkord.protocol.door.mqtt.packet.ServerPacket.Publish;
import akkord.protocol.door.mqtt.session.Delivery.WithMessage;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.grpc.v1.MqttInFlight;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.services.fanout.core.SmallMaps;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The messages to the client, from PUBLISH to the last acknowledgement. At QoS 2 the packet id is stored before PUBLISH is sent, and
 * the client's PUBREC before PUBREL is sent, so no node sends a message under a second id or after its release.
 */
final class Deliveries {

    private static final int PACKET_ID_MAX = 0xFFFF;

    /** Longer topics get no alias, which bounds the memory of the aliases. */
    private static final int ALIASED_CHARS_MAX = 256;

    private final SessionParts parts;
    private final Subscriptions subscriptions;
    private final PacketWriter writer;

    /** By packet id, in the order of sending. */
    private Map<Integer, Delivery> inFlight = Map.of();

    /** The ids from an earlier connection that this one has not sent yet. */
    private Set<Integer> unsent = Set.of();

    private Map<String, Integer> aliases = Map.of();
    private int lastPacketId;
    private boolean isReading;

    Deliveries(SessionParts parts, Subscriptions subscriptions, PacketWriter writer) {
        this.parts = parts;
        this.subscriptions = subscriptions;
        this.writer = writer;
    }

    void restore(MqttSession stored) {
        for (MqttInFlight each : stored.getInFlightList())
            inFlight = SmallMaps.with(inFlight, each.getPacketId(), Delivery.of(each));
        if (!inFlight.isEmpty()) unsent = new LinkedHashSet<>(inFlight.keySet());
        lastPacketId = stored.getLastPacketId();
    }

    void store(MqttSession.Builder stored) {
        if (!parts.outbox().isPersistent()) return;
        stored.setLastPacketId(lastPacketId);
        inFlight.forEach((id, delivery) -> {
            if (!(delivery.source() instanceof Delivery.Shared)) stored.addInFlight(delivery.stored(id));
        });
    }

    /** Sends messages while the client and its window have room. */
    void deliver() {
        int window = Math.min(parts.settings().inFlightMax(), writer.limits().receiveMaximum());
        while (!isReading
                && inFlight.size() - unsent.size() < window
                && parts.outbox().hasRoom()
                && parts.link().isWritable()) {
            if (!unsent.isEmpty()) {
                resend(unsent.iterator().next());
                continue;
            }
            WithMessage next = subscriptions.next(this::awaitsPubAck);
            if (next == null) return;
            send(next.delivery(), next.message());
        }
    }

    /**
     * Whether a message of QoS 0 or 2 must wait for the PUBACK of an older value of its topic. After a reconnect the application would get
     * only the older one again, and end with it.
     */
    private boolean awaitsPubAck(WithMessage next) {
        if (next.delivery().qos() == 1 || inFlight.isEmpty() || !parts.outbox().isPersistent()) return false;
        int topicHash = next.message().topic().hashCode();
        for (Delivery each : inFlight.values()) if (each.qos() == 1 && each.topicHash() == topicHash) return true;
        return false;
    }

    /** An acknowledgement of an unknown id is ignored: after a failover it may be for a message that the checkpoint lacks. */
    void onPubAck(int packetId) {
        Delivery delivery = inFlight.get(packetId);
        if (delivery != null && delivery.qos() == 1) complete(packetId);
    }

    void onPubRec(int packetId, boolean isRefused) {
        Delivery delivery = inFlight.get(packetId);
        if (delivery == null || delivery.qos() != 2) {
            if (!isRefused)
                parts.outbox().send(new ServerPacket.PubRel(packetId, ReasonCode.PACKET_IDENTIFIER_NOT_FOUND));
        } else if (isRefused) complete(packetId);
        else release(packetId);
    }

    void onPubComp(int packetId) {
        Delivery delivery = inFlight.get(packetId);
        if (delivery != null && delivery.isReleased()) complete(packetId);
    }

    private void send(Delivery delivery, Message message) {
        int packetId = delivery.qos() == 0 ? 0 : freePacketId();
        Publish packet = packet(delivery, message, packetId, false);
        if (packet == null || packetId == 0) delivery.complete();
        if (packet == null) return;
        if (packetId != 0) inFlight = SmallMaps.with(inFlight, packetId, delivery.withTopicOf(message));
        if (delivery.qos() == 2) parts.outbox().sendWhenSafe(packet);
        else parts.outbox().send(packet);
        if (delivery.qos() == 1) changed();
    }

    private void resend(int packetId) {
        Delivery delivery = Objects.requireNonNull(inFlight.get(packetId));
        if (delivery.source() instanceof Delivery.Logged logged) {
            isReading = true;
            parts.subscribing().read(logged.partition(), logged.offset(), message -> {
                isReading = false;
                if (unsent.contains(packetId)) resend(packetId, delivery, message);
                parts.advance().run();
            });
        } else if (delivery.source() instanceof Delivery.Retained retained) {
            isReading = true;
            parts.subscribing().syncRetained(() -> parts.subscribing().readRetained(retained.topic(), present -> {
                isReading = false;
                if (unsent.contains(packetId)) resend(packetId, delivery, retainedToResend(retained, present));
                parts.advance().run();
            }));
        } else release(packetId);
    }

    private @Nullable Message retainedToResend(Delivery.Retained source, @Nullable RetainedMessage present) {
        if (present == null || source.isReplacedBy(present)) return null;
        return parts.subscribing().mayReceive(present.message(), null) ? present.message() : null;
    }

    /** If the message cannot be sent again, the client may still hold its QoS 2 id, which only PUBREL frees. */
    private void resend(int packetId, Delivery delivery, @Nullable Message message) {
        Publish packet = message == null ? null : packet(delivery, message, packetId, true);
        if (packet != null) {
            markSent(packetId);
            inFlight = SmallMaps.with(inFlight, packetId, delivery.withTopicOf(packet.message()));
            parts.outbox().send(packet);
        } else if (delivery.qos() == 2) release(packetId);
        else complete(packetId);
    }

    private void release(int packetId) {
        markSent(packetId);
        inFlight = SmallMaps.with(inFlight, packetId, Delivery.RELEASED);
        parts.outbox().sendWhenSafe(new ServerPacket.PubRel(packetId, ReasonCode.SUCCESS));
    }

    private void complete(int packetId) {
        markSent(packetId);
        Delivery delivery = Objects.requireNonNull(inFlight.get(packetId));
        inFlight = SmallMaps.without(inFlight, packetId);
        delivery.complete();
        changed();
    }

    private void markSent(int packetId) {
        if (!unsent.isEmpty() && unsent.remove(packetId) && unsent.isEmpty()) unsent = Set.of();
    }

    private void changed() {
        if (parts.outbox().isPersistent()) parts.outbox().checkpointSoon();
    }

    /** Null if the packet exceeds the client's maximum size. The message then counts as delivered (3.1.2.11.4). */
    private @Nullable Publish packet(Delivery delivery, Message message, int packetId, boolean dup) {
        Integer known = aliases.get(message.topic());
        boolean getsAlias = known == null
                && aliases.size()
                        < Math.min(
                                writer.limits().topicAliasMaximum(),
                                parts.settings().topicAliasesMax())
                && message.topic().length() <= ALIASED_CHARS_MAX;
        int alias = known != null ? known : getsAlias ? aliases.size() + 1 : 0;
        Publish packet = new Publish(
                message,
                delivery.qos(),
                delivery.retain(),
                dup,
                packetId,
                delivery.subscriptionIds(),
                alias,
                known != null);
        long bytesMax = writer.limits().packetBytesMax();
        if (bytesMax != Long.MAX_VALUE && writer.size(packet) > bytesMax) return null;
        if (getsAlias && aliases.isEmpty()) aliases = new HashMap<>();
        if (getsAlias) aliases.put(message.topic(), alias);
        return packet;
    }

    private int freePacketId() {
        do lastPacketId = lastPacketId % PACKET_ID_MAX + 1;
        while (inFlight.containsKey(lastPacketId));
        return lastPacketId;
    }
}
