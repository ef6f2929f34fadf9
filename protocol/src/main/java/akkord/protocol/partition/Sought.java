package akkord.protocol.partition;

import com.google.protobuf.ByteString;
import java.util.Set;

/**
 * The criteria of a search that a log can use to skip parts of itself.
 *
 * @param keys a record has one of them; empty for any
 * @param sinceMillis the earliest timestamp
 * @param untilMillis the exclusive upper bound of the timestamps
 * @param isNewestFirst whether the search goes towards the log's start
 */
public record Sought(Set<ByteString> keys, long sinceMillis, long untilMillis, boolean isNewestFirst) {}
