package akkord.protocol.door.kafka.security;

import static akkord.protocol.door.kafka.connection.RequestRow.Where.EVENT_LOOP;
import static akkord.protocol.door.kafka.connection.RequestRow.Where.WORKER;

import akkord.protocol.door.kafka.connection.RequestRow;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.security.admin.SecurityAdmin;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** The rows of the request table for users, ACLs and quotas. Descriptions go through all there are, and so run on a worker. */
public final class SecurityRequests {
    private SecurityRequests() {}

    public static List<RequestRow> rows(MetadataCache metadata, SecurityAdmin admin) {
        return List.of(
                new RequestRow(
                        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, 0, WORKER, new DescribeUsersHandler(metadata)),
                new RequestRow(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, 0, EVENT_LOOP, new AlterUsersHandler(admin)),
                new RequestRow(ApiKeys.DESCRIBE_ACLS, 1, 3, WORKER, new DescribeAclsHandler(admin)),
                new RequestRow(ApiKeys.CREATE_ACLS, 1, 3, EVENT_LOOP, new CreateAclsHandler(admin)),
                new RequestRow(ApiKeys.DELETE_ACLS, 1, 3, EVENT_LOOP, new DeleteAclsHandler(admin)),
                new RequestRow(ApiKeys.DESCRIBE_CLIENT_QUOTAS, 0, 1, WORKER, new DescribeClientQuotasHandler(metadata)),
                new RequestRow(ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1, EVENT_LOOP, new AlterClientQuotasHandler(admin)));
    }
}
