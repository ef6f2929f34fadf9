package akkord.sharding.allocation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Drops log events with a {@link NodeAwayException}. The cluster log already reports the missing node, while Akka's
 * shard coordinator logs an error for each request to one of its partitions.
 */
public final class NodeAwayFilter extends TurboFilter {

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable why) {
        return why instanceof NodeAwayException ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
