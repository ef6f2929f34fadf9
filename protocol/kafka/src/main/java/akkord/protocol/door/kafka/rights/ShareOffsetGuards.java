package akkord.protocol.door.kafka.rights;

import static akkord.protocol.door.kafka.rights.Inspection.each;
import static akkord.protocol.door.kafka.rights.Inspection.only;
import static akkord.protocol.door.kafka.rights.Inspection.with;

import akkord.protocol.door.kafka.rights.Inspection.Denied;
import akkord.protocol.security.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;

/** Guards for requests about the offsets of share groups. */
final class ShareOffsetGuards {

    private static final long NO_OFFSET = -1;

    private ShareOffsetGuards() {}

    static void describe(Inspection inspection, Operation needed, DescribeShareGroupOffsetsRequestData request) {
        var groups = inspection.takeGroups(needed, request.groups(), DescribeShareGroupOffsetsRequestGroup::groupId);
        Map<String, List<Denied<DescribeShareGroupOffsetsRequestTopic>>> topics = new HashMap<>();
        for (var group : request.groups())
            topics.put(
                    group.groupId(),
                    inspection.takeTopics(needed, group.topics(), DescribeShareGroupOffsetsRequestTopic::topicName));
        inspection.amend(DescribeShareGroupOffsetsResponseData.class, response -> {
            for (var group : response.groups()) {
                var visible = only(group.topics(), topic -> inspection.seesTopic(topic.topicName()));
                var denied = topics.remove(group.groupId());
                group.setTopics(denied == null ? visible : with(visible, denied, ShareOffsetGuards::noOffsets));
            }
            response.setGroups(with(response.groups(), groups, group -> new DescribeShareGroupOffsetsResponseGroup()
                    .setGroupId(group.part().groupId())
                    .setErrorCode(group.code())
                    .setErrorMessage(group.message())));
        });
    }

    private static DescribeShareGroupOffsetsResponseTopic noOffsets(
            Denied<DescribeShareGroupOffsetsRequestTopic> topic) {
        return new DescribeShareGroupOffsetsResponseTopic()
                .setTopicName(topic.part().topicName())
                .setPartitions(
                        each(topic.part().partitions(), partition -> new DescribeShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(partition)
                                .setStartOffset(NO_OFFSET)
                                .setErrorCode(topic.code())));
    }

    static void alter(Inspection inspection, Operation needed, AlterShareGroupOffsetsRequestData request) {
        var denied = inspection.takeTopics(needed, request.topics(), AlterShareGroupOffsetsRequestTopic::topicName);
        inspection.amend(
                AlterShareGroupOffsetsResponseData.class,
                response -> denied.forEach(topic -> response.responses().add(notAltered(topic))));
    }

    private static AlterShareGroupOffsetsResponseTopic notAltered(Denied<AlterShareGroupOffsetsRequestTopic> topic) {
        return new AlterShareGroupOffsetsResponseTopic()
                .setTopicName(topic.part().topicName())
                .setPartitions(
                        each(topic.part().partitions(), partition -> new AlterShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(topic.code())));
    }

    static void delete(Inspection inspection, Operation needed, DeleteShareGroupOffsetsRequestData request) {
        var denied = inspection.takeTopics(needed, request.topics(), DeleteShareGroupOffsetsRequestTopic::topicName);
        inspection.amend(
                DeleteShareGroupOffsetsResponseData.class,
                response -> response.setResponses(
                        with(response.responses(), denied, topic -> new DeleteShareGroupOffsetsResponseTopic()
                                .setTopicName(topic.part().topicName())
                                .setErrorCode(topic.code())
                                .setErrorMessage(topic.message()))));
    }
}
