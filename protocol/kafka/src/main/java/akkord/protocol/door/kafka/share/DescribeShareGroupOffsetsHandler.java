package akkord.protocol.door.kafka.share;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.group.Coordinators;
import akkord.protocol.door.kafka.handler.Answers;
import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.group.GroupReply.SharesDescribed;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.share.ShareOffsets;
import akkord.protocol.share.ShareOffsets.KeeperState;
import akkord.protocol.share.ShareReply.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Reports the start offset and lag of share groups for each partition. */
final class DescribeShareGroupOffsetsHandler implements RequestHandler<DescribeShareGroupOffsetsRequestData> {

    private static final long NOT_KNOWN = -1;

    private final ShareContext context;
    private final ShareOffsets offsets;

    DescribeShareGroupOffsetsHandler(ShareContext context, ShareOffsets offsets) {
        this.context = context;
        this.offsets = offsets;
    }

    @Override
    public void handle(Call call, DescribeShareGroupOffsetsRequestData request) {
        Answers.ofEach(request.groups(), this::describe)
                .thenAccept(groups -> call.answer(new DescribeShareGroupOffsetsResponseData().setGroups(groups)));
    }

    /** Never fails. */
    private CompletionStage<DescribeShareGroupOffsetsResponseGroup> describe(
            DescribeShareGroupOffsetsRequestGroup group) {
        DescribeShareGroupOffsetsResponseGroup answer =
                new DescribeShareGroupOffsetsResponseGroup().setGroupId(group.groupId());
        if (!Coordinators.isName(group.groupId(), true))
            return CompletableFuture.completedFuture(answer.setErrorCode(Errors.INVALID_GROUP_ID.code()));
        return offsets.shares(group.groupId())
                .thenCompose(known -> fill(answer, group, known))
                .exceptionally(failure -> answer.setErrorCode(Coordinators.code(failure)));
    }

    /** As in Kafka, an unknown group has no offsets and is not an error. */
    private CompletionStage<DescribeShareGroupOffsetsResponseGroup> fill(
            DescribeShareGroupOffsetsResponseGroup answer,
            DescribeShareGroupOffsetsRequestGroup group,
            SharesDescribed known) {
        MetadataImage image = context.metadata().image();
        Set<TopicIdPartition> kept = TopicIdPartitions.each(known.partitions());
        Map<TopicIdPartition, DescribeShareGroupOffsetsResponsePartition> places = new HashMap<>();
        if (group.topics() == null) allKept(answer, known, image, places);
        else group.topics().forEach(topic -> answer.topics().add(named(topic, image, kept, places)));
        List<TopicIdPartition> partitions = List.copyOf(places.keySet());
        return offsets.read(group.groupId(), partitions)
                .thenCombine(highWatermarks(partitions, image), (keepers, ends) -> {
                    for (KeeperState keeper : keepers) {
                        DescribeShareGroupOffsetsResponsePartition place = places.get(keeper.partition());
                        if (place != null) fillPartition(place, keeper, image, ends);
                    }
                    return answer;
                });
    }

    private static void allKept(
            DescribeShareGroupOffsetsResponseGroup answer,
            SharesDescribed known,
            MetadataImage image,
            Map<TopicIdPartition, DescribeShareGroupOffsetsResponsePartition> places) {
        for (TopicIdPartitions each : known.partitions()) {
            TopicImage topic = image.topic(each.topic()).orElse(null);
            if (topic == null) continue;
            DescribeShareGroupOffsetsResponseTopic described = topic(topic.name(), topic.id());
            for (int partition : each.partitions())
                described.partitions().add(place(new TopicIdPartition(topic.id(), partition), places));
            answer.topics().add(described);
        }
    }

    private static DescribeShareGroupOffsetsResponseTopic named(
            DescribeShareGroupOffsetsRequestTopic asked,
            MetadataImage image,
            Set<TopicIdPartition> kept,
            Map<TopicIdPartition, DescribeShareGroupOffsetsResponsePartition> places) {
        TopicImage topic = image.topic(asked.topicName()).orElse(null);
        DescribeShareGroupOffsetsResponseTopic described =
                topic(asked.topicName(), topic == null ? TopicId.ZERO : topic.id());
        for (int partition : asked.partitions()) {
            TopicIdPartition named = topic == null ? null : new TopicIdPartition(topic.id(), partition);
            if (named != null && kept.contains(named)) described.partitions().add(place(named, places));
            else described.partitions().add(notRead(partition, topic));
        }
        return described;
    }

    private static DescribeShareGroupOffsetsResponseTopic topic(String name, TopicId id) {
        return new DescribeShareGroupOffsetsResponseTopic().setTopicName(name).setTopicId(Ids.wire(id));
    }

    private static DescribeShareGroupOffsetsResponsePartition place(
            TopicIdPartition partition, Map<TopicIdPartition, DescribeShareGroupOffsetsResponsePartition> places) {
        return places.computeIfAbsent(partition, first -> new DescribeShareGroupOffsetsResponsePartition()
                .setPartitionIndex(first.partition()));
    }

    private static DescribeShareGroupOffsetsResponsePartition notRead(int partition, @Nullable TopicImage topic) {
        DescribeShareGroupOffsetsResponsePartition answer = new DescribeShareGroupOffsetsResponsePartition()
                .setPartitionIndex(partition)
                .setStartOffset(State.NEVER_READ)
                .setLag(NOT_KNOWN);
        boolean isThere = topic != null
                && partition >= 0
                && partition < topic.partitions().size();
        return isThere
                ? answer
                : answer.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                        .setErrorMessage("there is no such partition");
    }

    private void fillPartition(
            DescribeShareGroupOffsetsResponsePartition place,
            KeeperState keeper,
            MetadataImage image,
            Map<TopicPartition, Long> highWatermarks) {
        place.setStartOffset(keeper.state().startOffset()).setLag(NOT_KNOWN);
        if (keeper.why() != null) {
            place.setErrorCode(Coordinators.code(keeper.why()))
                    .setErrorMessage(keeper.why().message());
            return;
        }
        TopicImage topic = image.topic(keeper.partition().topic()).orElse(null);
        int number = keeper.partition().partition();
        if (topic == null || number >= topic.partitions().size()) return;
        if (keeper.state().startOffset() == State.NEVER_READ) return;
        Long highWatermark = highWatermarks.get(new TopicPartition(topic.name(), number));
        place.setLeaderEpoch(topic.partitions().get(number).leaderEpoch())
                .setLag(highWatermark == null ? NOT_KNOWN : keeper.state().lag(highWatermark));
    }

    /** Takes a high watermark from the local replica if there is one, and otherwise from the leader. Never fails. */
    private CompletionStage<Map<TopicPartition, Long>> highWatermarks(
            List<TopicIdPartition> partitions, MetadataImage image) {
        Map<TopicPartition, Long> found = new HashMap<>();
        List<TopicPartition> elsewhere = new ArrayList<>();
        for (TopicIdPartition each : partitions) {
            String topic = image.topicNames().get(each.topic());
            if (topic == null) continue;
            TopicPartition partition = new TopicPartition(topic, each.partition());
            LocalPartition local = context.partitions().find(partition);
            PartitionView view = local == null ? null : local.view();
            if (view != null && view.topicId().equals(each.topic()) && view.role() != PartitionView.Role.OFFLINE)
                found.put(partition, view.highWatermark());
            else elsewhere.add(partition);
        }
        if (elsewhere.isEmpty()) return CompletableFuture.completedFuture(found);
        return context.highWatermarks(elsewhere).handle((remote, failure) -> {
            if (failure == null) found.putAll(remote);
            return found;
        });
    }
}
