package akkord.protocol.security;

import java.util.Map;

/**
 * All quotas of one entity.
 *
 * @param limits none, in a {@link SecurityChange}: the entity is forgotten
 */
public record ClientQuota(QuotaEntity entity, Map<QuotaKind, Double> limits) {
    /** An upper estimate of the serialized size. */
    public long estimatedBytes() {
        return 70 + 3L * entity.toString().length() + 40L * limits.size();
    }
}
