package akkord.protocol.services.rights;

import static akkord.protocol.security.Operation.ALTER;
import static akkord.protocol.security.Operation.ALTER_CONFIGS;
import static akkord.protocol.security.Operation.DELETE;
import static akkord.protocol.security.Operation.DESCRIBE;
import static akkord.protocol.security.Operation.DESCRIBE_CONFIGS;
import static akkord.protocol.security.Operation.READ;
import static akkord.protocol.security.Operation.WRITE;
import static akkord.protocol.security.QuotaKind.CONSUMER_BYTE_RATE;
import static akkord.protocol.security.QuotaKind.PRODUCER_BYTE_RATE;
import static akkord.protocol.security.ResourceType.GROUP;
import static akkord.protocol.security.ResourceType.SUBJECT;
import static akkord.protocol.security.ResourceType.TOPIC;
import static akkord.protocol.security.ResourceType.TRANSACTIONAL_ID;
import static akkord.protocol.services.rights.MethodRow.row;

import akkord.protocol.grpc.v1.AbortTransactionRequest;
import akkord.protocol.grpc.v1.AddPartitionsRequest;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsRequest;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DeleteGroupRequest;
import akkord.protocol.grpc.v1.DeleteRecordsRequest;
import akkord.protocol.grpc.v1.DeleteSchemaRequest;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.DescribeTransactionRequest;
import akkord.protocol.grpc.v1.ExplainAccessRequest;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.GetSchemaVersionRequest;
import akkord.protocol.grpc.v1.ListMqttRetainedRequest;
import akkord.protocol.grpc.v1.ListOpenTransactionsRequest;
import akkord.protocol.grpc.v1.ListOrderedGroupsRequest;
import akkord.protocol.grpc.v1.ListSchemaReferrersRequest;
import akkord.protocol.grpc.v1.NewGroupOffset;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.QueriedTopic;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.SetGroupOffsetsRequest;
import akkord.protocol.grpc.v1.SetGroupOrderRequest;
import akkord.protocol.grpc.v1.TableRequest;
import akkord.protocol.quota.PartitionCounts;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.rights.MethodRow.Audience;
import java.util.List;
import java.util.function.Function;

/**
 * The rights that each core gRPC method requires: those of the equivalent Kafka request. A method without a row is always
 * refused. Rights are checked before any lookup, so a refusal does not reveal whether a resource exists.
 */
