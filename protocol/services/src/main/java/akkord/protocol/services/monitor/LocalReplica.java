package akkord.protocol.services.monitor;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A replica of this node beside what the controller has decided for its partition. */
record LocalReplica(PartitionView view, TopicImage topic, PartitionImage decided) {

    static List<LocalReplica> all(MonitorContext context) {
        MetadataImage image = context.metadata().image();
        List<LocalReplica> all = new ArrayList<>();
        for (LocalPartition local : context.partitions().all()) of(local, image).ifPresent(all::add);
        return all;
    }

    static Optional<LocalReplica> led(MonitorContext context, String topic, int partition) {
        return Optional.ofNullable(context.partitions().find(new TopicPartition(topic, partition)))
                .flatMap(local -> of(local, context.metadata().image()))
                .filter(LocalReplica::leads);
    }

    /** Empty for a leftover replica of a deleted topic. */
    private static Optional<LocalReplica> of(LocalPartition local, MetadataImage image) {
        PartitionView view = local.view();
        TopicImage topic = image.topics().get(view.partition().topic());
        int number = view.partition().partition();
        return topic == null
                        || !topic.id().equals(view.topicId())
                        || number >= topic.partitions().size()
                ? Optional.empty()
                : Optional.of(new LocalReplica(view, topic, topic.partitions().get(number)));
    }

    boolean leads() {
        return view.role() == PartitionView.Role.LEADER;
    }

    /**
     * As in Kafka, only the leader reports this, and replicas that a reassignment is adding do not count as missing.
     */
    boolean isUnderReplicated() {
        return leads() && inSync() < decided.replicationFactor();
    }

    int inSync() {
        return decided.inSyncReplicas().size();
    }

    long sizeBytes() {
        LogReader log = view.log();
        return log == null ? 0 : log.sizeBytes();
    }
}
