package akkord.protocol.door.kafka.group;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Answers;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;

/** Handles OffsetFetch for some or all partitions of one group, or from version 8 on of several groups. */
final class OffsetFetchHandler implements RequestHandler<OffsetFetchRequestData> {

    private static final int ERROR_FROM = 2;
    private static final int SEVERAL_FROM = 8;
    private static final int TOPIC_IDS_FROM = 10;

    private final GroupOffsets offsets;

    OffsetFetchHandler(GroupContext context) {
        this.offsets = new GroupOffsets(context);
    }

    @Override
    public void handle(Call call, OffsetFetchRequestData request) {
        boolean byId = call.version() >= TOPIC_IDS_FROM;
        // A group that is repeated is answered once: each copy could ask for all of its offsets.
        // Texts are compared, because a hash table stays fast when theirs collide.
        Set<String> seen = new HashSet<>();
        List<OffsetFetchRequestGroup> asked = call.version() >= SEVERAL_FROM
                ? request.groups().stream()
                        .filter(group -> request.groups().size() == 1 || seen.add(group.toString()))
                        .toList()
                : List.of(single(request));
        Answers.ofEach(asked, group -> offsets.of(group, request.requireStable(), byId))
                .thenAccept(answers -> {
                    OffsetFetchResponseData response = new OffsetFetchResponseData();
                    if (call.version() >= SEVERAL_FROM) response.setGroups(answers);
                    else single(call, response, answers.get(0));
                    call.answer(response);
                });
    }

    private static OffsetFetchRequestGroup single(OffsetFetchRequestData request) {
        return new OffsetFetchRequestGroup()
                .setGroupId(request.groupId())
                .setTopics(
                        request.topics() == null
                                ? null
                                : request.topics().stream()
                                        .map(topic -> new OffsetFetchRequestTopics()
                                                .setName(topic.name())
                                                .setPartitionIndexes(topic.partitionIndexes()))
                                        .toList());
    }

    private static void single(Call call, OffsetFetchResponseData response, OffsetFetchResponseGroup group) {
        if (call.version() >= ERROR_FROM) response.setErrorCode(group.errorCode());
        for (OffsetFetchResponseTopics topic : group.topics()) {
            OffsetFetchResponseTopic answer = new OffsetFetchResponseTopic().setName(topic.name());
            for (OffsetFetchResponsePartitions partition : topic.partitions())
                answer.partitions()
                        .add(new OffsetFetchResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setCommittedOffset(partition.committedOffset())
                                .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                                .setMetadata(partition.metadata())
                                .setErrorCode(partition.errorCode()));
            response.topics().add(answer);
        }
    }
}
