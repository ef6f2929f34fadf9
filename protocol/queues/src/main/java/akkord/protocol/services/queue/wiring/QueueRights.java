package akkord.protocol.services.queue.wiring;

import static akkord.protocol.security.Operation.ALTER;
import static akkord.protocol.security.Operation.DESCRIBE;
import static akkord.protocol.security.Operation.READ;
import static akkord.protocol.security.QuotaKind.CONSUMER_BYTE_RATE;
import static akkord.protocol.services.rights.MethodRow.row;

import akkord.protocol.grpc.v1.AlterQueueRequest;
import akkord.protocol.grpc.v1.BrowseQueueRequest;
import akkord.protocol.grpc.v1.ConsumeQueueRequest;
import akkord.protocol.grpc.v1.CreateQueueRequest;
import akkord.protocol.grpc.v1.DeletePolicyRequest;
import akkord.protocol.grpc.v1.DeleteQueueRequest;
import akkord.protocol.grpc.v1.DescribeQueueRequest;
import akkord.protocol.grpc.v1.ListPoliciesRequest;
import akkord.protocol.grpc.v1.ListQueuesResponse;
import akkord.protocol.grpc.v1.MeasureQueuesRequest;
import akkord.protocol.grpc.v1.PolicyDefinition;
import akkord.protocol.grpc.v1.PublishToExchangeRequest;
import akkord.protocol.grpc.v1.PublishToQueueRequest;
import akkord.protocol.grpc.v1.PurgeQueueRequest;
import akkord.protocol.grpc.v1.QueueKind;
import akkord.protocol.grpc.v1.QueueSummary;
import akkord.protocol.grpc.v1.RedriveQueueRequest;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.quota.PartitionCounts;
import akkord.protocol.security.Operation;
import akkord.protocol.security.QueueOwners;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.queue.proto.PolicyProtos;
import akkord.protocol.services.queue.proto.QueueProtos;
import akkord.protocol.services.rights.MethodRow;
import akkord.protocol.services.rights.MethodRow.Audience;
import akkord.protocol.services.rights.RequestChecks;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The rights of {@code QueueAdmin} and {@code ExchangeAdmin}. ACLs name a queue by {@link QueueName#resource}. */
final class QueueRights {

    static final List<MethodRow> ROWS = List.of(
            // work queues
            row("QueueAdmin/Create").checks(QueueRights::create).mutates(QueueRights::createdPartitions),
            row("QueueAdmin/Alter").checks(QueueRights::alter),
            row("QueueAdmin/List").shows(QueueRights::listed),
            row("QueueAdmin/Measure").checks(QueueRights::measure),
            row("QueueAdmin/Describe").checks(onQueue(DESCRIBE, DescribeQueueRequest::getName)),
            row("QueueAdmin/Browse")
                    .checks(onQueue(READ, BrowseQueueRequest::getName))
                    .counts(CONSUMER_BYTE_RATE),
            // These three also use the caller's own access to the queues, which counts their bytes.
            row("QueueAdmin/Publish").checks(onQueue(Operation.WRITE, PublishToQueueRequest::getName)),
            row("QueueAdmin/Consume").checks(onQueue(READ, ConsumeQueueRequest::getName)),
            row("QueueAdmin/Redrive").checks(onQueue(READ, RedriveQueueRequest::getName)),
            row("QueueAdmin/Purge").checks(onQueue(READ, PurgeQueueRequest::getName)),
            row("QueueAdmin/Delete").checks(QueueRights::delete).mutates(QueueRights::deletedPartitions),
            row("Peers/TemporaryQueues").openTo(Audience.NODES),
            // exchanges
            row("ExchangeAdmin/CreateHost").needsOnCluster(ALTER),
            row("ExchangeAdmin/ListHosts").needsOnCluster(DESCRIBE),
            row("ExchangeAdmin/DeleteHost").needsOnCluster(ALTER),
            row("ExchangeAdmin/SetPolicy")
                    .checks((Rights rights, PolicyDefinition in) ->
                            rights.require(ALTER, policies(in.getVirtualHost(), in.getOperator()))),
            row("ExchangeAdmin/ListPolicies")
                    .checks((Rights rights, ListPoliciesRequest in) ->
                            rights.require(DESCRIBE, policies(in.getVirtualHost(), false))),
            row("ExchangeAdmin/DeletePolicy")
                    .checks((Rights rights, DeletePolicyRequest in) ->
                            rights.require(ALTER, policies(in.getVirtualHost(), in.getOperator()))),
            row("ExchangeAdmin/Create").needsOnCluster(ALTER),
            row("ExchangeAdmin/List").needsOnCluster(DESCRIBE),
            row("ExchangeAdmin/Delete").needsOnCluster(ALTER),
            row("ExchangeAdmin/Bind").needsOnCluster(ALTER),
            row("ExchangeAdmin/Unbind").needsOnCluster(ALTER),
            row("ExchangeAdmin/Publish").checks(onQueue(Operation.WRITE, QueueRights::exchange)),
            row("ExchangeAdmin/ListBindings").needsOnCluster(DESCRIBE),
            row("ExchangeAdmin/ListConnections").needsOnCluster(DESCRIBE));

    private QueueRights() {}

    private static <Q> BiConsumer<Rights, Q> onQueue(Operation operation, Function<Q, String> name) {
        return (rights, request) -> rights.require(operation, QueueName.resource(name.apply(request)));
    }

    static void create(Rights rights, CreateQueueRequest request) {
        RequestChecks.onTopicOrCluster(rights, Operation.CREATE, QueueName.resource(request.getName()));
        // The request can name any owner.
        if (QueueOwners.isSubscription(request.getName())) rights.require(ALTER, Resource.CLUSTER);
        new QueueConfig(request.getName(), QueueProtos.options(request.getSettings()))
                .deadLetterResource()
                .ifPresent(target -> rights.require(Operation.WRITE, target));
    }

    static void alter(Rights rights, AlterQueueRequest request) {
        rights.require(Operation.ALTER_CONFIGS, QueueName.resource(request.getName()));
        new QueueConfig(request.getName(), QueueProtos.change(request).applyTo(QueueOptions.DURABLE))
                .deadLetterResource()
                .ifPresent(target -> rights.require(Operation.WRITE, target));
    }

    /** Operator policies limit the policymakers, who therefore cannot change them. */
    private static Resource policies(String host, boolean ofOperators) {
        return ofOperators ? Resource.CLUSTER : Resource.policies(PolicyProtos.host(host));
    }

    private static String exchange(PublishToExchangeRequest request) {
        return QueueName.ofExchange(
                request.getVirtualHost().isEmpty() ? QueueName.DEFAULT_HOST : request.getVirtualHost(),
                request.getExchange());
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
                        .filter(queue ->
                                rights.sees(QueueName.resource(queue.getName()).ownedBy(owner(queue))))
                        .toList())
                .build();
    }

    private static @Nullable String owner(QueueSummary queue) {
        return QueueOwners.isSubscription(queue.getName())
                ? queue.getSettings().getArgumentsMap().get(QueueConfig.OWNER_ARGUMENT)
                : null;
    }

    static long createdPartitions(CreateQueueRequest request, PartitionCounts counts) {
        return request.getSettings().getKind() == QueueKind.QUEUE_KIND_DURABLE ? counts.created(1) : 0;
    }

    static long deletedPartitions(DeleteQueueRequest request, PartitionCounts counts) {
        return counts.deleted(QueueName.topic(request.getName()));
    }
}
