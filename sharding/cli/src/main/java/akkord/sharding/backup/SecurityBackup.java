package akkord.sharding.backup;

import akkord.protocol.grpc.v1.AclRule;
import akkord.protocol.grpc.v1.AddAclsRequest;
import akkord.protocol.grpc.v1.AlterQuotaRequest;
import akkord.protocol.grpc.v1.BackupSecurity;
import akkord.protocol.grpc.v1.BackupSecurityFile;
import akkord.protocol.grpc.v1.BackupUser;
import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.ListAclsRequest;
import akkord.protocol.grpc.v1.ListQuotasRequest;
import akkord.protocol.grpc.v1.ListUsersRequest;
import akkord.protocol.grpc.v1.QuotaDescription;
import akkord.protocol.grpc.v1.QuotaHolder;
import akkord.protocol.grpc.v1.ReadSecurityRequest;
import akkord.protocol.grpc.v1.SecurityMethods;
import akkord.protocol.grpc.v1.UserSummary;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/** Copies users, ACLs and quotas into a backup, and back. */
public final class SecurityBackup {

    private static final int ACLS_AT_A_TIME = 1_000;

    private final AkkordClient node;
    private final BackupSecurity stored;

    /** @param folder a verified backup that has them */
    public SecurityBackup(AkkordClient node, BackupFolder folder) throws IOException {
        this.node = node;
        this.stored = BackupSecurity.parseFrom(Files.readAllBytes(folder.security()));
    }

    /** Empty if the cluster has none. */
    static Optional<BackupSecurityFile> take(NodeClients cluster, BackupFolder folder, BackupListener listener)
            throws IOException, InterruptedException {
        BackupSecurity all;
        try {
            all = Retries.of(() -> cluster.running()
                    .get(0)
                    .call(BackupsMethods.READ_SECURITY, ReadSecurityRequest.getDefaultInstance()));
        } catch (ServerRefusedException refused) {
            if (refused.code() != Status.Code.UNIMPLEMENTED) throw refused;
            listener.remark("the cluster runs an older version, so users, ACLs and quotas are left out");
            return Optional.empty();
        }
        byte[] bytes = all.toByteArray();
        if (bytes.length == 0) return Optional.empty();
        Files.write(folder.security(), bytes, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return Optional.of(BackupSecurityFile.newBuilder()
                .setUsers(all.getUsersCount())
                .setAcls(all.getAclsCount())
                .setQuotas(all.getQuotasCount())
                .setBytes(bytes.length)
                .setCrc32C((int) crc.getValue())
                .build());
    }

    /** Refuses ACLs for a cluster without an authorizer. Changes nothing. */
    public void check() throws InterruptedException {
        if (stored.getAclsCount() > 0)
            node.call(
                    SecurityMethods.LIST_ACLS,
                    ListAclsRequest.newBuilder().setResourceType("cluster").build());
    }

    /** Users and quotas that the cluster has are kept. Call it last, because the ACLs may take the caller's rights away. */
    public void restore() throws IOException, InterruptedException {
        Set<String> users =
                node.call(SecurityMethods.LIST_USERS, ListUsersRequest.getDefaultInstance()).getUsersList().stream()
                        .map(UserSummary::getName)
                        .collect(Collectors.toSet());
        Set<QuotaHolder> limited =
                node.call(SecurityMethods.LIST_QUOTAS, ListQuotasRequest.getDefaultInstance()).getQuotasList().stream()
                        .map(QuotaDescription::getHolder)
                        .collect(Collectors.toSet());
        for (BackupUser user : stored.getUsersList())
            if (!users.contains(user.getName())) Retries.of(() -> node.call(BackupsMethods.RESTORE_USER, user));
        for (QuotaDescription quota : stored.getQuotasList()) {
            AlterQuotaRequest set = AlterQuotaRequest.newBuilder()
                    .setHolder(quota.getHolder())
                    .putAllSet(quota.getLimitsMap())
                    .build();
            if (!limited.contains(quota.getHolder())) Retries.of(() -> node.call(SecurityMethods.ALTER_QUOTA, set));
        }
        // The rules of the cluster come last: they decide who may add more.
        List<AclRule> acls = stored.getAclsList().stream()
                .sorted(Comparator.comparing(rule -> rule.getResourceType().equals("cluster")))
                .toList();
        for (int from = 0; from < acls.size(); from += ACLS_AT_A_TIME) {
            AddAclsRequest add = AddAclsRequest.newBuilder()
                    .addAllRules(acls.subList(from, Math.min(acls.size(), from + ACLS_AT_A_TIME)))
                    .build();
            Retries.of(() -> node.call(SecurityMethods.ADD_ACLS, add));
        }
    }
}
