package akkord.protocol.quota;

import akkord.protocol.security.ClientQuota;
import akkord.protocol.security.QuotaEntity;
import akkord.protocol.security.QuotaEntity.Name;
import akkord.protocol.security.QuotaKind;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The quota that applies to a client, by Kafka's order of precedence.
 *
 * @param sharedBy the entity whose clients share it: a user, a client id, or that pair
 */
record QuotaShare(QuotaEntity sharedBy, double limit) {
    /** The user counts before the client id, a name before the default, and the default before no name. Null: none applies. */
    static @Nullable QuotaShare ofClient(
            Map<QuotaEntity, ClientQuota> quotas, QuotaKind kind, String user, String clientId) {
        Name ownUser = new Name(user);
        Name ownClient = new Name(clientId);
        for (Name byUser : Arrays.asList(ownUser, Name.DEFAULT, null)) {
            for (Name byClient : Arrays.asList(ownClient, Name.DEFAULT, null)) {
                Double limit = limit(quotas, new QuotaEntity(byUser, byClient, null), kind);
                if (limit != null)
                    return new QuotaShare(
                            new QuotaEntity(byUser == null ? null : ownUser, byClient == null ? null : ownClient, null),
                            limit);
            }
        }
        return null;
    }

    static @Nullable QuotaShare ofAddress(Map<QuotaEntity, ClientQuota> quotas, InetAddress address) {
        QuotaEntity own = new QuotaEntity(null, null, new Name(address.getHostAddress()));
        Double limit = limit(quotas, own, QuotaKind.CONNECTION_CREATION_RATE);
        if (limit == null)
            limit = limit(quotas, new QuotaEntity(null, null, Name.DEFAULT), QuotaKind.CONNECTION_CREATION_RATE);
        return limit == null ? null : new QuotaShare(own, limit);
    }

    private static @Nullable Double limit(Map<QuotaEntity, ClientQuota> quotas, QuotaEntity entity, QuotaKind kind) {
        ClientQuota quota = quotas.get(entity);
        return quota == null ? null : quota.limits().get(kind);
    }
}
