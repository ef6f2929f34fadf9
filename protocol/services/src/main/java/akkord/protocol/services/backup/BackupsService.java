package akkord.protocol.services.backup;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.backup.BackupHolds;
import akkord.protocol.backup.StoredTopics;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.BrokerSpaceKeys;
import akkord.protocol.config.InheritedRetention;
import akkord.protocol.config.RestoreSteps;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.ConfigChange;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.group.GroupName;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupGroup;
import akkord.protocol.grpc.v1.BackupSecurity;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.BackupUser;
import akkord.protocol.grpc.v1.Backups;
import akkord.protocol.grpc.v1.CutStoredTopicsRequest;
import akkord.protocol.grpc.v1.DescribeContentsRequest;
import akkord.protocol.grpc.v1.HoldRequest;
import akkord.protocol.grpc.v1.HoldResponse;
import akkord.protocol.grpc.v1.ListLogEndsRequest;
import akkord.protocol.grpc.v1.ListLogEndsResponse;
import akkord.protocol.grpc.v1.ListSnapshotsRequest;
import akkord.protocol.grpc.v1.ListSnapshotsResponse;
import akkord.protocol.grpc.v1.ListStoredTopicsRequest;
import akkord.protocol.grpc.v1.ListStoredTopicsResponse;
import akkord.protocol.grpc.v1.ListUnfinishedRequest;
import akkord.protocol.grpc.v1.ListUnfinishedResponse;
import akkord.protocol.grpc.v1.PromoteSiteRequest;
import akkord.protocol.grpc.v1.PromoteSiteResponse;
import akkord.protocol.grpc.v1.ReadBatchesRequest;
import akkord.protocol.grpc.v1.ReadBatchesResponse;
import akkord.protocol.grpc.v1.ReadSecurityRequest;
import akkord.protocol.grpc.v1.ReadSnapshotRequest;
import akkord.protocol.grpc.v1.ReadSnapshotResponse;
import akkord.protocol.grpc.v1.RestoreAuditEventsRequest;
import akkord.protocol.grpc.v1.RestoreBatchesRequest;
import akkord.protocol.grpc.v1.RestoreLiveQueryRequest;
import akkord.protocol.grpc.v1.RestoreResponse;
import akkord.protocol.grpc.v1.RestoreSettingsRequest;
import akkord.protocol.grpc.v1.RestoreStoredPartitionRequest;
import akkord.protocol.grpc.v1.RestoredPartition;
import akkord.protocol.grpc.v1.StoredCut;
import akkord.protocol.grpc.v1.TakeSnapshotRequest;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.security.AuditTopic;
import akkord.protocol.services.security.SecurityCopies;
import akkord.protocol.transaction.TransactionListing;
import akkord.protocol.transaction.TransactionPhase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** The gRPC service {@code Backups}. */
public final class BackupsService implements Backups {

    private static final int ALL_NODES = -1;

    /** Enough for about a hundred unfinished restores. */
    private static final int STEPS_CHARS_MAX = 32_000;

    /** Settings that hold secrets, name files, addresses or nodes of this very cluster, or pause its balancer. */
    private static final Pattern NOT_COPIED = Pattern.compile(
            "listener|ssl\\.|sasl\\.|password|replication\\.throttled|drained\\.nodes|balance\\.paused|restore\\.steps");

    private final ActorSystem<?> system;
    private final BackupContext context;
    private final BackupHolds holds;
    private final LedLogs logs;
    private final GroupPositions groups;

    public BackupsService(ActorSystem<?> system, BackupContext context) {
        this.system = system;
        this.context = context;
        this.holds = BackupHolds.of(system);
        this.logs = new LedLogs(system, context);
        this.groups = new GroupPositions(system, context);
    }

    @Override
    public CompletionStage<HoldResponse> hold(HoldRequest in) {
        long transactions = Integer.toUnsignedLong(in.getTransactionsMs());
        long compaction = Integer.toUnsignedLong(in.getCompactionMs());
        BackupHolds.Ends ends = in.getRenew()
                ? holds.renew(in.getBackupId(), transactions, compaction)
                : holds.hold(in.getBackupId(), transactions, compaction);
        NodeImage self = context.metadata().image().nodes().get(context.nodeId());
        return CompletableFuture.completedFuture(HoldResponse.newBuilder()
                .setIncarnation(self == null ? "" : self.incarnation())
                .setEndsSent(ends.sent())
                .setEndsUnanswered(ends.unanswered())
                .build());
    }

    @Override
    public CompletionStage<ListUnfinishedResponse> listUnfinished(ListUnfinishedRequest in) {
        return context.transactions().list().thenApply(all -> {
            ListUnfinishedResponse.Builder response = ListUnfinishedResponse.newBuilder();
            for (TransactionListing each : all) {
                if (each.phase() == TransactionPhase.ONGOING)
                    response.putOpen(each.transactionalId(), each.startMillis());
                if (each.phase() == TransactionPhase.PREPARE_COMMIT) response.addCommitting(each.transactionalId());
            }
            return response.build();
        });
    }

