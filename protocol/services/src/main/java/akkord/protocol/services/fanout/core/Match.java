package akkord.protocol.services.fanout.core;

import java.util.List;

/**
 * A record for one subscriber.
 *
 * @param filters the subscriber's filters that matched; it may have removed some of them since
 */
public record Match(SharedRecord record, List<String> filters) {}
