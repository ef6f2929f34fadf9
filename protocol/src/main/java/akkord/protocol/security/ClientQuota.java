package akkord.protocol.security;

import java.util.Map;

/**
 * All quotas of one entity.
 *
 * @param limits none, in a {@link SecurityChange}: the entity is forgotten
 */
public record ClientQuota(QuotaEntity entity, Map<QuotaKind, Double> limits) {
    /** Sent or stored; rather too many. */
    public long estimatedBytes() {
        return 70 + 3L * entity.toString().length() + 40L * limits.size();
    }
}
