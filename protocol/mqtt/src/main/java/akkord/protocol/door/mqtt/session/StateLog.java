package akkord.protocol.door.mqtt.session;

import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.grpc.v1.MqttNode;
import java.util.List;

/** A session's access to the state topic. The session sees its writes, and those of others, in {@link Session#onOwners}. */
public interface StateLog {

    /** Writes the changes in order, after those of earlier calls. After {@code onFailure} they may or may not be written. */
    void write(List<StateChange> changes, Runnable onFailure);

    boolean isAlive(MqttNode node);

    /** The session will write nothing more, and needs no more calls. */
    void release();
}
