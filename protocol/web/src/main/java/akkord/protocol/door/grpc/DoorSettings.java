package akkord.protocol.door.grpc;

import akkord.protocol.services.fetch.FetchSettings;
import akkord.protocol.services.produce.ProduceSettings;
import com.typesafe.config.Config;
import java.time.Duration;

/** The bounds of the door: the block {@code akkord.grpc}, where each is explained. */
record DoorSettings(
        int messageBytesMax,
        long refusedDrainBytesMax,
        ProduceSettings produce,
        FetchSettings fetch,
        Duration topicServesWithin,
        Duration topicServesCheckInterval,
        Duration recheckInterval,
        Duration quotaWaitMax,
        Duration unbindDeadline) {

    static DoorSettings from(Config root) {
        Config grpc = root.getConfig("akkord.grpc");
        return new DoorSettings(
                bytes(grpc, "max-message-size"),
                grpc.getBytes("refused-drain-size-max"),
                produce(grpc),
                fetch(grpc),
                grpc.getDuration("topic-serves-within"),
                grpc.getDuration("topic-serves-check-interval"),
                grpc.getDuration("recheck-interval"),
                grpc.getDuration("quota-wait-max"),
                grpc.getDuration("unbind-deadline"));
    }

    private static ProduceSettings produce(Config grpc) {
        return new ProduceSettings(
                grpc.getInt("produce-in-flight-max"),
                grpc.getBytes("produce-in-flight-size-max"),
                grpc.getInt("produce-waiting-max"),
                bytes(grpc, "max-message-size"),
                bytes(grpc, "batch-decompressed-size-max"),
                grpc.getDuration("answer-slack"));
    }

    private static FetchSettings fetch(Config grpc) {
        return new FetchSettings(
                bytes(grpc, "fetch-size-default"),
                bytes(grpc, "fetch-size-max"),
                grpc.getBytes("fetch-in-flight-size-max"),
                bytes(grpc, "fetch-size-least"),
                grpc.getInt("fetch-streams-reading-max"),
                grpc.getDuration("fetch-wait-max"),
                bytes(grpc, "batch-decompressed-size-max"));
    }

    private static int bytes(Config config, String path) {
        return Math.toIntExact(Math.min(Integer.MAX_VALUE, config.getBytes(path)));
    }
}
