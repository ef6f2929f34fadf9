package akkord.protocol.security;

import java.util.List;
import java.util.Map;

/** Sets and removes quotas of one entity, all or none of them; its other quotas stay. */
public record QuotaChange(QuotaEntity entity, Map<QuotaKind, Double> set, List<QuotaKind> remove) {}
