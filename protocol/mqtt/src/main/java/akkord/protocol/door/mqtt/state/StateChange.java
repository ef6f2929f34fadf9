package akkord.protocol.door.mqtt.state;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** One record of the state topic. @param value null deletes the key */
public record StateChange(StateKey key, @Nullable ByteString value) {}
