package akkord.protocol.door.mqtt.state;

/** How much the whole cluster stores, and may store. Other nodes' shards count with their size at the last sweep. Any thread. */
public interface Usage {

    long sessionBytes();

    long persistentSessionBytes();

    long sessionBytesMax();

    long retainedBytes();

    long retainedBytesMax();
}
