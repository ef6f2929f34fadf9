package akkord.protocol.services.rights;

import akkord.protocol.grpc.v1.CreateQueueRequest;
import akkord.protocol.grpc.v1.DeleteQueueRequest;
import akkord.protocol.grpc.v1.ListQueuesResponse;
import akkord.protocol.grpc.v1.MeasureQueuesRequest;
import akkord.protocol.grpc.v1.QueueKind;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.quota.PartitionCounts;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Rights;
import akkord.protocol.services.queue.proto.QueueProtos;

/** The checks and filters of the service {@code QueueAdmin}. ACLs name a queue by {@link QueueName#resource}. */
final class QueueRights {

    private QueueRights() {}

    static void create(Rights rights, CreateQueueRequest request) {
        RequestChecks.onTopicOrCluster(rights, Operation.CREATE, QueueName.resource(request.getName()));
        new QueueConfig(request.getName(), QueueProtos.options(request.getSettings()))
                .deadLetterTarget()
                .ifPresent(target -> rights.require(Operation.WRITE, QueueName.resource(target)));
    }

    static void delete(Rights rights, DeleteQueueRequest request) {
        RequestChecks.onTopicOrCluster(rights, Operation.DELETE, QueueName.resource(request.getName()));
    }

    static void measure(Rights rights, MeasureQueuesRequest request) {
        for (String name : request.getNamesList()) rights.require(Operation.DESCRIBE, QueueName.resource(name));
    }

    static ListQueuesResponse listed(Rights rights, ListQueuesResponse all) {
        return ListQueuesResponse.newBuilder()
                .addAllQueues(all.getQueuesList().stream()
                        .filter(queue -> rights.sees(QueueName.resource(queue.getName())))
                        .toList())
                .build();
    }

    static long createdPartitions(CreateQueueRequest request, PartitionCounts counts) {
        return request.getSettings().getKind() == QueueKind.QUEUE_KIND_DURABLE ? counts.created(1) : 0;
    }

    static long deletedPartitions(DeleteQueueRequest request, PartitionCounts counts) {
        return counts.deleted(QueueName.topic(request.getName()));
    }
}
