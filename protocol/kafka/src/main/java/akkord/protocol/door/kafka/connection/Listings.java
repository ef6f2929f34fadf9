package akkord.protocol.door.kafka.connection;

import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Requests whose response grows with the cluster's state instead of the request. The memory budget counts such a response only when
 * it is encoded, so a connection may have few of them under way.
 */
final class Listings {

    static final int UNDER_WAY_MAX = 2;

    private Listings() {}

    static boolean isListing(ApiKeys key, short version, ApiMessage request) {
        return switch (key) {
            case METADATA -> !asksForNoTopics(version, (MetadataRequestData) request);
            case OFFSET_FETCH,
                    CONSUMER_GROUP_DESCRIBE,
                    SHARE_GROUP_DESCRIBE,
                    DESCRIBE_ACLS,
                    DESCRIBE_CLIENT_QUOTAS,
                    DESCRIBE_CONFIGS,
                    DESCRIBE_GROUPS,
                    DESCRIBE_LOG_DIRS,
                    DESCRIBE_PRODUCERS,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    DESCRIBE_TOPIC_PARTITIONS,
                    DESCRIBE_TRANSACTIONS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    LIST_CONFIG_RESOURCES,
                    LIST_GROUPS,
                    LIST_PARTITION_REASSIGNMENTS,
                    LIST_TRANSACTIONS -> true;
            default -> false;
        };
    }

    /** In version 0 an empty list means all topics. */
    private static boolean asksForNoTopics(short version, MetadataRequestData request) {
        return version > 0 && request.topics() != null && request.topics().isEmpty();
    }
}