    @Override
    public CompletionStage<BackupContents> describeContents(DescribeContentsRequest in) {
        MetadataImage image = context.metadata().image();
        return groups.read(image)
                .thenCombine(topics(image, in.getIncludeInternal()), (positions, topics) -> BackupContents.newBuilder()
                        .setClusterId(image.clusterId())
                        .setTakenMs(System.currentTimeMillis())
                        .putAllConfig(settings(image))
                        .addAllTopics(topics)
                        .addAllGroups(positions)
                        .build());
    }

    /** Always tells of a joined space, since a restore takes any other backup for one with separate spaces. */
    private Map<String, String> settings(MetadataImage image) {
        Map<String, String> all = copied(image.nodeConfig().getOrDefault(ALL_NODES, Map.of()));
        if (context.settings().file().flag(BrokerSpaceKeys.JOINED)) all.putIfAbsent(BrokerSpaceKeys.JOINED, "true");
        return all;
    }

    private CompletionStage<List<BackupTopic>> topics(MetadataImage image, boolean includesInternal) {
        return Source.from(new TreeMap<>(image.topics()).values())
                .filter(topic -> !topic.internal() || includesInternal)
                .mapAsync(system.settings().config().getInt("akkord.backup.groups-at-a-time-max"), this::withQueue)
                .runWith(Sink.seq(), system);
    }

    private CompletionStage<BackupTopic> withQueue(TopicImage topic) {
        if (!topic.config().containsKey(QueueConfig.KEY)) return CompletableFuture.completedFuture(topic(topic));
        return UnsettledMessages.of(context.queues(), topic.id())
                .thenApply(queue -> topic(topic).toBuilder().setQueue(queue).build())
                .exceptionally(failure -> {
                    Refusal why = GrpcStatuses.refusal(failure);
                    // the caller retries an unavailable keeper, and then no longer finds a deleted queue
                    throw new RefusedException(
                            ErrorCode.COORDINATOR_NOT_AVAILABLE, "queue " + topic.name() + ": " + why.message());
                });
    }

    private BackupTopic topic(TopicImage topic) {
        int replicas = topic.partitions().stream()
                .mapToInt(PartitionImage::replicationFactor)
                .min()
                .orElse(1);
        BackupTopic.Builder described = BackupTopic.newBuilder()
                .setName(topic.name())
                .setId(topic.id().toString())
                .setReplicationFactor(replicas)
                .putAllConfig(copied(topic.config()))
                .setCompacted(context.isCompacted().test(topic))
                .putAllInherited(
                        InheritedRetention.of(topic.config(), context.settings().now()))
                .setInternal(topic.internal())
                .setMirrored(topic.isReadOnly());
        for (int number = 0; number < topic.partitions().size(); number++)
            described.addPartitionsBuilder().setPartition(number);
        return described.build();
    }

    private static Map<String, String> copied(Map<String, String> config) {
        Map<String, String> copied = new TreeMap<>(config);
        copied.keySet().removeIf(NOT_COPIED.asPredicate());
        return copied;
    }

    @Override
    public CompletionStage<ListLogEndsResponse> listLogEnds(ListLogEndsRequest in) {
        return CompletableFuture.completedFuture(logs.ends());
    }

    @Override
    public CompletionStage<ReadBatchesResponse> readBatches(ReadBatchesRequest in) {
        return logs.read(in);
    }

    @Override
    public Source<RestoreResponse, NotUsed> restoreBatches(Source<RestoreBatchesRequest, NotUsed> in) {
        return Source.completionStage(new RestoredBatches(context, logs, system).append(in));
    }

    @Override
    public CompletionStage<BackupSecurity> readSecurity(ReadSecurityRequest in) {
        return CompletableFuture.completedFuture(
                SecurityCopies.of(context.metadata().image().security()));
    }

