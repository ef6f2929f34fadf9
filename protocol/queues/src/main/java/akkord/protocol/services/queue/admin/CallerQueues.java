package akkord.protocol.services.queue.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.DurableSettings;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.guard.QueueGuard;
import akkord.protocol.services.queue.proto.QueueProtos;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The parts of the node with which {@code QueueAdmin} acts under its caller's own rights and quotas.
 *
 * @param open opens access to the queues, which the call closes
 * @param defaultHost opens the default virtual host, for its transactions
 */
public record CallerQueues(
        CallerServices services,
        QueueGuard guard,
        Supplier<Queues> open,
        Supplier<CompletionStage<VirtualHost>> defaultHost,
        MetadataCache metadata,
        Supplier<DurableSettings> settings,
        MemoryBudget memory,
        Executor executor) {
    CompletionStage<Void> publish(String queue, NewRecord record) {
        QueueMessage message = QueueProtos.sentBy(services.caller(), record);
        Queues queues = open.get();
        return queues.publish(queue, List.of(message)).whenComplete((stored, failure) -> queues.close());
    }

    /** Gives the topic of the queue's name the queue's settings, if there is such a topic. */
    CompletionStage<?> convertTopic(QueueConfig queue) {
        if (queue.options().kind() != QueueOptions.Kind.DURABLE)
            throw new RefusedException(ErrorCode.INVALID_CONFIG, "a topic can only become a durable queue");
        TopicImage topic = metadata.image().topics().get(queue.name());
        if (topic == null) return completedFuture(null);
        MirroredTopic mirrored = topic.mirror();
        if (mirrored != null && mirrored.phase() != MirroredTopic.Phase.PROMOTED)
            throw new RefusedException(
                    ErrorCode.POLICY_VIOLATION,
                    "mirror " + mirrored.mirror() + " copies the topic " + topic.name() + ": promote it first");
        if (topic.partitions().size() > 1)
            throw new RefusedException(
                    ErrorCode.INVALID_CONFIG,
                    "the topic " + topic.name() + " has " + topic.partitions().size()
                            + " partitions, and a queue has one: read it in a share group, or bind it to an exchange");
        return services.service(Topics.class)
                .alterConfig(AlterTopicConfigRequest.newBuilder()
                        .setName(topic.name())
                        .putAllSet(settings.get().topicConfig(queue))
                        .build());
    }
}
