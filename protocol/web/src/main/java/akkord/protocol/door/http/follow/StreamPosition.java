package akkord.protocol.door.http.follow;

import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.topic.TopicCalls;
import akkord.protocol.grpc.v1.TopicDescription;
import com.google.common.base.Splitter;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The next offset in each partition, written as {@code 0:15,1:7@TOPIC-ID}. A partition that is not named is read from its beginning,
 * as one must be that was added since.
 */
final class StreamPosition {

    private final String topicId;
    private final SortedMap<Integer, Long> offsets = new TreeMap<>();

    StreamPosition(String topicId) {
        this.topicId = topicId;
    }

    /** @param text may be without the topic's id */
    static StreamPosition parse(String text, TopicDescription topic) {
        List<String> halves = Splitter.on('@').limit(2).splitToList(text);
        StreamPosition position = new StreamPosition(halves.size() == 2 ? halves.get(1) : topic.getId());
        for (String entry : Splitter.on(',').omitEmptyStrings().split(halves.get(0))) {
            List<String> numbers = Splitter.on(':').splitToList(entry);
            if (numbers.size() != 2)
                throw new HttpError(
                        400,
                        "a stream is read from beginning, end, or partitions with offsets such as 0:15,1:7, not from \""
                                + entry + "\"");
            position.move(
                    (int) HttpCall.number("a partition", numbers.get(0), Integer.MAX_VALUE),
                    HttpCall.number("an offset", numbers.get(1), Long.MAX_VALUE));
        }
        position.checkIsIn(topic);
        if (!position.offsets.isEmpty()) TopicCalls.partitionOf(topic, position.offsets.lastKey());
        return position;
    }

    void checkIsIn(TopicDescription topic) {
        if (!topic.getId().equals(topicId))
            throw new HttpError(
                    410,
                    "the position is in another topic than today's \"" + topic.getName()
                            + "\"; read from beginning or end");
    }

    void move(int partition, long offset) {
        offsets.put(partition, offset);
    }

    Optional<Long> offset(int partition) {
        return Optional.ofNullable(offsets.get(partition));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        offsets.forEach((partition, offset) -> text.append(text.isEmpty() ? "" : ",")
                .append(partition)
                .append(':')
                .append(offset));
        return text.append('@').append(topicId).toString();
    }
}
