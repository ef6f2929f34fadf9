package akkord.protocol.services.produce;

import akkord.protocol.controller.ProducerIds;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.services.access.PeerPorts;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.payload.PayloadContext;
import akkord.protocol.services.topic.TopicCreation;
import java.util.function.Supplier;

/** The dependencies of the produce calls. */
public record ProduceContext(
        MetadataCache metadata,
        LocalLeaders leaders,
        TopicCreation creation,
        TopicConfigs configs,
        ProducerIds ids,
        PeerPorts peers,
        Supplier<PayloadContext> payloads,
        ProduceSettings settings) {}
