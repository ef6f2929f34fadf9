package akkord.protocol.metadata;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.util.Optional;

/**
 * A capability that stores or sends what older nodes cannot read, with the {@link FeatureLevel} from which on it may be used. A
 * level that was released never gains a feature: a new one takes the next level.
 */
public enum Feature {
    OWNERS(6, "the owners of subscriptions, the virtual hosts of streams, and the authors of policies"),
    JOURNAL_CLEANUP(2, "forgetting deleted groups in the journal"),
    LARGE_METADATA(2, "metadata larger than one message between nodes"),
    TRANSACTIONS(2, "transactions"),
    STREAMS_GROUPS(2, "groups of Kafka Streams' protocol"),
    COMPACTION(2, "compaction"),
    FOLDER_THROTTLE(2, "a limit on moves between data folders"),

    SECURITY(3, "users, ACLs and quotas"),
    MEMBERSHIPS(5, "members of user groups and roles"),
    AUDIT_TOPIC(5, "the audit log in a topic"),
    BALANCE(3, "balancing and draining nodes"),

    PARTITION_HISTORY(4, "partition counts that are fixed when a gRPC transaction begins"),
    QUEUES(4, "durable queues"),
    QUORUM_DEFAULTS(5, "the delivery limit and priorities of quorum queues"),
    POLICIES(5, "policies, changes of a queue's options, and users with RabbitMQ's hashes, tags and permissions"),
    ROUTING_RULES(4, "routing rules of topics"),
    TEMPORARY_QUEUES(4, "temporary queues"),
    HOST_DESCRIPTIONS(6, "the descriptions of virtual hosts"),
    EXCHANGES(4, "virtual hosts, exchanges and bindings"),
    SHARE_DELAYS(4, "delayed records and retry pauses in share groups"),
    KEY_ORDER(5, "order by key in share groups and queues"),
    SCHEMA_REGISTRY(4, "the schema registry, and ACLs of subjects"),
    TIERED_STORAGE(4, "tiered storage"),
    FOLLOWER_READS(4, "sending consumers to followers in their rack"),
    COPIED_BATCHES(4, "appending batches at their original offsets"),
    MIRRORS(4, "mirrors"),
    RELAYED_READS(4, "reserving memory before records of another node arrive"),
    SCHEMA_VALIDATION(4, "topics that check records against schemas"),
    QUERY_OPTIONS(4, "queries that ignore case or include uncommitted records"),
    LIVE_QUERIES(4, "named live queries"),
    SQL_TABLES(5, "declared columns, views, and live queries that keep a table or are altered"),
    LIVE_QUERY_ERRORS(6, "live queries that keep and retry the records that they cannot use"),
    ICEBERG_TABLES(5, "topics as Iceberg tables"),
    MQTT(4, "MQTT"),
    LARGE_GROUP_MESSAGES(5, "requests and responses of groups that exceed one message between nodes"),
    MQTT_SESSION_CHANGES(5, "checkpoints of MQTT sessions that hold only changes"),
    QUEUE_CLOSING(
            5, "closing a queue before it is deleted, and durable queues that are deleted with their last consumer"),
    QUEUE_COMPACTION(5, "removing settled messages behind an unsettled one"),
    QUEUE_COPIES(5, "queues and topics that recognize a repeated dead letter"),
    QUEUE_COMMITS(5, "atomic commits of messages and acknowledgements in queues"),
    SHARE_EPOCHS(5, "share groups that notice when their log has lost records"),
    QUEUE_RESERVATIONS(5, "reserving room in a queue for publishers, and messages for basic.get"),
    PLUGIN_EXCHANGES(5, "the exchange types x-delayed-message and x-consistent-hash"),
    CONSUMER_LIMITS(5, "consumer timeouts of queues, and the default dead-letter queue of JMS"),
    MQTT_SHARDS(5, "MQTT's sessions and retained messages in shards"),
    FENCING_TOKENS(5, "fencing the writes of MQTT connections that were taken over"),
    SHORT_CALLS(5, "short calls between nodes through the Kafka port"),
    RECORD_KINDS(5, "subscribers that read past an open transaction"),
    ONE_SPACE(5, "one publish/subscribe space for all protocols, and MQTT subscriptions to plain topics"),
    SERVING_CHECK(4, "waiting until new partitions serve on all nodes"),
    GROWING_REPLICAS(5, "adding replicas to queues and internal topics when the cluster grows"),
    ENCRYPTED_MIRROR_LOGINS(5, "encrypting the logins of mirrors in the journal"),
    SNAPSHOTS(5, "snapshots in the object store, mirrors of a site, and backups with live queries and mirrors"),
    RESTORE_STEPS(5, "continuing an interrupted restore"),
    INHERITED_RETENTION(5, "backups with the retention that topics inherit");

    private final int level;
    private final String description;

    Feature(int level, String description) {
        this.level = level;
        this.description = description;
    }

    public int level() {
        return level;
    }

    public String description() {
        return description;
    }

    public boolean isAllowedAt(int clusterLevel) {
        return clusterLevel >= level;
    }

    /** An UNSUPPORTED_VERSION refusal that says how to upgrade; empty if the level allows this feature. */
    public Optional<Refusal> refusalAt(int clusterLevel) {
        if (isAllowedAt(clusterLevel)) return Optional.empty();
        return Optional.of(new Refusal(
                ErrorCode.UNSUPPORTED_VERSION,
                "the cluster is at feature level " + clusterLevel + " and needs level " + level + " for " + description
                        + ": start all nodes with this version of Akkord, then run `akkord cluster upgrade`"));
    }
}