public final class MethodRights {
    private static final List<MethodRow> ROWS = List.of(
            row("Producer/Produce").restricts(RequestChecks::produce).counts(PRODUCER_BYTE_RATE),
            row("Producer/ProduceStream").restricts(RequestChecks::produce).counts(PRODUCER_BYTE_RATE),
            row("Batches/Locate").restricts(RequestChecks::locate),
            row("Batches/Produce").restricts(RequestChecks::produceBatches).counts(PRODUCER_BYTE_RATE),
            row("Peers/Fence").openTo(Audience.NODES),
            row("Peers/Append").openTo(Audience.NODES).counts(PRODUCER_BYTE_RATE),
            // reading
            row("Relay/Read").openTo(Audience.NODES).counts(CONSUMER_BYTE_RATE),
            row("Fetch/Fetch")
                    .needsEach(READ, TOPIC, FetchRequest::getPartitionsList, PartitionFetch::getTopic)
                    .counts(CONSUMER_BYTE_RATE),
            row("Fetch/FetchStream")
                    .needsEach(READ, TOPIC, FetchRequest::getPartitionsList, PartitionFetch::getTopic)
                    .counts(CONSUMER_BYTE_RATE),
            row("Batches/Fetch")
                    .needsEach(READ, TOPIC, FetchRequest::getPartitionsList, PartitionFetch::getTopic)
                    .counts(CONSUMER_BYTE_RATE),
            row("Query/Query")
                    .needsEach(READ, TOPIC, QueryRequest::getTopicsList, QueriedTopic::getName)
                    .counts(CONSUMER_BYTE_RATE),
            row("Consumer/Consume")
                    .checks(RequestChecks::consume)
                    .shows(VisibleParts::consumed)
                    .counts(CONSUMER_BYTE_RATE),
            // topics
            row("Topics/Create")
                    .checks(RequestChecks::createTopic)
                    .shows(VisibleParts::createdTopic)
                    .mutates((CreateTopicRequest in, PartitionCounts counts) ->
                            in.getValidateOnly() ? 0 : counts.created(in.getPartitions())),
            row("Topics/List").shows(VisibleParts::topics),
            row("Topics/Describe")
                    .needs(DESCRIBE, TOPIC, DescribeTopicRequest::getName)
                    .shows(VisibleParts::describedTopic),
            row("Topics/Delete")
                    .checks(RequestChecks::deleteTopic)
                    .mutates((DeleteTopicRequest in, PartitionCounts counts) -> counts.deleted(in.getName())),
            row("Topics/AlterConfig")
                    .needs(ALTER_CONFIGS, TOPIC, AlterTopicConfigRequest::getName)
                    .checks((Rights rights, AlterTopicConfigRequest in) ->
                            RequestChecks.deadLetterQueue(rights, in.getSetMap()))
                    .shows(VisibleParts::alteredTopic),
            row("Topics/AddPartitions")
                    .needs(ALTER, TOPIC, AddPartitionsRequest::getName)
                    .shows(VisibleParts::grownTopic)
                    .mutates((AddPartitionsRequest in, PartitionCounts counts) ->
                            in.getValidateOnly() ? 0 : counts.added(in.getName(), in.getTotal())),
            row("Topics/DeleteRecords").needs(DELETE, TOPIC, DeleteRecordsRequest::getName),
            row("Topics/ListTables").shows(VisibleParts::tables),
            row("Topics/DescribeTable").needs(DESCRIBE, TOPIC, TableRequest::getTopic),
            row("Topics/LoadTable").needs(READ, TOPIC, TableRequest::getTopic),
            // groups
            row("Groups/List").shows(VisibleParts::groups),
            row("Groups/Describe")
                    .needs(DESCRIBE, GROUP, DescribeGroupRequest::getName)
                    .shows(VisibleParts::group),
            row("Groups/SetOffsets")
                    .needs(READ, GROUP, SetGroupOffsetsRequest::getName)
                    .needsEach(READ, TOPIC, SetGroupOffsetsRequest::getOffsetsList, NewGroupOffset::getTopic),
            row("Groups/Delete").needs(DELETE, GROUP, DeleteGroupRequest::getName),
            // order by key
            row("OrderedKeys/SetGroupOrder").needs(ALTER_CONFIGS, GROUP, SetGroupOrderRequest::getGroup),
            row("OrderedKeys/ListGroups")
                    .needs(DESCRIBE, TOPIC, ListOrderedGroupsRequest::getTopic)
                    .shows(KeyRights::groups),
            row("OrderedKeys/List").checks(KeyRights::list).shows(KeyRights::keys),
            row("OrderedKeys/Unblock").checks(KeyRights::unblock),
            // transactions
            row("Transactions/Begin").needs(WRITE, TRANSACTIONAL_ID, BeginTransactionRequest::getTransactionalId),
            row("Transactions/CommitOffsets")
                    .needs(WRITE, TRANSACTIONAL_ID, idOf(CommitTransactionOffsetsRequest::getTransaction))
                    .needs(READ, GROUP, CommitTransactionOffsetsRequest::getGroup)
                    .needsEach(READ, TOPIC, CommitTransactionOffsetsRequest::getPositionsList, Position::getTopic),
            row("Transactions/Commit").needs(WRITE, TRANSACTIONAL_ID, idOf(CommitTransactionRequest::getTransaction)),
            row("Transactions/Abort").needs(WRITE, TRANSACTIONAL_ID, idOf(AbortTransactionRequest::getTransaction)),
            row("Transactions/List").shows(VisibleParts::transactions),
            row("Transactions/Describe")
                    .needs(DESCRIBE, TRANSACTIONAL_ID, DescribeTransactionRequest::getTransactionalId)
                    .shows(VisibleParts::transaction),
            row("Transactions/ListOpen")
                    .needs(READ, TOPIC, ListOpenTransactionsRequest::getTopic)
                    .shows(VisibleParts::openTransactions),
            row("Transactions/ForceAbort").checks(RequestChecks::forceAbort),
            // schemas
            row("Schemas/Register").checks(SchemaRights::register),
            row("Schemas/Find").checks(SchemaRights::find),
            row("Schemas/Check").checks(SchemaRights::check),
            row("Schemas/Get").restricts(SchemaRights::get).shows(SchemaRights::schema),
            row("Schemas/GetVersion").needs(READ, SUBJECT, GetSchemaVersionRequest::getSubject),
            row("Schemas/ListSubjects").shows(SchemaRights::subjects),
            row("Schemas/ListVersions").checks(SchemaRights::listVersions).shows(SchemaRights::versions),
            row("Schemas/ListReferrers").needs(DESCRIBE, SUBJECT, ListSchemaReferrersRequest::getSubject),
            row("Schemas/Delete").needs(DELETE, SUBJECT, DeleteSchemaRequest::getSubject),
            row("Schemas/GetSettings").checks(SchemaRights::getSettings),
            row("Schemas/UpdateSettings").checks(SchemaRights::updateSettings),
            row("Payloads/Decode").restricts(PayloadRights::decode).shows(PayloadRights::decoded),
            row("Payloads/Encode").restricts(PayloadRights::encode).shows(PayloadRights::encoded),
            row("Schemas/Export").needsOnCluster(ALTER),
            row("Schemas/ImportSchemas").needsOnCluster(ALTER),
            // the cluster
            row("Cluster/Describe").shows(VisibleParts::cluster),
            row("Cluster/Watch").needsOnCluster(DESCRIBE).shows(VisibleEvents::event),
            row("Cluster/RemoveNode").needsOnCluster(ALTER),
            row("Cluster/DescribeFolders").needsOnCluster(DESCRIBE).shows(VisibleParts::folders),
            row("Cluster/MoveReplica").needsOnCluster(ALTER),
            row("Cluster/DescribeConfig").needsOnCluster(DESCRIBE_CONFIGS),
            row("Cluster/AlterConfig").needsOnCluster(ALTER_CONFIGS).shows(VisibleParts::nodeConfig),
            row("Cluster/CanStop").needsOnCluster(DESCRIBE).shows(VisibleParts::stopReasons),
            row("Features/Describe").needsOnCluster(DESCRIBE),
            row("Features/Upgrade").needsOnCluster(ALTER),
            row("Balance/Describe").needsOnCluster(DESCRIBE).shows(VisibleParts::plan),
            row("Balance/Start").needsOnCluster(ALTER).shows(VisibleParts::plan),
            row("Balance/Pause").needsOnCluster(ALTER).shows(VisibleParts::plan),
            row("Balance/Resume").needsOnCluster(ALTER).shows(VisibleParts::plan),
            row("Balance/Drain").needsOnCluster(ALTER).shows(VisibleParts::plan),
            row("Balance/Undrain").needsOnCluster(ALTER).shows(VisibleParts::plan),
            row("Balance/Unpin").needsOnCluster(ALTER).shows(VisibleParts::plan),
            // Backups read and change everything, so they need the right that can also grant any ACL.
            row("Backups/Hold").needsOnCluster(ALTER),
            row("Backups/ListUnfinished").needsOnCluster(ALTER),
            row("Backups/DescribeContents").needsOnCluster(ALTER),
            row("Backups/ListLogEnds").needsOnCluster(ALTER),
            row("Backups/ReadBatches").needsOnCluster(ALTER),
            row("Backups/RestoreBatches").needsOnCluster(ALTER),
            row("Backups/ReadSecurity").needsOnCluster(ALTER),
            row("Backups/RestoreUser").needsOnCluster(ALTER),
            row("Backups/RestoreGroup").needsOnCluster(ALTER),
            row("Backups/RestoreSettings").needsOnCluster(ALTER),
            row("Backups/ListStoredTopics").needsOnCluster(ALTER),
            row("Backups/CutStoredTopics").needsOnCluster(ALTER),
            row("Backups/RestoreStoredPartition").needsOnCluster(ALTER),
            row("Backups/ListSnapshots").needsOnCluster(ALTER),
            row("Backups/ReadSnapshot").needsOnCluster(ALTER),
            row("Backups/TakeSnapshot").needsOnCluster(ALTER),
            row("Backups/PromoteSite").needsOnCluster(ALTER),
            row("Backups/RestoreLiveQuery").needsOnCluster(ALTER),
            row("Backups/RestoreAuditEvents").needsOnCluster(ALTER),
            // MQTT. A route or a rule can grant access to any topic, so it needs the right that can also grant any ACL.
            row("Mqtt/SetRoute").needsOnCluster(ALTER),
            row("Mqtt/RemoveRoute").needsOnCluster(ALTER),
            row("Mqtt/ListRoutes").needsOnCluster(DESCRIBE).shows(MqttRights::routes),
            row("Mqtt/JoinSpaces").needsOnCluster(ALTER),
            row("Mqtt/SetRule").needsOnCluster(ALTER),
            row("Mqtt/RemoveRule").needsOnCluster(ALTER),
            row("Mqtt/ListRules").needsOnCluster(DESCRIBE),
            row("Mqtt/ListClients").needsOnCluster(DESCRIBE),
            row("Mqtt/ReadShards").openTo(Audience.NODES),
            row("Mqtt/KickClient").needsOnCluster(ALTER),
            row("Mqtt/ListRetained").needs(READ, TOPIC, (ListMqttRetainedRequest any) -> MqttRights.RETAINED_TOPIC),
            // clients
            row("ClientAdmin/List")
                    .needsOnCluster(DESCRIBE)
                    .checks(ClientRights::namedQueue)
                    .shows(ClientRights::listed),
            row("ClientAdmin/Describe").needsOnCluster(DESCRIBE).shows(ClientRights::described),
            row("ClientAdmin/Disconnect").needsOnCluster(ALTER),
            // metrics
            row("Monitor/Scrape").checks(MonitorRights::scrape),
            row("Monitor/MeasureNodes").needsOnCluster(DESCRIBE).shows(MonitorRights::nodes),
            row("Monitor/MeasureTopics").checks(MonitorRights::namedTopic).shows(MonitorRights::topics),
            row("Monitor/MeasureGroups").checks(MonitorRights::namedGroup).shows(MonitorRights::groups),
            row("Monitor/History").checks(MonitorRights::history),
            row("Monitor/MeasurePositions").openTo(Audience.NODES),
            // users, ACLs and quotas
            row("Security/AlterAccount").needsOnCluster(ALTER),
            row("Security/SetUser").needsOnCluster(ALTER),
            row("Security/ListUsers").needsOnCluster(DESCRIBE),
            row("Security/RemoveUser").needsOnCluster(ALTER),
            row("Security/AddAcls").needsOnCluster(ALTER),
            row("Security/ListAcls").needsOnCluster(DESCRIBE),
            row("Security/RemoveAcls").needsOnCluster(ALTER),
            row("Security/AddMembers").needsOnCluster(ALTER),
            row("Security/RemoveMembers").needsOnCluster(ALTER),
            row("Security/ListMembers").needsOnCluster(DESCRIBE),
            row("Security/ExplainAccess").checks((Rights rights, ExplainAccessRequest request) -> {
                boolean isAboutCaller = request.getPrincipal().isEmpty()
                        && request.getGroupsCount() == 0
                        && request.getHost().isEmpty();
                if (!isAboutCaller) rights.require(DESCRIBE, Resource.CLUSTER);
            }),
            row("Security/BeginSignOn").openTo(Audience.ANYBODY),
            row("Security/FinishSignOn").openTo(Audience.ANYBODY),
            row("Security/AlterQuota").needsOnCluster(ALTER_CONFIGS),
            row("Security/ListQuotas").needsOnCluster(DESCRIBE_CONFIGS),
            // gRPC's own
            MethodRow.of("grpc.health.v1.Health/Check").openTo(Audience.ANYBODY),
            MethodRow.of("grpc.health.v1.Health/Watch"),
            MethodRow.of("grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo"));

    private MethodRights() {}

    public static List<MethodRow> rows() {
        return ROWS;
    }

    private static <Q> Function<Q, String> idOf(Function<Q, akkord.protocol.grpc.v1.Transaction> transaction) {
        return request -> transaction.apply(request).getTransactionalId();
    }
}
