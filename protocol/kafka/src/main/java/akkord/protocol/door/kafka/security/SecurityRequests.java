package akkord.protocol.door.kafka.security;

import static akkord.protocol.door.kafka.connection.RequestRow.Where.EVENT_LOOP;
import static akkord.protocol.door.kafka.connection.RequestRow.Where.WORKER;

import akkord.protocol.door.kafka.connection.RequestRow;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.security.admin.SecurityAdmin;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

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
                new RequestRow(ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1, EVENT_LOOP, new AlterClientQuotasHandler(admin)),
                withoutDelegationTokens(ApiKeys.CREATE_DELEGATION_TOKEN, 3),
                withoutDelegationTokens(ApiKeys.RENEW_DELEGATION_TOKEN, 2),
                withoutDelegationTokens(ApiKeys.EXPIRE_DELEGATION_TOKEN, 2),
                withoutDelegationTokens(ApiKeys.DESCRIBE_DELEGATION_TOKEN, 3));
    }

    /** Answers as a Kafka broker without {@code delegation.token.secret.key}, which tools know how to handle. */
    private static RequestRow withoutDelegationTokens(ApiKeys key, int newestVersion) {
        return new RequestRow(
                key,
                1,
                newestVersion,
                EVENT_LOOP,
                (call, request) -> call.fail(Errors.DELEGATION_TOKEN_AUTH_DISABLED.exception()));
    }
}
