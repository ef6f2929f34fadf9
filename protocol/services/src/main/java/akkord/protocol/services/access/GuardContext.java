package akkord.protocol.services.access;

import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.Authorizer;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The ACLs, quotas and metadata that calls are checked against.
 *
 * <p>
 *
 * @param recheckInterval how often an idle stream rechecks its rights and its pause
 * @param quotaWaitMax a unary call that would have to wait longer for its quota is refused
 */
public record GuardContext(
        Authorizer authorizer,
        QuotaLedger quotas,
        MetadataCache metadata,

        Executor executor,
        Duration recheckInterval,
        Duration quotaWaitMax) {}
