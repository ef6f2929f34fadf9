package akkord.protocol.door.kafka.rights;

import static akkord.protocol.door.kafka.rights.BasicGuards.allTopics;
import static akkord.protocol.door.kafka.rights.BasicGuards.cluster;
import static akkord.protocol.door.kafka.rights.BasicGuards.clusterOr;
import static akkord.protocol.door.kafka.rights.BasicGuards.each;
import static akkord.protocol.door.kafka.rights.BasicGuards.eachTopicInHandler;
import static akkord.protocol.door.kafka.rights.BasicGuards.group;
import static akkord.protocol.door.kafka.rights.BasicGuards.nothing;
import static akkord.protocol.door.kafka.rights.BasicGuards.shown;
import static akkord.protocol.door.kafka.rights.BasicGuards.transaction;
import static akkord.protocol.security.Operation.ALTER;
import static akkord.protocol.security.Operation.ALTER_CONFIGS;
import static akkord.protocol.security.Operation.CLUSTER_ACTION;
import static akkord.protocol.security.Operation.CREATE;
import static akkord.protocol.security.Operation.DELETE;
import static akkord.protocol.security.Operation.DESCRIBE;
import static akkord.protocol.security.Operation.DESCRIBE_CONFIGS;
import static akkord.protocol.security.Operation.READ;
import static akkord.protocol.security.Operation.WRITE;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.connection.RequestRow;
import akkord.protocol.door.kafka.handler.Failures;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.security.Authorizer;
import java.util.Map;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The operations and resources that each request kind requires, as in Kafka. The door fails to start if a kind has no
 * row.
 */
