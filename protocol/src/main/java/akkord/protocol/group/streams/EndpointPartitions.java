package akkord.protocol.group.streams;

import java.util.List;
import java.util.Map;

/**
 * The partitions whose state can be queried at an endpoint.
 *
 * @param active the partitions that its active tasks read, by topic
 * @param standby the partitions of its standby tasks, by topic
 */
public record EndpointPartitions(
        Endpoint endpoint, Map<String, List<Integer>> active, Map<String, List<Integer>> standby) {}
