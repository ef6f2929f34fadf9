package akkord.protocol.door.kafka.rights;

import static akkord.protocol.door.kafka.rights.Inspection.each;
import static akkord.protocol.door.kafka.rights.Inspection.only;
import static akkord.protocol.door.kafka.rights.Inspection.take;
import static akkord.protocol.door.kafka.rights.Inspection.with;

import akkord.protocol.door.kafka.rights.Inspection.Denied;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;

/** Guards for requests about the committed offsets of groups. */
final class OffsetGuards {

    private static final int SEVERAL_GROUPS_FROM = 8;
    private static final long NO_OFFSET = -1;

    private OffsetGuards() {}

    static void commit(Inspection inspection, Operation needed, OffsetCommitRequestData request) {
        var denied = take(request.topics(), topic -> inspection.topicRefusal(needed, topic.name(), topic.topicId()));
        inspection.amend(
                OffsetCommitResponseData.class,
                response -> response.setTopics(with(response.topics(), denied, OffsetGuards::notCommitted)));
    }

    private static OffsetCommitResponseTopic notCommitted(Denied<OffsetCommitRequestTopic> topic) {
        return new OffsetCommitResponseTopic()
                .setName(topic.part().name())
                .setTopicId(topic.part().topicId())
                .setPartitions(each(topic.part().partitions(), partition -> new OffsetCommitResponsePartition()
                        .setPartitionIndex(partition.partitionIndex())
                        .setErrorCode(topic.code())));
    }

    static void commitInTransaction(Inspection inspection, Operation needed, TxnOffsetCommitRequestData request) {
        var denied = take(request.topics(), topic -> inspection.topicRefusal(needed, topic.name(), topic.topicId()));
        inspection.amend(
                TxnOffsetCommitResponseData.class,
                response -> response.setTopics(with(response.topics(), denied, OffsetGuards::notAdded)));
    }

    private static TxnOffsetCommitResponseTopic notAdded(Denied<TxnOffsetCommitRequestTopic> topic) {
        return new TxnOffsetCommitResponseTopic()
                .setName(topic.part().name())
                .setTopicId(topic.part().topicId())
                .setPartitions(each(topic.part().partitions(), partition -> new TxnOffsetCommitResponsePartition()
                        .setPartitionIndex(partition.partitionIndex())
                        .setErrorCode(topic.code())));
    }

    static void delete(Inspection inspection, Operation needed, OffsetDeleteRequestData request) {
        var denied = inspection.takeTopics(needed, request.topics(), OffsetDeleteRequestTopic::name);
        inspection.amend(
                OffsetDeleteResponseData.class,
                response -> denied.forEach(topic -> response.topics().add(notDeleted(topic))));
    }

    private static OffsetDeleteResponseTopic notDeleted(Denied<OffsetDeleteRequestTopic> topic) {
        OffsetDeleteResponseTopic result =
                new OffsetDeleteResponseTopic().setName(topic.part().name());
        for (var partition : topic.part().partitions())
            result.partitions()
                    .add(new OffsetDeleteResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setErrorCode(topic.code()));
        return result;
    }

    static void fetch(Inspection inspection, Operation needed, OffsetFetchRequestData request) {
        if (inspection.version() >= SEVERAL_GROUPS_FROM) fetchOfSeveral(inspection, needed, request);
        else fetchOfOne(inspection, needed, request);
    }

    private static void fetchOfOne(Inspection inspection, Operation needed, OffsetFetchRequestData request) {
        inspection.rights().require(needed, Resource.group(request.groupId()));
        var denied = inspection.takeTopics(needed, request.topics(), OffsetFetchRequestTopic::name);
        inspection.amend(OffsetFetchResponseData.class, response -> {
            var visible = only(response.topics(), topic -> inspection.seesTopic(topic.name()));
            response.setTopics(with(visible, denied, OffsetGuards::noOffsets));
        });
    }

    private static OffsetFetchResponseTopic noOffsets(Denied<OffsetFetchRequestTopic> topic) {
        return new OffsetFetchResponseTopic()
                .setName(topic.part().name())
                .setPartitions(each(topic.part().partitionIndexes(), partition -> new OffsetFetchResponsePartition()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(NO_OFFSET)
                        .setErrorCode(topic.code())));
    }

    private static void fetchOfSeveral(Inspection inspection, Operation needed, OffsetFetchRequestData request) {
        var groups = inspection.takeGroups(needed, request.groups(), OffsetFetchRequestGroup::groupId);
        Map<String, List<Denied<OffsetFetchRequestTopics>>> topics = new HashMap<>();
        for (OffsetFetchRequestGroup group : request.groups())
            topics.put(
                    group.groupId(),
                    take(group.topics(), topic -> inspection.topicRefusal(needed, topic.name(), topic.topicId())));
        inspection.amend(OffsetFetchResponseData.class, response -> {
            for (OffsetFetchResponseGroup group : response.groups()) {
                var visible = only(
                        group.topics(),
                        topic -> inspection.seesTopic(inspection.topicName(topic.name(), topic.topicId())));
                var denied = topics.remove(group.groupId());
                group.setTopics(denied == null ? visible : with(visible, denied, OffsetGuards::noOffsetsOfGroup));
            }
            response.setGroups(with(response.groups(), groups, group -> new OffsetFetchResponseGroup()
                    .setGroupId(group.part().groupId())
                    .setErrorCode(group.code())));
        });
    }

    private static OffsetFetchResponseTopics noOffsetsOfGroup(Denied<OffsetFetchRequestTopics> topic) {
        return new OffsetFetchResponseTopics()
                .setName(topic.part().name())
                .setTopicId(topic.part().topicId())
                .setPartitions(each(topic.part().partitionIndexes(), partition -> new OffsetFetchResponsePartitions()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(NO_OFFSET)
                        .setErrorCode(topic.code())));
    }
}
