package akkord.protocol.door.mqtt.state;

import akkord.protocol.grpc.v1.MqttNode;

/** This node's belief about the nodes that serve MQTT. A wrong belief may repeat a will or disconnect a client, and loses nothing. */
public interface Nodes {

    MqttNode self();

    boolean isAlive(MqttNode node);

    /** Whether this node looks after the sessions of dead nodes. Normally exactly one does. */
    boolean isDeputy();
}
