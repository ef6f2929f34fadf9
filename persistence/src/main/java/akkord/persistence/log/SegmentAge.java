package akkord.persistence.log;

import akkord.protocol.config.TopicSettings;
import java.io.IOException;
import java.util.random.RandomGenerator;

/** Decides when the active segment is old enough to roll. Its age counts from its first batch. Owner only. */
final class SegmentAge {

    private final RandomGenerator random;

    /** The time of the first batch; -1: not known yet. */
    private long sinceMillis = -1;

    /** The share of the maximum jitter, 0 to 1, by which this segment rolls early. */
    private double jitterShare;

    SegmentAge(RandomGenerator random) {
        this.random = random;
        this.jitterShare = random.nextDouble();
    }

    /** Resets the age after a roll or a truncation. */
    void unknown() {
        sinceMillis = -1;
        jitterShare = random.nextDouble();
    }

    void wrote(long nowMillis) {
        if (sinceMillis < 0) sinceMillis = nowMillis;
    }

    boolean isOld(Segment active, TopicSettings settings, long nowMillis) throws IOException {
        if (sinceMillis < 0) {
            long latest = active.maxTimestamp();
            sinceMillis = latest < 0 ? nowMillis : Math.min(latest, nowMillis);
        }
        return nowMillis - sinceMillis >= longest(settings) - jitterMillis(settings);
    }

    /** Always less than the segment's lifetime, or the segment would roll after every write. */
    private long jitterMillis(TopicSettings settings) {
        long most = Math.min(settings.segmentJitterMillis(), longest(settings));
        return (long) (jitterShare * most);
    }

    /** Only closed segments are compacted, so a compacted topic must roll within the maximum compaction lag. */
    private static long longest(TopicSettings settings) {
        return settings.cleanupPolicy().compacts()
                ? Math.min(settings.segmentMillis(), settings.compaction().maxLagMillis())
                : settings.segmentMillis();
    }
}
