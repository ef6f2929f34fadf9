package akkord.protocol.door.mqtt.session;

import akkord.protocol.door.mqtt.packet.ServerPacket;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Sends a session's packets in order, and decides when a checkpoint is written. A packet that promises something about the session
 * waits until a checkpoint with that promise has come back from the state topic. At most one checkpoint is under way.
 */
final class Outbox {

    /** No more messages are delivered while this much waits for a checkpoint. */
    private static final long WAITING_BYTES_MAX = 64 << 10;

    private static final int PACKET_BYTES = 64;

    private record Waiting(long checkpoint, ServerPacket packet) {}

    private final ClientLink link;
    private final long checkpointDelayMillis;
    private final Runnable advance;
    private final boolean isPersistent;
    private @Nullable ArrayDeque<Waiting> waiting;
    private long waitingBytes;
    private long written;
    private long stored;
    private boolean isDue;
    private boolean isTimerSet;

    /** A change has come since the last checkpoint. */
    private boolean hasChanged;

    /** @param isPersistent whether the session outlives its connection */
    Outbox(ClientLink link, long checkpointDelayMillis, Runnable advance, boolean isPersistent) {
        this.link = link;
        this.checkpointDelayMillis = checkpointDelayMillis;
        this.advance = advance;
        this.isPersistent = isPersistent;
    }

    boolean isPersistent() {
        return isPersistent;
    }

    void send(ServerPacket packet) {
        if (waiting == null) link.send(packet);
        else hold(0, packet);
    }

    /** Sends the packet once the session's present state is stored, if the session is persistent. */
    void sendWhenSafe(ServerPacket packet) {
        if (isPersistent) sendWhenStored(packet);
        else send(packet);
    }

    void sendWhenStored(ServerPacket packet) {
        hold(requireCheckpoint(), packet);
    }

    boolean hasRoom() {
        return waitingBytes < WAITING_BYTES_MAX;
    }

    /** Whether so much waits that the client's packets should wait too. Deliveries alone never fill it. */
    boolean isOverfull() {
        return waiting != null && waiting.size() > 2 * WAITING_BYTES_MAX / PACKET_BYTES;
    }

    /** Returns the sequence number of the checkpoint that will have the session's present state. */
    long requireCheckpoint() {
        isDue = true;
        return written + 1;
    }

    /** For a change whose loss can only repeat a message at QoS 0 or 1. */
    void checkpointSoon() {
        hasChanged = true;
        // A checkpoint that is due will have this change too.
        if (isTimerSet || isDue) return;
        isTimerSet = true;
        link.within(checkpointDelayMillis, () -> {
            isTimerSet = false;
            isDue |= hasChanged;
            advance.run();
        });
    }

    boolean isCheckpointDue() {
        return isDue && written == stored;
    }

    /** Returns the sequence number of the checkpoint that the caller writes now. */
    long beginCheckpoint() {
        isDue = false;
        hasChanged = false;
        return ++written;
    }

    boolean isStored(long checkpoint) {
        return stored >= checkpoint;
    }

    /** The checkpoint is in the state topic, before any newer connection's claim. */
    void onStored(long checkpoint) {
        stored = Math.max(stored, checkpoint);
        while (waiting != null && waiting.element().checkpoint() <= stored) {
            ServerPacket packet = waiting.remove().packet();
            waitingBytes -= weight(packet);
            if (waiting.isEmpty()) waiting = null;
            link.send(packet);
        }
    }

    private void hold(long checkpoint, ServerPacket packet) {
        if (waiting == null) waiting = new ArrayDeque<>();
        waiting.add(new Waiting(checkpoint, packet));
        waitingBytes += weight(packet);
    }

    private static long weight(ServerPacket packet) {
        return packet instanceof ServerPacket.Publish publish
                ? publish.message().weight()
                : PACKET_BYTES;
    }
}