    @Override
    public CompletionStage<RestoreResponse> restoreUser(BackupUser in) {
        return context.security().restore(in).thenApply(done -> RestoreResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<RestoreResponse> restoreGroup(BackupGroup in) {
        // old clients keep offsets under the empty name
        String name = in.getName().isEmpty() ? "" : GroupName.checked(in.getName());
        return alter(ConfigChange.ofGroup(name, false, set(in.getConfigMap())))
                .thenCompose(altered -> groups.restore(in).thenApply(restored -> altered));
    }

    @Override
    public CompletionStage<RestoreResponse> restoreSettings(RestoreSettingsRequest in) {
        MetadataImage image = context.metadata().image();
        String steps = image.nodeConfig().getOrDefault(ALL_NODES, Map.of()).getOrDefault(RestoreSteps.KEY, "");
        String added = String.join(",", in.getAddStepsList());
        if (!added.isEmpty() && steps.length() + added.length() > STEPS_CHARS_MAX)
            throw new RefusedException(
                    ErrorCode.POLICY_VIOLATION,
                    "too many restores are unfinished: finish them, or delete the setting " + RestoreSteps.KEY
                            + " of all nodes");
        List<ConfigOp> ops = new ArrayList<>(set(in.getConfigMap()));
        if (!added.isEmpty()) ops.add(new ConfigOp(RestoreSteps.KEY, ConfigOp.Kind.APPEND, added));
        if (in.getRemoveStepsCount() > 0)
            ops.add(new ConfigOp(RestoreSteps.KEY, ConfigOp.Kind.SUBTRACT, String.join(",", in.getRemoveStepsList())));
        RestoreResponse response = RestoreResponse.newBuilder()
                .setStoresSteps(true)
                .addAllSteps(steps.isEmpty() ? List.of() : List.of(steps.split(",", -1)))
                .putAllTopicDefaults(
                        InheritedRetention.of(Map.of(), context.settings().now()))
                .build();
        return alter(new ConfigChange(null, ALL_NODES, false, ops)).thenApply(altered -> response);
    }

    private StoredTopics stored() {
        return StoredTopics.OfNode.get(system);
    }

    @Override
    public CompletionStage<ListStoredTopicsResponse> listStoredTopics(ListStoredTopicsRequest in) {
        return stored().list(in.getClusterId()).thenApply(topics -> {
            ListStoredTopicsResponse.Builder response = ListStoredTopicsResponse.newBuilder();
            for (StoredTopics.Topic topic : topics)
                if (topic.name().isEmpty()) response.addUnreadableFolders(topic.folder());
                else
                    response.addTopicsBuilder()
                            .putAllInherited(topic.inherited())
                            .setClusterId(topic.clusterId())
                            .setFolder(topic.folder())
                            .setName(topic.name())
                            .setPartitions(topic.partitions())
                            .setReplicationFactor(topic.replicationFactor())
                            .putAllConfig(copied(topic.config()))
                            .setCompleteUntilMs(topic.completeUntilMillis());
            return response.build();
        });
    }

    @Override
    public CompletionStage<StoredCut> cutStoredTopics(CutStoredTopicsRequest in) {
        return stored().survey(in.getFoldersList()).thenApply(StoredMessages::of);
    }

    @Override
    public CompletionStage<RestoredPartition> restoreStoredPartition(RestoreStoredPartitionRequest in) {
        Duration within = in.getRespondWithinMs() == 0
                ? null
                : Duration.ofMillis(Integer.toUnsignedLong(in.getRespondWithinMs()));
        return stored().restore(StoredMessages.order(in), within).thenApply(StoredMessages::of);
    }

    @Override
    public CompletionStage<ListSnapshotsResponse> listSnapshots(ListSnapshotsRequest in) {
        return RecoveryCalls.OfNode.get(system).listSnapshots();
    }

    @Override
    public CompletionStage<ReadSnapshotResponse> readSnapshot(ReadSnapshotRequest in) {
        return RecoveryCalls.OfNode.get(system).readSnapshot(in);
    }

    @Override
    public CompletionStage<RestoreResponse> takeSnapshot(TakeSnapshotRequest in) {
        return RecoveryCalls.OfNode.get(system)
                .takeSnapshot(in.getMirror())
                .thenApply(done -> RestoreResponse.getDefaultInstance());
    }

    @Override
    public Source<PromoteSiteResponse, NotUsed> promoteSite(PromoteSiteRequest in) {
        return Source.completionStage(RecoveryCalls.OfNode.get(system).promoteSite(in));
    }

    @Override
    public CompletionStage<RestoreResponse> restoreLiveQuery(RestoreLiveQueryRequest in) {
        return RecoveryCalls.OfNode.get(system)
                .restoreLiveQuery(in)
                .thenApply(done -> RestoreResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<RestoreResponse> restoreAuditEvents(RestoreAuditEventsRequest in) {
        List<LogRecord> events = AuditTopic.restored(in.getEvents());
        return context.audit()
                .open()
                .thenCompose(topic -> alter(new ConfigChange(
                        topic.name(), null, false, set(AuditTopic.toKeepFor(topic, in.getRetentionMs())))))
                .thenCompose(response -> context.audit().append(events).thenApply(offset -> response));
    }

    private static List<ConfigOp> set(Map<String, String> config) {
        return config.entrySet().stream()
                .map(entry -> new ConfigOp(entry.getKey(), ConfigOp.Kind.SET, entry.getValue()))
                .toList();
    }

    private CompletionStage<RestoreResponse> alter(ConfigChange change) {
        if (change.ops().isEmpty()) return CompletableFuture.completedFuture(RestoreResponse.getDefaultInstance());
        return context.controller()
                .<TopicResults>ask(replyTo -> new AlterConfigs(List.of(change), false, replyTo))
                .thenApply(results -> {
                    Refusal why = results.results().get(0).why();
                    if (why != null) throw new RefusedException(why);
                    return RestoreResponse.getDefaultInstance();
                });
    }
}
