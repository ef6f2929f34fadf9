package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.services.fanout.core.Ordering;
import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The order of a connection's messages across partitions. A record's last header names the connection's newest record in each other
 * partition, as {@code TOPIC_ID:PARTITION:OFFSET} with commas between them.
 *
 * @param isRead whether this node reads the partition for its subscribers
 */
record PublisherOrder(Predicate<TopicIdPartition> isRead) implements Ordering {

    /** Bounds the work for a header that another protocol has written. */
    static final int PREDECESSORS_MAX = 256;

    private static final ByteString NAME = ByteString.copyFromUtf8(MessageRecords.AFTER);

    static NewRecord after(List<Predecessor> predecessors, NewRecord record) {
        if (predecessors.isEmpty()) return record;
        String text = predecessors.stream()
                .map(each -> each.partition().topic() + ":" + each.partition().partition() + ":" + each.offset())
                .collect(Collectors.joining(","));
        return record.toBuilder()
                .addHeaders(Header.newBuilder().setNameBytes(NAME).setValue(ByteString.copyFromUtf8(text)))
                .build();
    }

    /** A malformed header names no predecessor. */
    @Override
    public List<Predecessor> predecessors(FetchedRecord record) {
        if (!MessageRecords.isFromMqtt(record)) return List.of();
        Header last = record.getHeaders(record.getHeadersCount() - 1);
        if (!last.getNameBytes().equals(NAME)) return List.of();
        List<Predecessor> all = new ArrayList<>();
        try {
            for (String each : Splitter.on(',')
                    .limit(PREDECESSORS_MAX)
                    .split(last.getValue().toStringUtf8())) {
                List<String> parts = Splitter.on(':').limit(3).splitToList(each);
                if (parts.size() < 3) return List.of();
                TopicIdPartition partition =
                        new TopicIdPartition(TopicId.parse(parts.get(0)), Integer.parseInt(parts.get(1)));
                all.add(new Predecessor(partition, Long.parseLong(parts.get(2))));
            }
        } catch (IllegalArgumentException malformed) {
            return List.of();
        }
        return all;
    }

    @Override
    public boolean willBeRead(TopicIdPartition partition) {
        return isRead.test(partition);
    }
}
