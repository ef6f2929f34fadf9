package akkord.protocol.door.grpc;

import com.typesafe.config.Config;
import java.time.Duration;

/** The limits of the gRPC door, from the block {@code akkord.grpc}; reference.conf explains each. */
record DoorSettings(int messageBytesMax, long refusedDrainBytesMax, Duration unbindDeadline) {

    static DoorSettings from(Config root) {
        Config grpc = root.getConfig("akkord.grpc");
        return new DoorSettings(
                (int) Math.min(Integer.MAX_VALUE, grpc.getBytes("max-message-size")),
                grpc.getBytes("refused-drain-size-max"),
                grpc.getDuration("unbind-deadline"));
    }
}
