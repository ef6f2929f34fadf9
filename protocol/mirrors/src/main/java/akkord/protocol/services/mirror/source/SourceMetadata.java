package akkord.protocol.services.mirror.source;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/** The brokers and topics of the source, from one response. */
public final class SourceMetadata {

    private final String clusterId;
    private final Map<Integer, Node> brokers;
    private final Map<String, SourceTopic> topics = new TreeMap<>();
    private final Set<String> denied = new HashSet<>();
    private final Set<String> unknown = new HashSet<>();

    SourceMetadata(MetadataResponse response) {
        clusterId = Objects.requireNonNullElse(response.clusterId(), "");
        brokers = response.brokersById();
        for (MetadataResponseTopic topic : response.data().topics()) {
            if (topic.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()) denied.add(topic.name());
            else if (topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) unknown.add(topic.name());
            else if (topic.errorCode() == Errors.NONE.code()
                    && !topic.partitions().isEmpty())
                topics.put(topic.name(), topic(topic, response.hasReliableLeaderEpochs()));
        }
    }

    private SourceTopic topic(MetadataResponseTopic topic, boolean hasEpochs) {
        List<SourceTopic.Leader> leaders =
                new ArrayList<>(Collections.nCopies(topic.partitions().size(), new SourceTopic.Leader(-1, -1)));
        int replicas = Integer.MAX_VALUE;
        for (MetadataResponsePartition partition : topic.partitions()) {
            replicas = Math.min(replicas, partition.replicaNodes().size());
            int number = partition.partitionIndex();
            if (number >= 0 && number < leaders.size() && brokers.containsKey(partition.leaderId()))
                leaders.set(
                        number, new SourceTopic.Leader(partition.leaderId(), hasEpochs ? partition.leaderEpoch() : -1));
        }
        Uuid id = topic.topicId();
        return new SourceTopic(
                topic.name(),
                new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits()),
                topic.isInternal(),
                Math.max(1, replicas),
                leaders);
    }

    public String clusterId() {
        return clusterId;
    }

    /** By name. */
    public Map<String, SourceTopic> topics() {
        return topics;
    }

    /** The topics that were asked for by name and do not exist. Those that the user may not describe are not among them. */
    public Set<String> unknownTopics() {
        return unknown;
    }

    /** Null if the partition has no leader; {@link #whyNoLeader} says why. */
    public SourceTopic.@Nullable Leader leader(TopicPartition partition) {
        SourceTopic topic = topics.get(partition.topic());
        if (topic == null || partition.partition() >= topic.partitions().size()) return null;
        SourceTopic.Leader leader = topic.partitions().get(partition.partition());
        return leader.broker() < 0 ? null : leader;
    }

    public String whyNoLeader(TopicPartition partition) {
        if (denied.contains(partition.topic()))
            return "the source does not allow the mirror's user to describe the topic";
        SourceTopic topic = topics.get(partition.topic());
        if (topic == null) return "the source has no such topic";
        return partition.partition() >= topic.partitions().size()
                ? "the source has no such partition"
                : "the partition has no leader at the source";
    }

    Collection<Node> brokers() {
        return brokers.values();
    }

    Node broker(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    Uuid uuid(String topic) {
        TopicId id = Objects.requireNonNull(topics.get(topic)).id();
        return new Uuid(id.high(), id.low());
    }

    int epoch(TopicPartition partition) {
        SourceTopic.Leader leader = leader(partition);
        return leader == null ? -1 : leader.epoch();
    }
}
