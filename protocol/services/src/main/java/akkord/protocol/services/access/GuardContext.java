package akkord.protocol.services.access;

import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.Authorizer;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * What calls are checked against.
 *
 * @param recheckInterval how often a stream in which nothing moves looks at its rights and its pause
 * @param quotaWaitMax a single call that would have to wait longer for its quota is refused
 */
public record GuardContext(
        Authorizer authorizer,
        QuotaLedger quotas,
        MetadataCache metadata,

        Executor executor,
        Duration recheckInterval,
        Duration quotaWaitMax) {}
