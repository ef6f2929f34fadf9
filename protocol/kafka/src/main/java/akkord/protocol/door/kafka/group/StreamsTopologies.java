package akkord.protocol.door.kafka.group;

import akkord.protocol.group.streams.InternalTopic;
import akkord.protocol.group.streams.Subtopology;
import akkord.protocol.group.streams.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.jspecify.annotations.Nullable;

/** Converts Kafka Streams topologies from heartbeat requests and to describe responses. */
final class StreamsTopologies {

    private StreamsTopologies() {}

    /** Why the topology is invalid or unsupported, or null. */
    static @Nullable String problem(StreamsGroupHeartbeatRequestData.Topology topology) {
        for (StreamsGroupHeartbeatRequestData.Subtopology each : topology.subtopologies()) {
            if (!each.sourceTopicRegex().isEmpty())
                return "subtopology " + each.subtopologyId() + " reads topics by an expression: name them, or set"
                        + " group.protocol=classic";
            for (CopartitionGroup group : each.copartitionGroups())
                if (!areWithin(group.sourceTopics(), each.sourceTopics().size())
                        || !areWithin(
                                group.repartitionSourceTopics(),
                                each.repartitionSourceTopics().size()))
                    return "subtopology " + each.subtopologyId() + " joins topics that it does not read";
        }
        return null;
    }

    private static boolean areWithin(List<Short> places, int size) {
        return places.stream().allMatch(place -> place >= 0 && place < size);
    }

    static Topology ours(StreamsGroupHeartbeatRequestData.Topology topology) {
        return new Topology(
                topology.epoch(),
                topology.subtopologies().stream().map(StreamsTopologies::ours).toList());
    }

    private static Subtopology ours(StreamsGroupHeartbeatRequestData.Subtopology sent) {
        return new Subtopology(
                sent.subtopologyId(),
                sent.sourceTopics(),
                sent.repartitionSourceTopics().stream()
                        .map(StreamsTopologies::ours)
                        .toList(),
                sent.repartitionSinkTopics(),
                sent.stateChangelogTopics().stream()
                        .map(StreamsTopologies::ours)
                        .toList(),
                sent.copartitionGroups().stream()
                        .map(group -> together(sent, group))
                        .toList());
    }

    private static List<String> together(
            StreamsGroupHeartbeatRequestData.Subtopology subtopology, CopartitionGroup group) {
        List<String> topics = new ArrayList<>();
        group.sourceTopics()
                .forEach(place -> topics.add(subtopology.sourceTopics().get(place)));
        group.repartitionSourceTopics()
                .forEach(place -> topics.add(
                        subtopology.repartitionSourceTopics().get(place).name()));
        return topics;
    }

    private static InternalTopic ours(StreamsGroupHeartbeatRequestData.TopicInfo topic) {
        Map<String, String> config = new HashMap<>();
        topic.topicConfigs().forEach(entry -> config.put(entry.key(), entry.value()));
        return new InternalTopic(topic.name(), topic.partitions(), topic.replicationFactor(), config);
    }

    static StreamsGroupDescribeResponseData.@Nullable Topology described(@Nullable Topology topology) {
        if (topology == null) return null;
        return new StreamsGroupDescribeResponseData.Topology()
                .setEpoch(topology.epoch())
                .setSubtopologies(topology.subtopologies().stream()
                        .map(each -> new StreamsGroupDescribeResponseData.Subtopology()
                                .setSubtopologyId(each.id())
                                .setSourceTopics(each.sources())
                                .setRepartitionSinkTopics(each.repartitionSinks())
                                .setRepartitionSourceTopics(each.repartitionSources().stream()
                                        .map(StreamsTopologies::described)
                                        .toList())
                                .setStateChangelogTopics(each.changelogs().stream()
                                        .map(StreamsTopologies::described)
                                        .toList()))
                        .toList());
    }

    private static StreamsGroupDescribeResponseData.TopicInfo described(InternalTopic topic) {
        return new StreamsGroupDescribeResponseData.TopicInfo()
                .setName(topic.name())
                .setPartitions(topic.partitions())
                .setReplicationFactor((short) topic.replicationFactor())
                .setTopicConfigs(topic.config().entrySet().stream()
                        .map(entry -> new StreamsGroupDescribeResponseData.KeyValue()
                                .setKey(entry.getKey())
                                .setValue(entry.getValue()))
                        .toList());
    }
}
