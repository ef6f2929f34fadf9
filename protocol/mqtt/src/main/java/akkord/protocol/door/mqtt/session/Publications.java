package akkord.protocol.door.mqtt.session;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.packet.ServerPacket;
import akkord.protocol.door.mqtt.packet.Version;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttSlot;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages from the client, from PUBLISH to the last acknowledgement. They are written and acknowledged in their order.
 *
 * <p>A persistent session writes a QoS 2 message with a slot: a producer id and a sequence number that it stores with the packet id
 * before the write. Whichever node gets the message again uses the same slot, so the partition keeps one copy, even if the first node
 * is only frozen and still writes. Such a message is written alone.
 */
final class Publications {

    /** A message's record, its headers and the callbacks of its write, as measured. */
    private static final long WRITE_BYTES = 400;

    private enum Stage {
        RESERVING,
        STORING_SLOT,
        RETAINING,
        READY,
        APPENDING,
        DONE
    }

    private static final class Publication {
        final Message message;
        final int packetId;
        /** There was no room to retain it. At QoS 0 the subscribers still get it, since the client cannot learn of the refusal. */
        boolean isNotRetained;

        Stage stage = Stage.RESERVING;
        Outcome outcome = Outcome.WRITTEN;
        long slotCheckpoint;
        boolean isRepeated;

        @Nullable
        MqttSlot slot;

        Publication(Message message, int packetId) {
            this.message = message;
            this.packetId = packetId;
        }
    }

    private final SessionParts parts;
    private final Version version;
    private final Consumer<Reason> fail;

    /** Messages that have not been handed to {@link Publishing#append} yet. */
    private final ArrayDeque<Publication> preparing = new ArrayDeque<>(0);

    private final ArrayDeque<Publication> writing = new ArrayDeque<>(0);

    /** The packet ids of written QoS 2 messages, until their PUBREL. */
    private final BitSet received = new BitSet(0);

    /** The slots of QoS 2 messages that may have been written, by packet id. */
    private final Map<Integer, MqttSlot> slots = new HashMap<>(0);

    private long bytes;
    private boolean isExclusive;
    private boolean hasFailed;
    private boolean hasGap;

    /** @param fail ends the connection, after which the client sends its unacknowledged messages again */
    Publications(SessionParts parts, Version version, Consumer<Reason> fail) {
        this.parts = parts;
        this.version = version;
        this.fail = fail;
    }

    void restore(MqttSession stored) {
        stored.getReceivedList().forEach(received::set);
        stored.getSlotsList().forEach(slot -> slots.put(slot.getPacketId(), slot));
    }

    void store(MqttSession.Builder stored) {
        if (!parts.outbox().isPersistent()) return;
        received.stream().forEach(stored::addReceived);
        stored.addAllSlots(slots.values());
    }

    /** The heap of the messages that are being written. */
    long bytes() {
        return bytes;
    }

    /** The heap of their writes, beyond {@link #bytes}. */
    long writesBytes() {
        return WRITE_BYTES * (preparing.size() + writing.size());
    }

    boolean isIdle() {
        return preparing.isEmpty() && writing.isEmpty();
    }

    boolean hasFailed() {
        return hasFailed;
    }

    /** Whether a message was dropped or has failed. No later one may be written, because the client will send that one again. */
    boolean hasGap() {
        return hasGap || hasFailed;
    }

    /** Whether the QoS 2 packet id has not been released. */
    boolean isOpen(int packetId) {
        return received.get(packetId) || slots.containsKey(packetId);
    }

    int openIds() {
        return received.cardinality() + slots.size();
    }

    /** Whether the message needs a checkpoint before it can be written. */
    boolean needsSlot(Message message) {
        return message.qos() == 2 && parts.outbox().isPersistent();
    }

    boolean mayStart(Message message) {
        return isIdle() || !(isExclusive || needsSlot(message));
    }

    void start(Message message, int packetId) {
        Reason refusal = parts.publishing().refusal(message);
        if (refusal != null
                && refusal.code() == ReasonCode.QUOTA_EXCEEDED
                && message.qos() == 0
                && message.retain()
                && !message.payload().isEmpty()) {
            // The publisher does not learn that its value is too large, and the old value would be wrong.
            parts.link().log(refusal);
            start(message.removal(), packetId);
            return;
        }
        Publication publication = new Publication(message, packetId);
        preparing.add(publication);
        bytes += message.weight();
        isExclusive = needsSlot(message);
        if (message.qos() == 2 && received.get(packetId)) {
            publication.isRepeated = true;
            publication.stage = Stage.DONE;
            return;
        }
        // A slot from an earlier connection counts even if the session now ends with this one.
        publication.slot = message.qos() == 2 ? slots.get(packetId) : null;
        if (refusal != null) finish(publication, new Outcome.Refused(refusal));
        else if (isExclusive && publication.slot == null) reserve(publication);
        else {
            if (message.qos() == 2 && publication.slot == null) received.set(packetId);
            isExclusive |= publication.slot != null;
            retain(publication);
        }
    }

