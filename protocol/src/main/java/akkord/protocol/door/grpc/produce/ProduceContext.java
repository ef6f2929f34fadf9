package akkord.protocol.door.grpc.produce;

import akkord.protocol.controller.ProducerIds;
import akkord.protocol.door.grpc.access.PeerPorts;
import akkord.protocol.door.grpc.service.LocalLeaders;
import akkord.protocol.door.grpc.service.TopicConfigs;
import akkord.protocol.door.grpc.topic.TopicCreation;
import akkord.protocol.metadata.MetadataCache;

/** What writing needs of its node and of the door. */
public record ProduceContext(
        MetadataCache metadata,
        LocalLeaders leaders,
        TopicCreation creation,
        TopicConfigs configs,
        ProducerIds ids,
        PeerPorts peers,
        ProduceSettings settings) {}
