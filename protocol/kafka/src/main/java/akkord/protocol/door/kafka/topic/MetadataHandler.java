package akkord.protocol.door.kafka.topic;

import akkord.protocol.domain.ListenerAddress;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Failures;
import akkord.protocol.door.kafka.handler.Operations;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.security.Resource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Handles Metadata: returns the nodes and partition leaders, and creates missing topics if configured to. */
final class MetadataHandler implements RequestHandler<MetadataRequestData> {

    private static final int EMPTY_MEANS_ALL_UNTIL = 0;
    private static final int LISTENER_NOT_FOUND_FROM = 6;
    private static final int BY_ID_FROM = 12;

    private final TopicContext context;
    private final TopicDescriptions descriptions;
    private final AutoCreation autoCreation;

    MetadataHandler(TopicContext context, TopicDescriptions descriptions, AutoCreation autoCreation) {
        this.context = context;
        this.descriptions = descriptions;
        this.autoCreation = autoCreation;
    }

    @Override
    public void handle(Call call, MetadataRequestData request) {
        boolean all = request.topics() == null
                || (call.version() <= EMPTY_MEANS_ALL_UNTIL && request.topics().isEmpty());
        if (all) {
            answer(call, request, allTopics(call, request));
            return;
        }
        if (call.version() < BY_ID_FROM && request.topics().stream().anyMatch(MetadataHandler::isById)) {
            call.fail(Errors.INVALID_REQUEST.exception("topics can be asked for by id from version 12 on"));
            return;
        }
        List<String> missing = missing(request);
        if (missing.isEmpty() || !autoCreation.isAllowed(request.allowAutoTopicCreation())) {
            answer(call, request, asked(call, request, Map.of()));
            return;
        }
        autoCreation.create(missing, call.rights(), call.eventLoop()).whenComplete((failures, fault) -> {
            if (fault != null) call.fail(Failures.exception(fault));
            else answer(call, request, asked(call, request, failures));
        });
    }

    private List<String> missing(MetadataRequestData request) {
        MetadataImage image = context.metadata().image();
        List<String> missing = new ArrayList<>();
        for (MetadataRequestTopic topic : request.topics())
            if (!isById(topic) && image.topic(topic.name()).isEmpty()) missing.add(topic.name());
        return missing;
    }

    private List<MetadataResponseTopic> allTopics(Call call, MetadataRequestData request) {
        MetadataImage image = context.metadata().image();
        List<MetadataResponseTopic> topics = new ArrayList<>(image.topics().size());
        for (TopicImage topic : image.topics().values())
            if (call.rights().sees(Resource.topic(topic.name())))
                topics.add(narrowed(call, descriptions.of(image, topic, request.includeTopicAuthorizedOperations())));
        return topics;
    }

    /** Describes each topic once, even if the request repeats it. */
    private List<MetadataResponseTopic> asked(Call call, MetadataRequestData request, Map<String, Errors> failures) {
        MetadataImage image = context.metadata().image();
        List<MetadataResponseTopic> topics = new ArrayList<>();
        // Sorted, because different pairs of a name and an id can have equal hash codes.
        Set<MetadataRequestTopic> seen = new TreeSet<>(Comparator.comparing(MetadataRequestTopic::topicId)
                .thenComparing(MetadataRequestTopic::name, Comparator.nullsFirst(Comparator.naturalOrder())));
        for (MetadataRequestTopic topic : request.topics()) {
            if (!seen.add(topic)) continue;
            String name = topic.name();
            MetadataResponseTopic described = name == null || isById(topic)
                    ? descriptions.byId(image, topic.topicId(), request.includeTopicAuthorizedOperations())
                    : descriptions.byName(image, name, failures.get(name), request.includeTopicAuthorizedOperations());
            if (described.name() == null) topics.add(described);
            else topics.add(call.mayUse(described.name()) ? narrowed(call, described) : denied(topic));
        }
        return topics;
    }

    private static MetadataResponseTopic narrowed(Call call, MetadataResponseTopic topic) {
        return topic.setTopicAuthorizedOperations(
                Operations.narrowed(topic.topicAuthorizedOperations(), call.rights(), Resource.topic(topic.name())));
    }

    /** Echoes only the request, so it reveals neither the name for an id nor whether a named topic exists. */
    private static MetadataResponseTopic denied(MetadataRequestTopic asked) {
        return new MetadataResponseTopic()
                .setName(isById(asked) ? null : asked.name())
                .setTopicId(asked.topicId())
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    private static boolean isById(MetadataRequestTopic topic) {
        return topic.name() == null || !topic.topicId().equals(Uuid.ZERO_UUID);
    }

    private void answer(Call call, MetadataRequestData request, List<MetadataResponseTopic> topics) {
        MetadataImage image = context.metadata().image();
        MetadataResponseData response = new MetadataResponseData()
                .setClusterId(image.clusterId())
                .setControllerId(image.controllerNode())
                .setClusterAuthorizedOperations(
                        Operations.onCluster(request.includeClusterAuthorizedOperations(), call.rights()));
        boolean isCutOff = isCutOff(image, topics);
        if (isCutOff) withoutLeader(context.nodeId(), Errors.LEADER_NOT_AVAILABLE, topics);
        Errors noListener =
                call.version() >= LISTENER_NOT_FOUND_FROM ? Errors.LISTENER_NOT_FOUND : Errors.LEADER_NOT_AVAILABLE;
        // Omit nodes that do not serve: a client would hang on a frozen one. This node evidently responds.
        for (NodeImage node : new TreeMap<>(image.nodes()).values())
            if (node.id() == context.nodeId() ? !isCutOff : node.status().serves())
                node.listener(call.listener())
                        .ifPresentOrElse(
                                at -> response.brokers().add(broker(node, at)),
                                () -> withoutLeader(node.id(), noListener, topics));
        NamelessTopics.addAll(response.topics(), topics, MetadataResponseTopic::name, MetadataResponseTopic::setName);
        call.answer(response);
    }

    /**
     * Whether this node has probably been replaced as a leader in {@code topics}, and cannot learn by whom. It then omits itself
     * from the response, because clients keep asking a listed node to which they are connected.
     */
    private boolean isCutOff(MetadataImage image, List<MetadataResponseTopic> topics) {
        int self = context.nodeId();
        if (image.nodes().values().stream()
                .noneMatch(node -> node.id() != self && node.status().serves())) return false;
        for (MetadataResponseTopic topic : topics)
            for (MetadataResponsePartition partition : topic.partitions()) {
                if (partition.leaderId() != self || partition.replicaNodes().size() == 1) continue;
                LocalPartition local =
                        context.partitions().find(new TopicPartition(topic.name(), partition.partitionIndex()));
                // All replicated partitions share the node's lease, so the first one decides.
                if (local != null) return local.lease().hasExpired(local.view());
            }
        return false;
    }

    /** Reports no leader for the partitions of a node that the response does not list. */
    private static void withoutLeader(int node, Errors why, List<MetadataResponseTopic> topics) {
        topics.stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.leaderId() == node)
                .forEach(partition ->
                        partition.setLeaderId(PartitionImage.NO_LEADER).setErrorCode(why.code()));
    }

    private static MetadataResponseBroker broker(NodeImage node, ListenerAddress at) {
        return new MetadataResponseBroker()
                .setNodeId(node.id())
                .setHost(at.host())
                .setPort(at.port())
                .setRack(node.rack());
    }
}
