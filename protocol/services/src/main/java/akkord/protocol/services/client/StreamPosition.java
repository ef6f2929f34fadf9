package akkord.protocol.services.client;

import akkord.protocol.domain.Condition;
import akkord.protocol.grpc.v1.TopicDescription;
import io.grpc.Status;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The next offset in each partition, written as {@code 0:15,1:7@TOPIC-ID@3,2}. The last part has the offsets' leader epochs, and is
 * absent if none is known. A partition without an offset is read from its beginning, which is right for one that was added later. A {@link TopicTail} moves the position that it is given.
 */
public final class StreamPosition {

    private final String topicId;
    private final SortedMap<Integer, EpochOffset> offsets = new TreeMap<>();

    public StreamPosition(String topicId) {
        this.topicId = topicId;
    }

    /** @throws CallFailure if the topic has another id, or lacks one of the partitions */
    public void check(TopicDescription topic) {
        checkIsIn(topic);
        if (!offsets.isEmpty()) TopicCalls.partitionOf(topic, offsets.lastKey());
    }

    void checkIsIn(TopicDescription topic) {
        if (!topic.getId().equals(topicId))
            throw new CallFailure(
                    Status.Code.FAILED_PRECONDITION,
                    Condition.TOPIC_RECREATED,
                    "the position is in another topic than today's \"" + topic.getName()
                            + "\"; read from beginning or end");
    }

    public void move(int partition, EpochOffset to) {
        offsets.put(partition, to);
    }

    Optional<EpochOffset> offset(int partition) {
        return Optional.ofNullable(offsets.get(partition));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        offsets.forEach((partition, offset) -> text.append(text.isEmpty() ? "" : ",")
                .append(partition)
                .append(':')
                .append(offset.offset()));
        text.append('@').append(topicId);
        if (offsets.values().stream().noneMatch(EpochOffset::hasEpoch)) return text.toString();
        char separator = '@';
        for (EpochOffset offset : offsets.values()) {
            text.append(separator).append(offset.epoch());
            separator = ',';
        }
        return text.toString();
    }
}
