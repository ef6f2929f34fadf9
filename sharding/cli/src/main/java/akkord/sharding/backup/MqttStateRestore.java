package akkord.sharding.backup;

import akkord.protocol.config.TopicName;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.RestoredState;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.services.client.EpochOffset;
import akkord.sharding.client.AkkordClient;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;

/** Restores MQTT's state topic, with its positions translated as the offsets of groups are. */
final class MqttStateRestore {

    private BackupTopic stateTopic = BackupTopic.getDefaultInstance();
    private final List<BackupTopic> topics;
    private final Map<TopicId, String> formerNames = new HashMap<>();
    private final Map<String, TopicId> newIds;

    /** The topics that positions name, whose new leader epochs the positions get. */
    private final Set<String> namedTopics = new HashSet<>();

    private final Map<String, TopicDescription> restored = new HashMap<>();
    private final BiFunction<String, Integer, OffsetTranslation> translations;

    /** @param newIds of the restored topics, by name */
    MqttStateRestore(
            BackupContents contents,
            Map<String, TopicId> newIds,
            BiFunction<String, Integer, OffsetTranslation> translations) {
        topics = contents.getTopicsList();
        for (BackupTopic topic : topics) formerNames.put(TopicId.parse(topic.getId()), topic.getName());
        this.newIds = newIds;
        this.translations = translations;
    }

    static boolean isState(BackupTopic topic) {
        return topic.getName().equals(TopicName.MQTT_STATE);
    }

    /** Registers the offsets to translate. Call it before any other topic is written. */
    void read(RecordReplay replay, BackupTopic topic) throws IOException, InterruptedException {
        stateTopic = topic;
        for (BackupPartition partition : topic.getPartitionsList())
            read(replay, partition).records(this::want, System.currentTimeMillis());
    }

    /** Call it after all other topics are written. */
    void write(RecordReplay replay, AkkordClient node) throws IOException, InterruptedException {
        for (String topic : namedTopics) restored.put(topic, Restore.describe(node, topic));
        for (BackupPartition partition : stateTopic.getPartitionsList()) {
            RestoredState state = read(replay, partition);
            if (partition.getPartition() == Shards.COMMON)
                for (BackupTopic topic : topics)
                    if (namedTopics.contains(topic.getName()))
                        state.addTopic(TopicId.parse(topic.getId()), topic.getPartitionsCount());
            replay.write(
                    TopicName.MQTT_STATE,
                    partition.getPartition(),
                    state.records(this::translate, System.currentTimeMillis()).stream()
                            .map(MqttStateRestore::record)
                            .toList());
        }
    }

    /** Each partition is read twice, so that only one is in the heap at a time. */
    private RestoredState read(RecordReplay replay, BackupPartition partition)
            throws IOException, InterruptedException {
        RestoredState state = new RestoredState(partition.getPartition());
        replay.read(
                stateTopic,
                partition,
                (offset, record, codec) ->
                        state.add(offset, record.getKey(), record.hasValue() ? record.getValue() : null));
        return state;
    }

    private MqttOffset want(MqttOffset former) {
        String topic = formerNames.get(Offsets.partition(former).topic());
        if (topic == null) return former;
        namedTopics.add(topic);
        translations.apply(topic, Offsets.partitionNumber(former)).want(former.getOffset());
        return former;
    }

    /** An offset in a topic that is not restored stays as it is, because the cluster may still have that topic. */
    private MqttOffset translate(MqttOffset former) {
        String topic = formerNames.get(Offsets.partition(former).topic());
        if (topic == null) return former;
        int number = Offsets.partitionNumber(former);
        TopicDescription now = Objects.requireNonNull(restored.get(topic));
        int epoch =
                number < now.getPartitionsCount() ? now.getPartitions(number).getLeaderEpoch() : 0;
        return Offsets.stored(
                new TopicIdPartition(Objects.requireNonNull(newIds.get(topic)), former.getPartition()),
                new EpochOffset(translations.apply(topic, number).of(former.getOffset()), epoch));
    }

    private static NewRecord record(StateChange change) {
        return NewRecord.newBuilder()
                .setKey(ByteString.copyFromUtf8(change.key().text()))
                .setValue(Objects.requireNonNull(change.value()))
                .build();
    }
}