public final class RequestRights {
    private static final Map<ApiKeys, Guard<?>> TABLE = Map.ofEntries(
            // connection setup
            row(ApiKeys.API_VERSIONS, nothing()),
            row(ApiKeys.SASL_HANDSHAKE, nothing()),
            row(ApiKeys.SASL_AUTHENTICATE, nothing()),
            row(ApiKeys.DESCRIBE_CLUSTER, nothing()),
            // records
            row(ApiKeys.PRODUCE, each(WRITE, TransactionGuards::produce).and(eachTopicInHandler(WRITE))),
            row(
                    ApiKeys.FETCH,
                    each(CLUSTER_ACTION, PartitionGuards::followerFetch).and(eachTopicInHandler(READ))),
            row(ApiKeys.LIST_OFFSETS, each(DESCRIBE, PartitionGuards::listOffsets)),
            row(ApiKeys.OFFSET_FOR_LEADER_EPOCH, clusterOr(CLUSTER_ACTION, each(DESCRIBE, PartitionGuards::epochEnds))),
            row(ApiKeys.DESCRIBE_PRODUCERS, each(READ, PartitionGuards::describeProducers)),
            row(ApiKeys.DELETE_RECORDS, each(DELETE, PartitionGuards::deleteRecords)),
            // topics
            row(ApiKeys.METADATA, eachTopicInHandler(DESCRIBE)),
            row(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, eachTopicInHandler(DESCRIBE)),
            row(
                    ApiKeys.CREATE_TOPICS,
                    clusterOr(CREATE, each(CREATE, TopicGuards::create))
                            .and(each(WRITE, TopicGuards::deadLetterQueues))
                            .and(shown(DESCRIBE_CONFIGS, TopicGuards::created))),
            row(ApiKeys.DELETE_TOPICS, clusterOr(DELETE, each(DELETE, TopicGuards::delete))),
            row(ApiKeys.CREATE_PARTITIONS, each(ALTER, TopicGuards::grow)),
            // members of groups
            row(ApiKeys.FIND_COORDINATOR, each(DESCRIBE, GroupGuards::findCoordinator)),
            row(ApiKeys.JOIN_GROUP, group(READ, JoinGroupRequestData::groupId)),
            row(ApiKeys.SYNC_GROUP, group(READ, SyncGroupRequestData::groupId)),
            row(ApiKeys.HEARTBEAT, group(READ, HeartbeatRequestData::groupId)),
            row(ApiKeys.LEAVE_GROUP, group(READ, LeaveGroupRequestData::groupId)),
            row(
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                    group(READ, ConsumerGroupHeartbeatRequestData::groupId)
                            .and(allTopics(DESCRIBE, ConsumerGroupHeartbeatRequestData::subscribedTopicNames))),
            row(
                    ApiKeys.SHARE_GROUP_HEARTBEAT,
                    group(READ, ShareGroupHeartbeatRequestData::groupId)
                            .and(allTopics(DESCRIBE, ShareGroupHeartbeatRequestData::subscribedTopicNames))),
            row(
                    ApiKeys.STREAMS_GROUP_HEARTBEAT,
                    group(READ, StreamsGroupHeartbeatRequestData::groupId)
                            .and(allTopics(DESCRIBE, GroupGuards::topology))),
            row(ApiKeys.SHARE_FETCH, group(READ, ShareFetchRequestData::groupId).and(eachTopicInHandler(READ))),
            row(
                    ApiKeys.SHARE_ACKNOWLEDGE,
                    group(READ, ShareAcknowledgeRequestData::groupId).and(eachTopicInHandler(READ))),
            // groups
            row(ApiKeys.LIST_GROUPS, clusterOr(DESCRIBE, shown(DESCRIBE, GroupGuards::list))),
            row(ApiKeys.DESCRIBE_GROUPS, each(DESCRIBE, GroupDescriptionGuards::classic)),
            row(ApiKeys.CONSUMER_GROUP_DESCRIBE, each(DESCRIBE, GroupDescriptionGuards::consumer)),
            row(ApiKeys.SHARE_GROUP_DESCRIBE, each(DESCRIBE, GroupDescriptionGuards::share)),
            row(ApiKeys.STREAMS_GROUP_DESCRIBE, each(DESCRIBE, GroupDescriptionGuards::streams)),
            row(ApiKeys.DELETE_GROUPS, each(DELETE, GroupGuards::delete)),
            // offsets
            row(
                    ApiKeys.OFFSET_COMMIT,
                    group(READ, OffsetCommitRequestData::groupId).and(each(READ, OffsetGuards::commit))),
            row(ApiKeys.OFFSET_FETCH, each(DESCRIBE, OffsetGuards::fetch)),
            row(
                    ApiKeys.OFFSET_DELETE,
                    group(DELETE, OffsetDeleteRequestData::groupId).and(each(READ, OffsetGuards::delete))),
            row(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, each(DESCRIBE, ShareOffsetGuards::describe)),
            row(
                    ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                    group(READ, AlterShareGroupOffsetsRequestData::groupId).and(each(READ, ShareOffsetGuards::alter))),
            row(
                    ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                    group(DELETE, DeleteShareGroupOffsetsRequestData::groupId)
                            .and(each(READ, ShareOffsetGuards::delete))),
            // transactions
            row(ApiKeys.INIT_PRODUCER_ID, each(WRITE, TransactionGuards::initProducer)),
            row(ApiKeys.ADD_PARTITIONS_TO_TXN, each(WRITE, TransactionGuards::addPartitions)),
            row(
                    ApiKeys.ADD_OFFSETS_TO_TXN,
                    transaction(WRITE, AddOffsetsToTxnRequestData::transactionalId)
                            .and(group(READ, AddOffsetsToTxnRequestData::groupId))),
            row(
                    ApiKeys.TXN_OFFSET_COMMIT,
                    transaction(WRITE, TxnOffsetCommitRequestData::transactionalId)
                            .and(group(READ, TxnOffsetCommitRequestData::groupId))
                            .and(each(READ, OffsetGuards::commitInTransaction))),
            row(ApiKeys.END_TXN, transaction(WRITE, EndTxnRequestData::transactionalId)),
            row(ApiKeys.DESCRIBE_TRANSACTIONS, each(DESCRIBE, TransactionGuards::describe)),
            row(ApiKeys.LIST_TRANSACTIONS, shown(DESCRIBE, TransactionGuards::list)),
            row(ApiKeys.WRITE_TXN_MARKERS, clusterOr(CLUSTER_ACTION, cluster(ALTER))),
            // settings
            row(ApiKeys.DESCRIBE_CONFIGS, each(DESCRIBE_CONFIGS, SettingGuards::describe)),
            row(ApiKeys.ALTER_CONFIGS, each(ALTER_CONFIGS, SettingGuards::replace)),
            row(ApiKeys.INCREMENTAL_ALTER_CONFIGS, each(ALTER_CONFIGS, SettingGuards::change)),
            row(
                    ApiKeys.LIST_CONFIG_RESOURCES,
                    shown(DESCRIBE_CONFIGS, SettingGuards::list).and(cluster(DESCRIBE_CONFIGS))),
            // the cluster
            row(ApiKeys.DESCRIBE_QUORUM, cluster(DESCRIBE)),
            row(
                    ApiKeys.DESCRIBE_LOG_DIRS,
                    shown(DESCRIBE, PartitionGuards::logDirs).and(cluster(DESCRIBE))),
            row(
                    ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                    shown(DESCRIBE, PartitionGuards::reassignments).and(cluster(DESCRIBE))),
            row(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, cluster(ALTER)),
            row(ApiKeys.ALTER_REPLICA_LOG_DIRS, cluster(ALTER)),
            row(ApiKeys.ELECT_LEADERS, cluster(ALTER)),
            row(ApiKeys.UNREGISTER_BROKER, cluster(ALTER)),
            row(ApiKeys.UPDATE_FEATURES, cluster(ALTER)),
            // users, ACLs and quotas
            row(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, cluster(DESCRIBE)),
            row(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, cluster(ALTER)),
            row(ApiKeys.CREATE_DELEGATION_TOKEN, nothing()),
            row(ApiKeys.RENEW_DELEGATION_TOKEN, nothing()),
            row(ApiKeys.EXPIRE_DELEGATION_TOKEN, nothing()),
            row(ApiKeys.DESCRIBE_DELEGATION_TOKEN, nothing()),
            row(ApiKeys.DESCRIBE_ACLS, cluster(DESCRIBE)),
            row(ApiKeys.CREATE_ACLS, cluster(ALTER)),
            row(ApiKeys.DELETE_ACLS, cluster(ALTER)),
            row(ApiKeys.DESCRIBE_CLIENT_QUOTAS, cluster(DESCRIBE_CONFIGS)),
            row(ApiKeys.ALTER_CLIENT_QUOTAS, cluster(ALTER_CONFIGS)));

