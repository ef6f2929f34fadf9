package akkord.protocol.door.mqtt.shard;

import akkord.protocol.door.mqtt.state.Owners;

/** A client id's owners after all records of its shard below {@code nextOffset}. */
public record SessionSnapshot(Owners owners, long nextOffset) {}
