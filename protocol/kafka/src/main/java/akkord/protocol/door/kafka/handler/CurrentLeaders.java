package akkord.protocol.door.kafka.handler;

import akkord.protocol.domain.ListenerAddress;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;

/** Tells a client that came to the wrong node where the leader is (KIP-951). */
public final class CurrentLeaders {

    private final NodeState context;

    /** The node that leads, and since which epoch. */
    public record CurrentLeader(NodeImage node, ListenerAddress address, int epoch) {

        public void addTo(ProduceResponseData.NodeEndpointCollection endpoints) {
            if (endpoints.find(node.id()) != null) return;
            endpoints.add(new ProduceResponseData.NodeEndpoint()
                    .setNodeId(node.id())
                    .setHost(address.host())
                    .setPort(address.port())
                    .setRack(node.rack()));
        }

        public void addTo(FetchResponseData.NodeEndpointCollection endpoints) {
            if (endpoints.find(node.id()) != null) return;
            endpoints.add(new FetchResponseData.NodeEndpoint()
                    .setNodeId(node.id())
                    .setHost(address.host())
                    .setPort(address.port())
                    .setRack(node.rack()));
        }

        public void addTo(ShareAcknowledgeResponseData.NodeEndpointCollection endpoints) {
            if (endpoints.find(node.id()) != null) return;
            endpoints.add(new ShareAcknowledgeResponseData.NodeEndpoint()
                    .setNodeId(node.id())
                    .setHost(address.host())
                    .setPort(address.port())
                    .setRack(node.rack()));
        }

        public void addTo(ShareFetchResponseData.NodeEndpointCollection endpoints) {
            if (endpoints.find(node.id()) != null) return;
            endpoints.add(new ShareFetchResponseData.NodeEndpoint()
                    .setNodeId(node.id())
                    .setHost(address.host())
                    .setPort(address.port())
                    .setRack(node.rack()));
        }
    }

    public CurrentLeaders(NodeState context) {
        this.context = context;
    }

    /** By name, or by id where the name is empty. Empty too where the leader has no such listener. */
    public Optional<CurrentLeader> find(String listener, String name, TopicId id, int partition) {
        MetadataImage image = context.metadata().image();
        Optional<TopicImage> topic = name.isEmpty() ? image.topic(id) : image.topic(name);
        return topic.filter(found ->
                        partition >= 0 && partition < found.partitions().size())
                .map(found -> found.partitions().get(partition))
                .flatMap(found -> leader(image, found, listener));
    }

    private static Optional<CurrentLeader> leader(MetadataImage image, PartitionImage partition, String listener) {
        return Optional.ofNullable(image.nodes().get(partition.leader())).flatMap(node -> node.listener(listener)
                .map(at -> new CurrentLeader(node, at, partition.leaderEpoch())));
    }
}
