package akkord.protocol.door.kafka.cluster;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogFolders.Folder;
import akkord.protocol.partition.LogFolders.Move;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionView;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the disk space of each of this node's folders and the size of each replica in it. */
final class DescribeLogDirsHandler implements RequestHandler<DescribeLogDirsRequestData> {

    private static final Logger LOG = LoggerFactory.getLogger(DescribeLogDirsHandler.class);

    private final ClusterContext context;

    DescribeLogDirsHandler(ClusterContext context) {
        this.context = context;
    }

    @Override
    public void handle(Call call, DescribeLogDirsRequestData request) {
        Map<Path, Map<String, DescribeLogDirsTopic>> topics = new HashMap<>();
        Set<TopicPartition> wanted = wanted(request);
        for (LocalPartition local : context.partitions().all()) {
            PartitionView view = local.view();
            Path path = context.logFolders().of(view.partition());
            if (path != null && isWanted(wanted, view.partition()))
                add(in(path, topics), view.partition(), replica(view));
        }
        for (Move move : context.logFolders().moves())
            if (isWanted(wanted, move.partition())) add(in(move.to(), topics), move.partition(), copy(move));
        DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
        for (Folder folder : context.logFolders().all()) {
            DescribeLogDirsResult result = disk(folder);
            if (folder.failure() == null) in(folder.path(), topics).values().forEach(result.topics()::add);
            response.results().add(result);
        }
        call.answer(response);
    }

    private static Map<String, DescribeLogDirsTopic> in(
            Path folder, Map<Path, Map<String, DescribeLogDirsTopic>> topics) {
        return topics.computeIfAbsent(folder, first -> new TreeMap<>());
    }

    private static DescribeLogDirsResult disk(Folder folder) {
        DescribeLogDirsResult result = new DescribeLogDirsResult()
                .setLogDir(folder.path().toAbsolutePath().toString());
        if (folder.failure() != null) return result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        try {
            FileStore disk = Files.getFileStore(folder.path());
            return result.setTotalBytes(disk.getTotalSpace()).setUsableBytes(disk.getUsableSpace());
        } catch (IOException unreadable) {
            LOG.error("cannot ask for the size of the disk of {}", folder.path(), unreadable);
            return result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        }
    }

    /** The requested partitions; null for all. */
    private static @Nullable Set<TopicPartition> wanted(DescribeLogDirsRequestData request) {
        if (request.topics() == null) return null;
        Set<TopicPartition> wanted = new HashSet<>();
        for (DescribableLogDirTopic topic : request.topics())
            topic.partitions().forEach(number -> wanted.add(new TopicPartition(topic.topic(), number)));
        return wanted;
    }

    private static boolean isWanted(@Nullable Set<TopicPartition> wanted, TopicPartition partition) {
        return wanted == null || wanted.contains(partition);
    }

    private static void add(
            Map<String, DescribeLogDirsTopic> topics, TopicPartition partition, DescribeLogDirsPartition described) {
        topics.computeIfAbsent(partition.topic(), topic -> new DescribeLogDirsTopic().setName(topic))
                .partitions()
                .add(described.setPartitionIndex(partition.partition()));
    }

    private static DescribeLogDirsPartition replica(PartitionView view) {
        LogReader log = view.log();
        return new DescribeLogDirsPartition()
                .setPartitionSize(log == null ? 0 : log.sizeBytes())
                .setOffsetLag(Math.max(0, view.highWatermark() - view.logEndOffset()))
                .setIsFutureKey(false);
    }

    /** Describes a copy that is being moved to another folder. Its lag is measured against the replica. */
    private DescribeLogDirsPartition copy(Move move) {
        LocalPartition replica = context.partitions().find(move.partition());
        long end = replica == null ? move.endOffset() : replica.view().logEndOffset();
        return new DescribeLogDirsPartition()
                .setPartitionSize(move.bytes())
                .setOffsetLag(Math.max(0, end - move.endOffset()))
                .setIsFutureKey(true);
    }
}
