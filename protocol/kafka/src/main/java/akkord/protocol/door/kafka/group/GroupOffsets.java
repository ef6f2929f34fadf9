package akkord.protocol.door.kafka.group;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupReply.KnownOffset;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A group's committed offsets for OffsetFetch. Omits offsets of a deleted topic with the same name. A consumer may
 * require stable offsets, and then gets an error for those pending in a transaction (KIP-447).
 */
final class GroupOffsets {

    private static final long NONE = -1;
    private static final int NO_EPOCH = -1;

    private final GroupContext context;

    GroupOffsets(GroupContext context) {
        this.context = context;
    }

    /**
     * Never fails.
     *
     * @param stable whether offsets pending in a transaction get UNSTABLE_OFFSET_COMMIT
     * @param byId whether request and response name topics by id
     */
    CompletionStage<OffsetFetchResponseGroup> of(OffsetFetchRequestGroup asked, boolean stable, boolean byId) {
        if (!Coordinators.isName(asked.groupId(), false))
            return CompletableFuture.completedFuture(refused(asked, Errors.INVALID_GROUP_ID.code()));
        MetadataImage image = context.metadata().image();
        GroupRequest.FetchOffsets fetch = new GroupRequest.FetchOffsets(
                wanted(asked, image, byId), asked.memberId(), asked.memberEpoch(), stable);
        return context.groups()
                .<GroupReply.OffsetsFetched>ask(
                        asked.groupId(), replyTo -> new GroupCommand.FetchOffsets(fetch, replyTo))
                .handle((fetched, failure) -> {
                    if (failure != null) return refused(asked, Coordinators.code(failure));
                    if (fetched.why() != null) return refused(asked, Coordinators.code(fetched.why()));
                    Map<TopicPartition, OffsetFetchResponsePartitions> slots = slots(fetched, image);
                    return asked.topics() == null ? all(asked, slots, image, byId) : some(asked, slots, image, byId);
                });
    }

    private static Map<TopicPartition, OffsetFetchResponsePartitions> slots(
            GroupReply.OffsetsFetched fetched, MetadataImage image) {
        Map<TopicPartition, OffsetFetchResponsePartitions> slots = new LinkedHashMap<>();
        for (KnownOffset offset : fetched.offsets())
            if (!offset.isOfFormerTopic(image)) slots.put(offset.partition(), slot(offset));
        List<KnownOffset> pending = fetched.pending();
        if (pending == null) return slots;
        for (KnownOffset offset : pending)
            if (!offset.isOfFormerTopic(image))
                slots.put(
                        offset.partition(),
                        nothing(offset.partition().partition()).setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code()));
        return slots;
    }

    private static @Nullable List<TopicPartition> wanted(
            OffsetFetchRequestGroup asked, MetadataImage image, boolean byId) {
        if (asked.topics() == null) return null;
        List<TopicPartition> wanted = new ArrayList<>();
        for (OffsetFetchRequestTopics topic : asked.topics())
            name(topic, image, byId).ifPresent(name -> topic.partitionIndexes()
                    .forEach(partition -> wanted.add(new TopicPartition(name, partition))));
        return wanted;
    }

    private static Optional<String> name(OffsetFetchRequestTopics topic, MetadataImage image, boolean byId) {
        return byId ? image.topic(Ids.ours(topic.topicId())).map(TopicImage::name) : Optional.of(topic.name());
    }

    private static OffsetFetchResponseGroup some(
            OffsetFetchRequestGroup asked,
            Map<TopicPartition, OffsetFetchResponsePartitions> slots,
            MetadataImage image,
            boolean byId) {
        OffsetFetchResponseGroup answer = new OffsetFetchResponseGroup().setGroupId(asked.groupId());
        for (OffsetFetchRequestTopics topic : asked.topics()) {
            Optional<String> name = name(topic, image, byId);
            OffsetFetchResponseTopics answers =
                    new OffsetFetchResponseTopics().setName(topic.name()).setTopicId(topic.topicId());
            for (int partition : topic.partitionIndexes()) {
                answers.partitions()
                        .add(
                                name.isEmpty()
                                        ? nothing(partition).setErrorCode(Errors.UNKNOWN_TOPIC_ID.code())
                                        : slots.getOrDefault(
                                                new TopicPartition(name.get(), partition), nothing(partition)));
            }
            answer.topics().add(answers);
        }
        return answer;
    }

    private static OffsetFetchResponseGroup all(
            OffsetFetchRequestGroup asked,
            Map<TopicPartition, OffsetFetchResponsePartitions> slots,
            MetadataImage image,
            boolean byId) {
        Map<String, OffsetFetchResponseTopics> topics = new LinkedHashMap<>();
        slots.forEach((partition, slot) -> {
            String name = partition.topic();
            Optional<TopicImage> topic = image.topic(name);
            // Skip deleted topics: they have no id to report.
            if (byId && topic.isEmpty()) return;
            OffsetFetchResponseTopics answers =
                    topics.computeIfAbsent(name, absent -> new OffsetFetchResponseTopics().setName(name));
            topic.ifPresent(known -> answers.setTopicId(Ids.wire(known.id())));
            answers.partitions().add(slot);
        });
        return new OffsetFetchResponseGroup().setGroupId(asked.groupId()).setTopics(new ArrayList<>(topics.values()));
    }

    private static OffsetFetchResponseGroup refused(OffsetFetchRequestGroup asked, short why) {
        OffsetFetchResponseGroup answer =
                new OffsetFetchResponseGroup().setGroupId(asked.groupId()).setErrorCode(why);
        if (asked.topics() == null) return answer;
        for (OffsetFetchRequestTopics topic : asked.topics())
            answer.topics()
                    .add(new OffsetFetchResponseTopics()
                            .setName(topic.name())
                            .setTopicId(topic.topicId())
                            .setPartitions(topic.partitionIndexes().stream()
                                    .map(partition -> nothing(partition).setErrorCode(why))
                                    .toList()));
        return answer;
    }

    private static OffsetFetchResponsePartitions slot(KnownOffset known) {
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(known.partition().partition())
                .setCommittedOffset(known.offset())
                .setCommittedLeaderEpoch(known.leaderEpoch())
                .setMetadata(known.metadata());
    }

    private static OffsetFetchResponsePartitions nothing(int partition) {
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(partition)
                .setCommittedOffset(NONE)
                .setCommittedLeaderEpoch(NO_EPOCH)
                .setMetadata("");
    }
}