    private RequestRights() {}

    private static <Q> Map.Entry<ApiKeys, Guard<?>> row(ApiKeys kind, Guard<Q> needs) {
        return Map.entry(kind, needs);
    }

    /** The row with its guard in front of its handler. */
    @SuppressWarnings("unchecked") // both tables pair a key with what takes that key's request message
    public static RequestRow guarded(RequestRow row, Authorizer authorizer, MetadataCache metadata) {
        Guard<ApiMessage> guard = (Guard<ApiMessage>) TABLE.get(row.key());
        if (guard == null) throw new IllegalStateException(row.key().name + " has no row in RequestRights");
        RequestHandler<ApiMessage> handler = (RequestHandler<ApiMessage>) row.handler();
        RequestHandler<ApiMessage> guarded = (call, request) -> {
            call.restrict(authorizer.rights(call.caller(), row.key().name));
            if (call.caller().node() || passes(guard, call, request, metadata)) handler.handle(call, request);
        };
        return new RequestRow(row.key(), row.from(), row.to(), row.where(), guarded);
    }

    private static boolean passes(Guard<ApiMessage> guard, Call call, ApiMessage request, MetadataCache metadata) {
        Inspection inspection = new Inspection(call, metadata);
        try {
            guard.check(inspection, request);
            return !inspection.isAnswered();
        } catch (RefusedException refused) {
            call.fail(Failures.exception(refused));
            return false;
        }
    }
}
