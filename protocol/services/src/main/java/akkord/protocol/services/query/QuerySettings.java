package akkord.protocol.services.query;

import com.typesafe.config.Config;
import java.time.Duration;

/** Bounds of queries; defaults and meaning in {@code reference.conf} under {@code akkord.grpc.query}. */
public record QuerySettings(
        int runningMax,
        int partitionsAtATime,
        int sortedPartitionsMax,
        long mergeBytes,
        int readBytes,
        int answerBytes,
        Duration tellEvery,
        Duration retryAfter,
        Duration leaderWithin,
        int batchDecompressedBytesMax) {

    /** @param grpc the block {@code akkord.grpc} */
    public static QuerySettings from(Config grpc) {
        Config query = grpc.getConfig("query");
        return new QuerySettings(
                query.getInt("running-max"),
                query.getInt("partitions-at-a-time"),
                query.getInt("sorted-partitions-max"),
                query.getBytes("merge-size"),
                Math.toIntExact(query.getBytes("read-size")),
                Math.toIntExact(query.getBytes("answer-size")),
                query.getDuration("tell-every"),
                query.getDuration("retry-after"),
                query.getDuration("leader-within"),
                (int) Math.min(Integer.MAX_VALUE, grpc.getBytes("batch-decompressed-size-max")));
    }
}
