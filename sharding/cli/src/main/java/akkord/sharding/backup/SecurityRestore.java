package akkord.sharding.backup;

import akkord.protocol.grpc.v1.AclRule;
import akkord.protocol.grpc.v1.AddAclsRequest;
import akkord.protocol.grpc.v1.AlterQuotaRequest;
import akkord.protocol.grpc.v1.BackupSecurity;
import akkord.protocol.grpc.v1.BackupUser;
import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.ListAclsRequest;
import akkord.protocol.grpc.v1.ListQuotasRequest;
import akkord.protocol.grpc.v1.ListUsersRequest;
import akkord.protocol.grpc.v1.QuotaDescription;
import akkord.protocol.grpc.v1.QuotaHolder;
import akkord.protocol.grpc.v1.SecurityMethods;
import akkord.protocol.grpc.v1.UserSummary;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.client.AkkordClient;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Restores users, ACLs and quotas. */
final class SecurityRestore implements StateKind.Import {

    private static final int ACLS_AT_A_TIME = 1_000;

    private final RestoreJob job;
    private final AkkordClient node;

    SecurityRestore(RestoreJob job) {
        this.job = job;
        this.node = job.node;
    }

    /** Refuses ACLs for a cluster without an authorizer. */
    @Override
    public void check() throws InterruptedException {
        if (job.options.security() && job.contents.getSecurity().getAcls() > 0)
            node.call(
                    SecurityMethods.LIST_ACLS,
                    ListAclsRequest.newBuilder().setResourceType("cluster").build());
    }

    /** Users and quotas that the cluster has are kept. */
    @Override
    public void restore() throws IOException, InterruptedException {
        if (!job.options.security() || !job.contents.hasSecurity()) return;
        BackupSecurity stored;
        try (InputStream in =
                job.files.open(BackupFiles.SECURITY, job.contents.getSecurity().getCrc32C())) {
            stored = BackupSecurity.parseFrom(in);
        }
        Set<String> users =
                node.call(SecurityMethods.LIST_USERS, ListUsersRequest.getDefaultInstance()).getUsersList().stream()
                        .map(UserSummary::getName)
                        .collect(Collectors.toSet());
        Set<QuotaHolder> limited =
                node.call(SecurityMethods.LIST_QUOTAS, ListQuotasRequest.getDefaultInstance()).getQuotasList().stream()
                        .map(QuotaDescription::getHolder)
                        .collect(Collectors.toSet());
        List<String> kept = stored.getUsersList().stream()
                .map(BackupUser::getName)
                .filter(users::contains)
                .toList();
        if (!kept.isEmpty())
            job.listener.remark("these users exist here, and keep their passwords: " + Restore.named(kept));
        for (BackupUser user : stored.getUsersList())
            if (!users.contains(user.getName())) Retries.of(() -> node.call(BackupsMethods.RESTORE_USER, user));
        for (QuotaDescription quota : stored.getQuotasList()) {
            AlterQuotaRequest set = AlterQuotaRequest.newBuilder()
                    .setHolder(quota.getHolder())
                    .putAllSet(quota.getLimitsMap())
                    .setRestoring(true)
                    .build();
            if (!limited.contains(quota.getHolder())) Retries.of(() -> node.call(SecurityMethods.ALTER_QUOTA, set));
        }
        // The rules of the cluster come last: they decide who may add more.
        List<AclRule> acls = stored.getAclsList().stream()
                .sorted(Comparator.comparing(rule -> rule.getResourceType().equals("cluster")))
                .toList();
        for (int from = 0; from < acls.size(); from += ACLS_AT_A_TIME) {
            AddAclsRequest add = AddAclsRequest.newBuilder()
                    .setRestoring(true)
                    .addAllRules(acls.subList(from, Math.min(acls.size(), from + ACLS_AT_A_TIME)))
                    .build();
            Retries.of(() -> node.call(SecurityMethods.ADD_ACLS, add));
        }
    }
}
