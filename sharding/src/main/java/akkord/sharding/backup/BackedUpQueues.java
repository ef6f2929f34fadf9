package akkord.sharding.backup;

import akkord.protocol.grpc.v1.BackupQueue;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.queue.QueueConfig;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/** What a restore does differently for the topics that store durable queues. */
final class BackedUpQueues {

    private BackedUpQueues() {}

    static boolean isQueue(BackupTopic topic) {
        return topic.containsConfig(QueueConfig.KEY);
    }

    /** Which offsets to restore: a queue's unsettled messages, and every record of another topic. */
    static LongPredicate unsettled(BackupTopic topic) {
        BackupQueue queue = topic.getQueue();
        OffsetSet unsettled = new OffsetSet();
        for (ByteString part : queue.getUnsettledList())
            OffsetSet.fromBytes(part.toByteArray()).forEach(unsettled::add);
        return offset -> offset >= queue.getKnownBelow() || unsettled.contains(offset);
    }

    /** The queues among the topics. A dead-letter queue comes before its sources, whose messages may expire as soon as they start. */
    static List<BackupTopic> inStartOrder(List<BackupTopic> topics) {
        Map<String, BackupTopic> waiting = new HashMap<>();
        for (BackupTopic topic : topics)
            QueueConfig.of(topic.getConfigMap()).ifPresent(queue -> waiting.put(queue.name(), topic));
        List<BackupTopic> ordered = new ArrayList<>();
        for (String name : List.copyOf(waiting.keySet())) {
            int start = ordered.size();
            for (BackupTopic next = waiting.remove(name); next != null; next = waiting.remove(deadLetterQueue(next)))
                ordered.add(start, next);
        }
        return ordered;
    }

    private static String deadLetterQueue(BackupTopic queue) {
        return QueueConfig.of(queue.getConfigMap()).orElseThrow().options().deadLetterQueue();
    }
}
