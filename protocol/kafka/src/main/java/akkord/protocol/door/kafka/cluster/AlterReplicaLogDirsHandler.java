package akkord.protocol.door.kafka.cluster;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogFolders.Folder;
import akkord.protocol.partition.PartitionCommand.MoveLog;
import akkord.protocol.partition.PartitionView.Role;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Moves replicas between this node's folders; DescribeLogDirs shows the progress. For a replica that the node does not
 * have yet, it remembers the folder and, like Kafka, returns an error on which tools retry.
 */
final class AlterReplicaLogDirsHandler implements RequestHandler<AlterReplicaLogDirsRequestData> {

    private final ClusterContext context;

    AlterReplicaLogDirsHandler(ClusterContext context) {
        this.context = context;
    }

    @Override
    public void handle(Call call, AlterReplicaLogDirsRequestData request) {
        Map<String, AlterReplicaLogDirTopicResult> topics = new LinkedHashMap<>();
        for (AlterReplicaLogDir folder : request.dirs())
            for (AlterReplicaLogDirTopic topic : folder.topics())
                for (int partition : topic.partitions())
                    topics.computeIfAbsent(topic.name(), name -> new AlterReplicaLogDirTopicResult().setTopicName(name))
                            .partitions()
                            .add(new AlterReplicaLogDirPartitionResult()
                                    .setPartitionIndex(partition)
                                    .setErrorCode(move(folder.path(), new TopicPartition(topic.name(), partition))
                                            .code()));
        AlterReplicaLogDirsResponseData response = new AlterReplicaLogDirsResponseData();
        response.results().addAll(topics.values());
        call.answer(response);
    }

    private Errors move(String path, TopicPartition partition) {
        for (Folder folder : context.logFolders().all())
            if (path.equals(folder.path().toAbsolutePath().toString())) return move(folder, partition);
        return Errors.LOG_DIR_NOT_FOUND;
    }

    private Errors move(Folder folder, TopicPartition partition) {
        if (folder.failure() != null) return Errors.KAFKA_STORAGE_ERROR;
        LocalPartition replica = context.partitions().find(partition);
        if (replica == null) {
            if (context.metadata().image().partition(partition).isEmpty()) return Errors.UNKNOWN_TOPIC_OR_PARTITION;
            context.logFolders().prefer(partition, folder.path());
            return Errors.REPLICA_NOT_AVAILABLE;
        }
        if (replica.view().role() == Role.OFFLINE) return Errors.KAFKA_STORAGE_ERROR;
        replica.actor().tell(new MoveLog(folder.path()));
        return Errors.NONE;
    }
}
