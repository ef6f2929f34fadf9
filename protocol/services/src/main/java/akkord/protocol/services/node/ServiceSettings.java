package akkord.protocol.services.node;

import akkord.protocol.queue.DurableSettings;
import akkord.protocol.services.fetch.FetchSettings;
import akkord.protocol.services.produce.ProduceSettings;
import com.typesafe.config.Config;
import java.time.Duration;

/** The limits of the services, from the block {@code akkord.grpc}; reference.conf explains each. */
public record ServiceSettings(
        ProduceSettings produce,
        FetchSettings fetch,
        Duration topicServesWithin,
        Duration topicServesCheckInterval,
        Duration recheckInterval,
        Duration quotaWaitMax) {

    public static ServiceSettings from(Config root) {
        Config grpc = root.getConfig("akkord.grpc");
        return new ServiceSettings(
                produce(grpc),
                fetch(grpc),
                grpc.getDuration("topic-serves-within"),
                grpc.getDuration("topic-serves-check-interval"),
                grpc.getDuration("recheck-interval"),
                grpc.getDuration("quota-wait-max"));
    }

    public static DurableSettings forQueues(Config root) {
        return DurableSettings.from(
                root.getConfig("akkord.queue"), bytes(root, "akkord.grpc.batch-decompressed-size-max"));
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
