package akkord.protocol.door.kafka.rights;

import static akkord.protocol.door.kafka.rights.Inspection.each;
import static akkord.protocol.door.kafka.rights.Inspection.only;
import static akkord.protocol.door.kafka.rights.Inspection.with;

import akkord.protocol.door.kafka.rights.Inspection.Denied;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;

/** Guards for requests about the logs of partitions. */
final class PartitionGuards {

    private static final int UNKNOWN = -1;

    private PartitionGuards() {}

    /** A follower fetch needs a cluster right, because it reads uncommitted records and moves the high watermark. */
    static void followerFetch(Inspection inspection, Operation needed, FetchRequestData request) {
        boolean follows = request.replicaId() >= 0 || request.replicaState().replicaId() >= 0;
        if (!follows || inspection.rights().authorize(needed, Resource.CLUSTER)) return;
        inspection.answer(
                new FetchResponseData().setResponses(each(request.topics(), topic -> new FetchableTopicResponse()
                        .setTopic(topic.topic())
                        .setTopicId(topic.topicId())
                        .setPartitions(each(
                                topic.partitions(),
                                partition -> FetchResponse.partitionResponse(
                                        partition.partition(), Errors.TOPIC_AUTHORIZATION_FAILED))))));
    }

    static void listOffsets(Inspection inspection, Operation needed, ListOffsetsRequestData request) {
        var denied = inspection.takeTopics(needed, request.topics(), ListOffsetsTopic::name);
        inspection.amend(
                ListOffsetsResponseData.class,
                response -> response.setTopics(with(response.topics(), denied, PartitionGuards::noOffsets)));
    }

    private static ListOffsetsTopicResponse noOffsets(Denied<ListOffsetsTopic> topic) {
        return new ListOffsetsTopicResponse()
                .setName(topic.part().name())
                .setPartitions(each(topic.part().partitions(), partition -> new ListOffsetsPartitionResponse()
                        .setPartitionIndex(partition.partitionIndex())
                        .setErrorCode(topic.code())));
    }

    static void epochEnds(Inspection inspection, Operation needed, OffsetForLeaderEpochRequestData request) {
        var denied = inspection.takeTopics(needed, request.topics(), OffsetForLeaderTopic::topic);
        inspection.amend(
                OffsetForLeaderEpochResponseData.class,
                response -> denied.forEach(topic -> response.topics().add(noEpochEnds(topic))));
    }

    private static OffsetForLeaderTopicResult noEpochEnds(Denied<OffsetForLeaderTopic> topic) {
        return new OffsetForLeaderTopicResult()
                .setTopic(topic.part().topic())
                .setPartitions(each(topic.part().partitions(), partition -> new EpochEndOffset()
                        .setPartition(partition.partition())
                        .setErrorCode(topic.code())));
    }

    static void describeProducers(Inspection inspection, Operation needed, DescribeProducersRequestData request) {
        var denied = inspection.takeTopics(needed, request.topics(), TopicRequest::name);
        inspection.amend(
                DescribeProducersResponseData.class,
                response -> response.setTopics(with(response.topics(), denied, PartitionGuards::noProducers)));
    }

    private static TopicResponse noProducers(Denied<TopicRequest> topic) {
        return new TopicResponse()
                .setName(topic.part().name())
                .setPartitions(each(topic.part().partitionIndexes(), partition -> new PartitionResponse()
                        .setPartitionIndex(partition)
                        .setErrorCode(topic.code())));
    }

    static void deleteRecords(Inspection inspection, Operation needed, DeleteRecordsRequestData request) {
        var denied = inspection.takeTopics(needed, request.topics(), DeleteRecordsTopic::name);
        inspection.amend(
                DeleteRecordsResponseData.class,
                response -> denied.forEach(topic -> response.topics().add(notDeleted(topic))));
    }

    private static DeleteRecordsTopicResult notDeleted(Denied<DeleteRecordsTopic> topic) {
        DeleteRecordsTopicResult result =
                new DeleteRecordsTopicResult().setName(topic.part().name());
        for (var partition : topic.part().partitions())
            result.partitions()
                    .add(new DeleteRecordsPartitionResult()
                            .setPartitionIndex(partition.partitionIndex())
                            .setLowWatermark(UNKNOWN)
                            .setErrorCode(topic.code()));
        return result;
    }

    static void logDirs(Inspection inspection, Operation needed, DescribeLogDirsRequestData request) {
        inspection.amend(DescribeLogDirsResponseData.class, response -> {
            for (var folder : response.results())
                folder.setTopics(only(
                        folder.topics(), topic -> inspection.rights().allows(needed, Resource.topic(topic.name()))));
        });
    }

    static void reassignments(Inspection inspection, Operation needed, ListPartitionReassignmentsRequestData request) {
        inspection.amend(
                ListPartitionReassignmentsResponseData.class,
                response -> response.setTopics(only(
                        response.topics(), topic -> inspection.rights().allows(needed, Resource.topic(topic.name())))));
    }
}
