package akkord.protocol.door.mqtt.state;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.MqttSharePosition;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.PartitionLanes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts offsets to and from their stored form. */
public final class Offsets {

    private Offsets() {}

    public static MqttOffset stored(TopicIdPartition partition, EpochOffset at) {
        MqttOffset.Builder stored = MqttOffset.newBuilder()
                .setTopicIdHigh(partition.topic().high())
                .setTopicIdLow(partition.topic().low())
                .setPartition(partition.partition())
                .setOffset(at.offset());
        if (at.hasEpoch()) stored.setLeaderEpoch(at.epoch());
        return stored.build();
    }

    public static EpochOffset offset(MqttOffset stored) {
        return new EpochOffset(
                stored.getOffset(), stored.hasLeaderEpoch() ? stored.getLeaderEpoch() : EpochOffset.NO_EPOCH);
    }

    public static MqttSharePosition storedPosition(Map<TopicIdPartition, EpochOffset> position) {
        return MqttSharePosition.newBuilder().addAllPosition(stored(position)).build();
    }

    public static List<MqttOffset> stored(Map<TopicIdPartition, EpochOffset> offsets) {
        List<MqttOffset> stored = new ArrayList<>();
        offsets.forEach((partition, offset) -> stored.add(stored(partition, offset)));
        return stored;
    }

    public static TopicIdPartition partition(MqttOffset stored) {
        return new TopicIdPartition(
                new TopicId(stored.getTopicIdHigh(), stored.getTopicIdLow()), stored.getPartition());
    }

    /** The number of the partition in its topic, also for a lane of transactional records. */
    public static int partitionNumber(MqttOffset stored) {
        return PartitionLanes.partition(partition(stored)).partition();
    }

    /** The lowest offset of each partition. */
    public static Map<TopicIdPartition, EpochOffset> of(List<MqttOffset> stored) {
        Map<TopicIdPartition, EpochOffset> offsets = new HashMap<>();
        for (MqttOffset each : stored) offsets.merge(partition(each), offset(each), EpochOffset::min);
        return offsets;
    }
}
