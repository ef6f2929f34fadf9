package akkord.protocol.door.grpc;

import akkord.protocol.controller.ProducerIds;
import akkord.protocol.door.grpc.access.PeerPorts;
import akkord.protocol.metadata.MetadataCache;

/** What writing needs of its node and of the door. */
record ProduceContext(
        MetadataCache metadata,
        LocalLeaders leaders,
        TopicCreation creation,
        TopicConfigs configs,
        ProducerIds ids,
        PeerPorts peers,
        ProduceSettings settings) {}
