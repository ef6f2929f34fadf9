package akkord.protocol.partition;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The criteria of a search that a log can use to skip parts of itself.
 *
 * @param key null for any
 * @param sinceMillis the earliest timestamp
 * @param untilMillis the exclusive upper bound of the timestamps
 * @param isNewestFirst whether the search goes towards the log's start
 */
public record Sought(@Nullable ByteString key, long sinceMillis, long untilMillis, boolean isNewestFirst) {}
