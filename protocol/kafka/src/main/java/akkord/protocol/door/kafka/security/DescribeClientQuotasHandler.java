package akkord.protocol.door.kafka.security;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.security.ClientQuota;
import akkord.protocol.security.Hosts;
import akkord.protocol.security.QuotaEntity.Name;
import java.net.InetAddress;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** DescribeClientQuotas (KIP-546), from this node's image. */
final class DescribeClientQuotasHandler implements RequestHandler<DescribeClientQuotasRequestData> {
    private static final byte EXACT = 0;
    private static final byte DEFAULT = 1;
    private static final byte ANY = 2;

    private final MetadataCache metadata;

    DescribeClientQuotasHandler(MetadataCache metadata) {
        this.metadata = metadata;
    }

    @Override
    public void handle(Call call, DescribeClientQuotasRequestData request) {
        DescribeClientQuotasResponseData response = new DescribeClientQuotasResponseData();
        try {
            Predicate<Map<String, Name>> filter = filter(request);
            for (ClientQuota quota : metadata.image().security().quotas().values())
                if (filter.test(EntityParts.of(quota.entity())))
                    response.entries().add(entry(quota));
        } catch (RefusedException refused) {
            response.setErrorCode(refused.refusal().code().number()).setErrorMessage(refused.getMessage());
        }
        call.answer(response);
    }

    private static Predicate<Map<String, Name>> filter(DescribeClientQuotasRequestData request) {
        EntityParts.check(
                request.components().stream().map(ComponentData::entityType).toList(), ErrorCode.UNSUPPORTED_VERSION);
        Predicate<Map<String, Name>> filter = parts ->
                !request.strict() || parts.size() == request.components().size();
        for (ComponentData component : request.components()) {
            Name wanted = wanted(component);
            String type = component.entityType();
            filter = filter.and(parts -> wanted == null ? parts.containsKey(type) : wanted.equals(parts.get(type)));
        }
        return filter;
    }

    /** Null: any. */
    private static @Nullable Name wanted(ComponentData component) {
        String name = component.match();
        if (component.matchType() == ANY && name == null) return null;
        if (component.matchType() == DEFAULT && name == null) return Name.DEFAULT;
        if (component.matchType() != EXACT || name == null)
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST,
                    "a filter asks for a name (0), or without one for the default (1) or any (2)");
        InetAddress address = component.entityType().equals(ClientQuotaEntity.IP) ? Hosts.address(name) : null;
        return new Name(address == null ? name : address.getHostAddress());
    }

    private static EntryData entry(ClientQuota quota) {
        EntryData entry = new EntryData();
        EntityParts.of(quota.entity()).forEach((type, name) -> entry.entity()
                .add(new EntityData().setEntityType(type).setEntityName(name.text())));
        quota.limits().forEach((kind, limit) -> entry.values()
                .add(new ValueData().setKey(kind.key()).setValue(limit)));
        return entry;
    }
}