    void onPubRel(int packetId) {
        ReasonCode code = isOpen(packetId) ? ReasonCode.SUCCESS : ReasonCode.PACKET_IDENTIFIER_NOT_FOUND;
        received.clear(packetId);
        slots.remove(packetId);
        parts.outbox().sendWhenSafe(new ServerPacket.PubComp(packetId, code));
    }

    void advance() {
        while (!preparing.isEmpty()) {
            Publication next = preparing.element();
            if (next.stage == Stage.STORING_SLOT && parts.outbox().isStored(next.slotCheckpoint)) retain(next);
            if (next.stage != Stage.READY && next.stage != Stage.DONE) break;
            writing.add(preparing.remove());
            if (next.stage == Stage.READY && !hasFailed) append(next);
            else next.stage = Stage.DONE;
            if (endsConnection(next)) dropPreparing();
        }
        while (!writing.isEmpty() && writing.element().stage == Stage.DONE) {
            Publication done = writing.remove();
            bytes -= done.message.weight();
            if (!hasFailed) acknowledge(done);
        }
    }

    /** No checkpoint will be confirmed any more, so a message that waits for its slot is dropped. The client sends it again. */
    void abandonSlot() {
        Publication first = preparing.peek();
        if (first != null && (first.stage == Stage.RESERVING || first.stage == Stage.STORING_SLOT)) dropPreparing();
    }

    private void dropPreparing() {
        for (Publication dropped : preparing) {
            bytes -= dropped.message.weight();
            dropped.stage = Stage.DONE;
        }
        preparing.clear();
        hasGap = true;
    }

    private void reserve(Publication publication) {
        parts.publishing().reserve(publication.message, publication.packetId, slot -> {
            if (publication.stage != Stage.RESERVING) return;
            if (slot == null) finish(publication, new Outcome.Unknown("no producer id is available for QoS 2"));
            else {
                publication.slot = slot;
                publication.stage = Stage.STORING_SLOT;
                publication.slotCheckpoint = parts.outbox().requireCheckpoint();
                slots.put(publication.packetId, slot);
            }
            parts.advance().run();
        });
    }

    private void retain(Publication publication) {
        publication.stage = publication.message.retain() ? Stage.RETAINING : Stage.READY;
        if (publication.message.retain())
            parts.publishing().admitRetained(publication.message, outcome -> {
                if (outcome instanceof Outcome.Written) publication.stage = Stage.READY;
                else if (outcome instanceof Outcome.Refused refused && publication.message.qos() == 0) {
                    parts.link().log(refused.reason());
                    publication.isNotRetained = true;
                    publication.stage = Stage.READY;
                } else finish(publication, outcome);
                parts.advance().run();
            });
    }

    private void append(Publication publication) {
        publication.stage = Stage.APPENDING;
        Consumer<Outcome> done = outcome -> {
            finish(publication, outcome);
            parts.advance().run();
        };
        Message message = publication.isNotRetained ? publication.message.notRetained() : publication.message;
        if (publication.slot == null) parts.publishing().append(message, done);
        else parts.publishing().appendOnce(message, publication.slot, done);
    }

    private static void finish(Publication publication, Outcome outcome) {
        publication.stage = Stage.DONE;
        publication.outcome = outcome;
    }

    /** Version 3 has no negative acknowledgement, and a positive one would promise that the message is stored. */
    private boolean endsConnection(Publication publication) {
        return publication.outcome instanceof Outcome.Unknown
                || (publication.outcome instanceof Outcome.Refused
                        && version != Version.V5
                        && publication.message.qos() > 0);
    }

    private void acknowledge(Publication done) {
        Reason reason = done.outcome instanceof Outcome.Refused refused ? refused.reason() : Reason.SUCCESS;
        if (done.outcome instanceof Outcome.Unknown unknown) reason = new Reason(ReasonCode.SERVER_BUSY, unknown.why());
        boolean isWritten = !reason.code().isError();
        if (endsConnection(done)) {
            hasFailed = true;
            fail.accept(reason);
            return;
        }
        if (!isWritten) parts.link().log(reason);
        if (done.message.qos() == 1) parts.outbox().send(new ServerPacket.PubAck(done.packetId, reason));
        if (done.message.qos() != 2) return;
        if (!done.isRepeated) {
            received.set(done.packetId, isWritten);
            slots.remove(done.packetId);
        }
        // After a refusal the client may use the id for another message, which must not find this one's slot.
        if (isWritten) parts.outbox().send(new ServerPacket.PubRec(done.packetId, reason));
        else parts.outbox().sendWhenSafe(new ServerPacket.PubRec(done.packetId, reason));
    }
}
