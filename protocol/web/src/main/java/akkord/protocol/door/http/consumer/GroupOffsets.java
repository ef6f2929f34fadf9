package akkord.protocol.door.http.consumer;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupResponse;
import akkord.protocol.grpc.v1.GroupOffset;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.grpc.v1.SetGroupOffsetsRequest;
import akkord.protocol.services.access.CallerServices;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads and commits a group's offsets without being a member. */
record GroupOffsets(CallerServices services, String group) {

    /** The committed offsets; empty if the group does not exist. */
    CompletionStage<Map<TopicPartition, GroupOffset>> committed() {
        DescribeGroupRequest request =
                DescribeGroupRequest.newBuilder().setName(group).build();
        return HttpError.ifFound(() -> services.service(Groups.class).describe(request))
                .thenApply(found -> {
                    DescribeGroupResponse described = found.orElse(DescribeGroupResponse.getDefaultInstance());
                    if (described.getGroup().getType().equals("share"))
                        throw new HttpError(
                                40903, "\"" + group + "\" is a share group, which cannot be read over HTTP");
                    Map<TopicPartition, GroupOffset> offsets = new LinkedHashMap<>();
                    for (GroupOffset offset : described.getOffsetsList())
                        offsets.put(new TopicPartition(offset.getTopic(), offset.getPartition()), offset);
                    return offsets;
                });
    }

    /** Refused while the group has members. */
    CompletionStage<?> commit(ConsumerMessages.Commit commit, ConsumerPositions positions) {
        if (commit.offsets().isEmpty()) return CompletableFuture.allOf();
        SetGroupOffsetsRequest.Builder request =
                SetGroupOffsetsRequest.newBuilder().setName(group);
        commit.offsets().forEach((partition, offset) -> request.addOffsetsBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(offset)
                .setLeaderEpoch(positions.withEpoch(partition, offset).epoch())
                .setMetadata(commit.note(partition)));
        return services.service(Groups.class).setOffsets(request.build());
    }
}
