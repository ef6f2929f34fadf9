package akkord.protocol.door.mqtt.session;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttSlot;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A session's writes of messages. After an {@link Outcome.Unknown}, none of the session's later messages is written. */
public interface Publishing {

    /** Precedes all writes. Once a newer connection has taken over the session, no further write begins. */
    void claimed(long generation);

    /** Stops the writes that these nodes have under way for connections that no longer hold their session. */
    void fence(Collection<MqttNode> writers, Consumer<Outcome> done);

    /** The largest packet that can be stored. */
    int packetBytesMax();

    /** Why the client may not publish the message: rights or size. */
    @Nullable
    Reason refusal(Message message);

    /** Precedes the append of a message with the retain flag, and refuses it if the retained messages are full. */
    void admitRetained(Message message, Consumer<Outcome> done);

    /** Appends the message to its topic, after those of earlier calls. */
    void append(Message message, Consumer<Outcome> done);

    /** Gives the numbers for {@link #appendOnce}, or null if there are none now. A slot is used before the next is reserved. */
    void reserve(Message message, int packetId, Consumer<@Nullable MqttSlot> done);

    /** Appends the message unless this or another node has appended one with the same slot. */
    void appendOnce(Message message, MqttSlot slot, Consumer<Outcome> done);

    /** Retains and appends the will of an earlier connection, unless its user has lost the right to publish it. */
    void publishWill(Message will, Consumer<Outcome> done);
}
