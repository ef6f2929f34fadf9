package akkord.protocol.services.rights;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.AcknowledgedRange;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.ForceAbortRequest;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import java.util.Map;
import java.util.stream.Stream;

/** Checks of rights that depend on a request's contents. Each throws a RefusedException. */
public final class RequestChecks {
    private RequestChecks() {}

    /**
     * Does not look up whether the topic exists, because it may be deleted before the write. Instead it forbids
     * auto-creation to a caller without that right.
     */
    static ProduceRequest produce(Rights rights, ProduceRequest request) {
        if (request.hasTransaction())
            rights.require(
                    Operation.WRITE,
                    Resource.transactionalId(request.getTransaction().getTransactionalId()));
        return requireWrite(rights, request.getTopic())
                ? request
                : request.toBuilder().setExistingTopic(true).build();
    }

    static ProduceBatchesRequest produceBatches(Rights rights, ProduceBatchesRequest request) {
        return requireWrite(rights, request.getTopic())
                ? request
                : request.toBuilder().setExistingTopic(true).build();
    }

    static LocateTopicRequest locate(Rights rights, LocateTopicRequest request) {
        return requireWrite(rights, request.getTopic())
                ? request
                : request.toBuilder().setExistingTopic(true).build();
    }

    /** @return whether the caller may also create the topic */
    private static boolean requireWrite(Rights rights, String name) {
        Resource topic = Resource.topic(name);
        rights.require(Operation.WRITE, topic);
        return rights.allows(Operation.CREATE, topic) || rights.allows(Operation.CREATE, Resource.CLUSTER);
    }

    static void consume(Rights rights, ConsumeRequest request) {
        if (request.hasJoin())
            rights.require(Operation.READ, Resource.group(request.getJoin().getGroup()));
        Stream.of(
                        request.getJoin().getTopicsList().stream(),
                        request.getCommit().getPositionsList().stream().map(Position::getTopic),
                        request.getAcknowledge().getRangesList().stream().map(AcknowledgedRange::getTopic))
                .flatMap(topics -> topics)
                .distinct()
                .forEach(topic -> rights.require(Operation.READ, Resource.topic(topic)));
    }

    static void createTopic(Rights rights, CreateTopicRequest request) {
        onTopicOrCluster(rights, Operation.CREATE, Resource.topic(request.getName()));
        deadLetterQueue(rights, request.getConfigMap());
    }

    /** Nodes will write a queue's dead letters on behalf of the caller who defines it. */
    static void deadLetterQueue(Rights rights, Map<String, String> topicConfig) {
        QueueConfig.refusalOfRights(topicConfig, rights).ifPresent(why -> {
            throw new RefusedException(why);
        });
    }

    static void deleteTopic(Rights rights, DeleteTopicRequest request) {
        onTopicOrCluster(rights, Operation.DELETE, Resource.topic(request.getName()));
    }

    public static void onTopicOrCluster(Rights rights, Operation operation, Resource topic) {
        rights.require(operation, rights.allows(operation, Resource.CLUSTER) ? Resource.CLUSTER : topic);
    }

    /**
     * Aborting by transactional id needs WRITE on it, like a new producer. Aborting a hanging transaction bypasses the
     * coordinator and needs ALTER on the cluster.
     */
    static void forceAbort(Rights rights, ForceAbortRequest request) {
        if (request.hasHanging()) rights.require(Operation.ALTER, Resource.CLUSTER);
        else rights.require(Operation.WRITE, Resource.transactionalId(request.getTransactionalId()));
    }
}
