package akkord.protocol.door.kafka.handler;

import akkord.protocol.domain.ListenerAddress;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionView;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.jspecify.annotations.Nullable;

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
                .flatMap(found -> leader(image, found, partition, listener));
    }

    /**
     * A leader that completes a move learns of its successor from the controller's response, before the image has it.
     * The image's epoch would then be no news to the client, which retries at once only for a newer one.
     */
    private Optional<CurrentLeader> leader(MetadataImage image, TopicImage topic, int partition, String listener) {
        PartitionImage decided = topic.partitions().get(partition);
        LocalPartition local = context.partitions().find(new TopicPartition(topic.name(), partition));
        PartitionView view = local == null ? null : local.view();
        return view != null && view.topicId().equals(topic.id()) && view.leaderEpoch() > decided.leaderEpoch()
                ? at(image.nodes().get(view.leader()), view.leaderEpoch(), listener)
                : at(image.nodes().get(decided.leader()), decided.leaderEpoch(), listener);
    }

    private static Optional<CurrentLeader> at(@Nullable NodeImage node, int epoch, String listener) {
        if (node == null) return Optional.empty();
        return node.listener(listener).map(address -> new CurrentLeader(node, address, epoch));
    }
}
