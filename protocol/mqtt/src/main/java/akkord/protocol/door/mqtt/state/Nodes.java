package akkord.protocol.door.mqtt.state;

import akkord.protocol.grpc.v1.MqttNode;

/** This node's belief about the nodes that serve MQTT. A wrong belief may repeat a will or disconnect a client, and loses nothing. */
public interface Nodes {

    MqttNode self();

    boolean isAlive(MqttNode node);

    /** Whether this node looks after the shard's sessions that no other live node does. Normally exactly one does. */
    boolean looksAfter(int shard);
}
