package akkord.protocol.services.mirror;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.services.mirror.core.PartitionMirror;
import akkord.protocol.services.mirror.source.SourceClient;
import akkord.protocol.services.mirror.source.SourceLimits;
import com.typesafe.config.Config;

/** The block {@code akkord.mirror}, where each value is explained. */
public record MirrorSettings(
        SourceLimits source,
        SourceClient.FetchLimits fetch,
        PartitionMirror.Limits partition,
        long retryMillis,
        long offsetsIntervalMillis,
        long topicsIntervalMillis,
        long schemasIntervalMillis,
        long quietMillis,
        int mirrorsMax,
        int aclsMax,
        int callsMax) {

    public static MirrorSettings from(Config all, MemoryBudget memory) {
        Config mirror = all.getConfig("akkord.mirror");
        // A comparison holds a batch of each side.
        int responseBytesMax = (int)
                Math.min(bytes(mirror, "response-size-max"), memory.limits().heapBytes() / 2);
        return new MirrorSettings(
                new SourceLimits((int) millis(mirror, "request-timeout"), responseBytesMax, memory),
                new SourceClient.FetchLimits(
                        (int) millis(mirror, "fetch-wait"),
                        Math.min(bytes(mirror, "fetch-size"), responseBytesMax / 2),
                        bytes(mirror, "partition-fetch-size")),
                new PartitionMirror.Limits(
                        bytes(mirror, "unacknowledged-size-max"), mirror.getInt("unacknowledged-appends-max"),
                        millis(mirror, "truncation-grace"), bytes(mirror, "response-size-max")),
                millis(mirror, "retry-interval"),
                millis(mirror, "offsets-interval"),
                millis(mirror, "topics-interval"),
                millis(mirror, "schemas-interval"),
                millis(mirror, "quiet-before-promotion"),
                mirror.getInt("mirrors-max"),
                mirror.getInt("acls-max"),
                mirror.getInt("calls-at-a-time-max"));
    }

    private static long millis(Config config, String name) {
        return config.getDuration(name).toMillis();
    }

    private static int bytes(Config config, String name) {
        return (int) Math.min(Integer.MAX_VALUE, config.getBytes(name));
    }
}
