package akkord.sharding.client;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupGroup;
import akkord.protocol.grpc.v1.BackupSecurity;
import akkord.protocol.grpc.v1.BackupUser;
import akkord.protocol.grpc.v1.CutStoredTopicsRequest;
import akkord.protocol.grpc.v1.DescribeContentsRequest;
import akkord.protocol.grpc.v1.HoldRequest;
import akkord.protocol.grpc.v1.HoldResponse;
import akkord.protocol.grpc.v1.ListLogEndsRequest;
import akkord.protocol.grpc.v1.ListLogEndsResponse;
import akkord.protocol.grpc.v1.ListStoredTopicsRequest;
import akkord.protocol.grpc.v1.ListStoredTopicsResponse;
import akkord.protocol.grpc.v1.ListUnfinishedRequest;
import akkord.protocol.grpc.v1.ListUnfinishedResponse;
import akkord.protocol.grpc.v1.ReadBatchesRequest;
import akkord.protocol.grpc.v1.ReadBatchesResponse;
import akkord.protocol.grpc.v1.ReadSecurityRequest;
import akkord.protocol.grpc.v1.RestoreBatchesRequest;
import akkord.protocol.grpc.v1.RestoreResponse;
import akkord.protocol.grpc.v1.RestoreSettingsRequest;
import akkord.protocol.grpc.v1.RestoreStoredPartitionRequest;
import akkord.protocol.grpc.v1.RestoredPartition;
import akkord.protocol.grpc.v1.StoredCut;
import io.grpc.MethodDescriptor;

/** The calls of the service {@code Backups}. */
public final class BackupMethods {

    public static final MethodDescriptor<HoldRequest, HoldResponse> HOLD =
            Methods.unary("Backups/Hold", HoldRequest.getDefaultInstance(), HoldResponse.getDefaultInstance());
    public static final MethodDescriptor<ListUnfinishedRequest, ListUnfinishedResponse> LIST_UNFINISHED = Methods.unary(
            "Backups/ListUnfinished",
            ListUnfinishedRequest.getDefaultInstance(),
            ListUnfinishedResponse.getDefaultInstance());
    public static final MethodDescriptor<DescribeContentsRequest, BackupContents> DESCRIBE_CONTENTS = Methods.unary(
            "Backups/DescribeContents",
            DescribeContentsRequest.getDefaultInstance(),
            BackupContents.getDefaultInstance());
    public static final MethodDescriptor<ListLogEndsRequest, ListLogEndsResponse> LIST_LOG_ENDS = Methods.unary(
            "Backups/ListLogEnds", ListLogEndsRequest.getDefaultInstance(), ListLogEndsResponse.getDefaultInstance());
    public static final MethodDescriptor<ReadBatchesRequest, ReadBatchesResponse> READ_BATCHES = Methods.unary(
            "Backups/ReadBatches", ReadBatchesRequest.getDefaultInstance(), ReadBatchesResponse.getDefaultInstance());
    public static final MethodDescriptor<RestoreBatchesRequest, RestoreResponse> RESTORE_BATCHES = Methods.method(
            MethodDescriptor.MethodType.BIDI_STREAMING,
            "Backups/RestoreBatches",
            RestoreBatchesRequest.getDefaultInstance(),
            RestoreResponse.getDefaultInstance());
    public static final MethodDescriptor<ReadSecurityRequest, BackupSecurity> READ_SECURITY = Methods.unary(
            "Backups/ReadSecurity", ReadSecurityRequest.getDefaultInstance(), BackupSecurity.getDefaultInstance());
    public static final MethodDescriptor<BackupUser, RestoreResponse> RESTORE_USER =
            Methods.unary("Backups/RestoreUser", BackupUser.getDefaultInstance(), RestoreResponse.getDefaultInstance());
    public static final MethodDescriptor<BackupGroup, RestoreResponse> RESTORE_GROUP = Methods.unary(
            "Backups/RestoreGroup", BackupGroup.getDefaultInstance(), RestoreResponse.getDefaultInstance());
    public static final MethodDescriptor<RestoreSettingsRequest, RestoreResponse> RESTORE_SETTINGS = Methods.unary(
            "Backups/RestoreSettings",
            RestoreSettingsRequest.getDefaultInstance(),
            RestoreResponse.getDefaultInstance());

    public static final MethodDescriptor<ListStoredTopicsRequest, ListStoredTopicsResponse> LIST_STORED_TOPICS =
            Methods.unary(
                    "Backups/ListStoredTopics",
                    ListStoredTopicsRequest.getDefaultInstance(),
                    ListStoredTopicsResponse.getDefaultInstance());
    public static final MethodDescriptor<CutStoredTopicsRequest, StoredCut> CUT_STORED_TOPICS = Methods.unary(
            "Backups/CutStoredTopics", CutStoredTopicsRequest.getDefaultInstance(), StoredCut.getDefaultInstance());
    public static final MethodDescriptor<RestoreStoredPartitionRequest, RestoredPartition> RESTORE_STORED_PARTITION =
            Methods.unary(
                    "Backups/RestoreStoredPartition",
                    RestoreStoredPartitionRequest.getDefaultInstance(),
                    RestoredPartition.getDefaultInstance());

    private BackupMethods() {}
}
