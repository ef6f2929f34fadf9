package akkord.protocol.door.kafka.security;

import static org.apache.kafka.common.quota.ClientQuotaEntity.CLIENT_ID;
import static org.apache.kafka.common.quota.ClientQuotaEntity.IP;
import static org.apache.kafka.common.quota.ClientQuotaEntity.USER;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.security.QuotaEntity;
import akkord.protocol.security.QuotaEntity.Name;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A quota's entity as the wire has it: names by their types. */
final class EntityParts {
    private EntityParts() {}

    static Map<String, Name> of(QuotaEntity entity) {
        Map<String, Name> parts = new LinkedHashMap<>();
        if (entity.user() != null) parts.put(USER, entity.user());
        if (entity.clientId() != null) parts.put(CLIENT_ID, entity.clientId());
        if (entity.ip() != null) parts.put(IP, entity.ip());
        return parts;
    }

    static QuotaEntity entity(Map<String, Name> parts) {
        return new QuotaEntity(parts.get(USER), parts.get(CLIENT_ID), parts.get(IP));
    }

    /** @throws RefusedException unless an entity can have these types together */
    static void check(List<String> types, ErrorCode ifUnknown) {
        if (!List.of(USER, CLIENT_ID, IP).containsAll(types))
            throw new RefusedException(ifUnknown, "the types of entities are user, client-id and ip");
        if (Set.copyOf(types).size() < types.size())
            throw new RefusedException(ErrorCode.INVALID_REQUEST, "a type of entity is named twice");
        if (types.contains(IP) && types.size() > 1)
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST, "an ip cannot be named together with a user or client-id");
    }
}
