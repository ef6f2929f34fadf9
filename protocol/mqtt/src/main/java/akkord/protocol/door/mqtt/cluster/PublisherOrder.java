package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Routes;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.MqttSharePosition;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.queue.CopyId;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.Ordering;
import akkord.protocol.services.fanout.core.SharedRecord;
import akkord.protocol.services.space.SpaceRecords;
import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The order of messages across partitions. A record's last header names its predecessors as {@code TOPIC_ID:PARTITION:OFFSET}, with commas
 * between them. An empty topic id repeats the one before it, and the offset {@code eN} is the end of leader epoch N.
 */
final class PublisherOrder implements Ordering {

    /** Bounds the work for a header that another protocol has written. */
    static final int PREDECESSORS_MAX = 4096;

    /** The usual size of a predecessor in the header. */
    static final int PREDECESSOR_BYTES = 12;

    private static final ByteString NAME = ByteString.copyFromUtf8(MessageRecords.AFTER);

    static final RecordHeader NO_PREDECESSORS = new RecordHeader(NAME, ByteString.EMPTY);

    private final Predicate<TopicIdPartition> isRead;
    private final MetadataCache metadata;
    private final Supplier<Routes> routes;
    private final Map<TopicId, MqttSharePosition> restoredEnds;
    private final boolean allowsOvertaking;
    private final BooleanSupplier ordersValues;
    private final Supplier<CompletionStage<Ends>> ends;

    // The records of a batch mostly have the same header. The dispatcher's lock guards these fields.
    private String lastText = "";
    private List<Predecessor> lastParsed = List.of();

    /**
     * @param isRead whether this node reads the partition for its subscribers
     * @param ordersValues whether new messages name all partitions that may have older values
     */
    PublisherOrder(
            Predicate<TopicIdPartition> isRead,
            MetadataCache metadata,
            Supplier<Routes> routes,
            Map<TopicId, MqttSharePosition> restoredEnds,
            boolean allowsOvertaking,
            BooleanSupplier ordersValues,
            Supplier<CompletionStage<Ends>> ends) {
        this.ordersValues = ordersValues;
        this.ends = ends;
        this.isRead = isRead;
        this.metadata = metadata;
        this.routes = routes;
        this.restoredEnds = restoredEnds;
        this.allowsOvertaking = allowsOvertaking;
    }

    static LogRecord after(List<Predecessor> predecessors, LogRecord record) {
        return predecessors.isEmpty() ? record : record.withHeader(header(predecessors));
    }

    static RecordHeader header(List<Predecessor> predecessors) {
        StringBuilder text = new StringBuilder();
        TopicId previous = null;
        for (Predecessor each : predecessors) {
            TopicId topic = each.partition().topic();
            if (previous != null) text.append(',');
            if (!topic.equals(previous)) text.append(topic);
            text.append(':').append(each.partition().partition()).append(':');
            if (each.lastEpoch() == EpochOffset.NO_EPOCH) text.append(each.offset());
            else text.append('e').append(each.lastEpoch());
            previous = topic;
        }
        return new RecordHeader(NAME, ByteString.copyFromUtf8(text.toString()));
    }

    /** A malformed header names no predecessor. */
    @Override
    public List<Predecessor> predecessors(LogRecord record) {
        RecordHeader last = headerOf(record);
        if (last == null) return List.of();
        String text = last.valueOrEmpty().toStringUtf8();
        if (!text.equals(lastText)) lastParsed = translate(parse(text), restoredEnds);
        lastText = text;
        return lastParsed;
    }

    @Override
    public boolean isDirect(LogRecord record) {
        return (lacksHeader(record) || namesFormerEpoch(record, restoredEnds.keySet())) && ordersValues.getAsBoolean();
    }

    /** A restore loses the leader epochs, so a message that names the end of one must go as late as a direct record does. */
    static boolean namesFormerEpoch(LogRecord record, Set<TopicId> formerTopics) {
        RecordHeader header = formerTopics.isEmpty() ? null : headerOf(record);
        if (header == null) return false;
        String text = header.valueOrEmpty().toStringUtf8();
        return text.contains(":e")
                && parse(text).stream()
                        .anyMatch(each -> each.lastEpoch() != EpochOffset.NO_EPOCH
                                && formerTopics.contains(each.partition().topic()));
    }

    @Override
    public CompletionStage<Ends> findEnds() {
        return ends.get();
    }

    /** A record of the exchange has its own mark, and needs no header unless it has predecessors. */
    static boolean lacksHeader(LogRecord record) {
        return headerOf(record) == null && !SpaceRecords.isFromExchange(record.headers());
    }

    static @Nullable RecordHeader headerOf(LogRecord record) {
        if (!MessageRecords.isPublished(record)) return null;
        RecordHeader last = record.headers().get(record.headers().size() - 1);
        if (last.name().equals(CopyId.HEADER_NAME))
            last = record.headers().get(record.headers().size() - 2);
        return last.name().equals(NAME) ? last : null;
    }

    /** A restored topic has its former offsets, but a new id and other leader epochs, and it may lack its last records. */
    static List<Predecessor> translate(List<Predecessor> named, Map<TopicId, MqttSharePosition> restoredEnds) {
        if (restoredEnds.isEmpty()) return named;
        List<Predecessor> all = new ArrayList<>(named.size());
        for (Predecessor each : named) {
            MqttSharePosition ends = restoredEnds.get(each.partition().topic());
            int number = each.partition().partition();
            if (ends == null) all.add(each);
            else if (number < ends.getPositionCount() && each.lastEpoch() == EpochOffset.NO_EPOCH) {
                MqttOffset end = ends.getPosition(number);
                all.add(new Predecessor(Offsets.partition(end), Math.min(each.offset(), end.getOffset() - 1)));
            }
        }
        return all;
    }

    static List<Predecessor> parse(String text) {
        List<Predecessor> all = new ArrayList<>();
        TopicId topic = null;
        try {
            for (String each : Splitter.on(',').limit(PREDECESSORS_MAX).split(text)) {
                List<String> parts = Splitter.on(':').limit(3).splitToList(each);
                if (parts.size() < 3) return List.of();
                if (topic == null || !parts.get(0).isEmpty()) topic = TopicId.parse(parts.get(0));
                TopicIdPartition partition = new TopicIdPartition(topic, Integer.parseInt(parts.get(1)));
                if (partition.partition() < 0) return List.of();
                String offset = parts.get(2);
                all.add(
                        offset.startsWith("e")
                                ? Predecessor.endOfEpoch(partition, Integer.parseInt(offset.substring(1)))
                                : new Predecessor(partition, Long.parseLong(offset)));
            }
        } catch (IllegalArgumentException malformed) {
            return List.of();
        }
        return all;
    }

    @Override
    public boolean willBeRead(TopicIdPartition partition) {
        // A node that is cut off from the metadata may not know the partition yet.
        return !metadata.isConfirmed() || isRead.test(partition);
    }

    /** A message overtakes only the topics that cannot have older values of its MQTT topic, unless the operator allows more. */
    @Override
    public boolean mayOvertake(SharedRecord record, TopicIdPartition unreadable) {
        if (allowsOvertaking) return true;
        if (unreadable.topic().equals(record.partition().topic())) return false;
        String topic = metadata.image().topicNames().get(unreadable.topic());
        if (topic == null) return metadata.isConfirmed();
        return !routes.get().possibleTopicsOf(record.record().keyText()).contains(topic);
    }
}
