package akkord.protocol.services.queue.admin;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.AlterQueueRequest;
import akkord.protocol.grpc.v1.AlterQueueResponse;
import akkord.protocol.grpc.v1.BrowseQueueRequest;
import akkord.protocol.grpc.v1.BrowseQueueResponse;
import akkord.protocol.grpc.v1.ConsumeQueueRequest;
import akkord.protocol.grpc.v1.ConsumeQueueResponse;
import akkord.protocol.grpc.v1.CreateQueueRequest;
import akkord.protocol.grpc.v1.CreateQueueResponse;
import akkord.protocol.grpc.v1.DeleteQueueRequest;
import akkord.protocol.grpc.v1.DeleteQueueResponse;
import akkord.protocol.grpc.v1.DescribeQueueRequest;
import akkord.protocol.grpc.v1.DescribeQueueResponse;
import akkord.protocol.grpc.v1.ListQueuesRequest;
import akkord.protocol.grpc.v1.ListQueuesResponse;
import akkord.protocol.grpc.v1.MeasureQueuesRequest;
import akkord.protocol.grpc.v1.MeasureQueuesResponse;
import akkord.protocol.grpc.v1.PublishToQueueRequest;
import akkord.protocol.grpc.v1.PublishToQueueResponse;
import akkord.protocol.grpc.v1.PurgeQueueRequest;
import akkord.protocol.grpc.v1.PurgeQueueResponse;
import akkord.protocol.grpc.v1.QueueAdmin;
import akkord.protocol.grpc.v1.QueueSummary;
import akkord.protocol.grpc.v1.RedriveQueueRequest;
import akkord.protocol.grpc.v1.RedriveQueueResponse;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.policy.HostPolicy;
import akkord.protocol.policy.Policies;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.field.QueuePolicies;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Queues.Precondition;
import akkord.protocol.services.queue.proto.QueueProtos;
import akkord.protocol.services.space.SpaceAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Administers queues over gRPC. Its rows in {@code QueueRights} check the caller's rights. */
public final class QueueAdminService implements QueueAdmin {

    /** The most names in Measure, and the most messages in Browse. queues.proto states it. */
    private static final int PAGE_MAX = 200;

    private final Supplier<Queues> queues;
    private final CallerQueues caller;
    private final Function<AlterQueueRequest, CompletionStage<QueueInfo>> alter;
    private final MetadataCache metadata;
    private final Supplier<SpaceAccess> space;

    /** @param queues the node's own access, which has all rights */
    public QueueAdminService(
            CallerQueues caller,
            Supplier<Queues> queues,
            Function<AlterQueueRequest, CompletionStage<QueueInfo>> alter,
            MetadataCache metadata,
            Supplier<SpaceAccess> space) {
        this.space = space;
        this.alter = alter;
        this.metadata = metadata;
        this.caller = caller;
        this.queues = queues;
    }

    @Override
    public CompletionStage<CreateQueueResponse> create(CreateQueueRequest in) {
        QueueName.refusal(in.getName()).ifPresent(refusal -> {
            throw new RefusedException(refusal);
        });
        QueueOptions options = QueueProtos.options(in.getSettings());
        if (options.kind() == QueueOptions.Kind.EXCLUSIVE)
            throw new RefusedException(
                    ErrorCode.INVALID_CONFIG,
                    "an exclusive queue belongs to a messaging client's connection: create a temporary one instead");
        return queues.get()
                .find(in.getName())
                .thenCompose(found -> {
                    if (found.isPresent()) return CompletableFuture.completedFuture(found);
                    QueueName.requireUnreserved(in.getName());
                    space.get().requireOtherTopic(caller.guard().rights("Create"), in.getName());
                    return requireTarget(in.getName(), options).thenApply(allowed -> found);
                })
                .thenCompose(found -> {
                    CompletionStage<?> converted = found.isEmpty() && in.getFromTopic()
                            ? caller.convertTopic(new QueueConfig(in.getName(), options))
                            : CompletableFuture.completedFuture(null);
                    return converted.thenCompose(done -> queues.get().declare(in.getName(), options));
                })
                .thenApply(queue -> CreateQueueResponse.newBuilder()
                        .setQueue(QueueProtos.summary(queue))
                        .build());
    }

    @Override
    public CompletionStage<AlterQueueResponse> alter(AlterQueueRequest in) {
        QueueName.refusal(in.getName()).ifPresent(refusal -> {
            throw new RefusedException(refusal);
        });
        return requireTarget(in.getName(), QueueProtos.change(in).applyTo(QueueOptions.DURABLE))
                .thenCompose(allowed -> alter.apply(in))
                .thenApply(queue -> AlterQueueResponse.newBuilder()
                        .setQueue(QueueProtos.summary(queue))
                        .build());
    }

    @Override
    public CompletionStage<ListQueuesResponse> list(ListQueuesRequest in) {
        return queues.get().list().thenApply(all -> ListQueuesResponse.newBuilder()
                .addAllQueues(all.stream().map(QueueProtos::summary).toList())
                .build());
    }

    @Override
    public CompletionStage<MeasureQueuesResponse> measure(MeasureQueuesRequest in) {
        if (in.getNamesCount() > PAGE_MAX)
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST,
                    "a request may name " + PAGE_MAX + " queues, not " + in.getNamesCount() + ": split it");
        List<CompletableFuture<QueueSummary>> each = in.getNamesList().stream()
                .map(name -> summary(name)
                        .exceptionally(failure -> QueueSummary.newBuilder()
                                .setName(name)
                                .setError(GrpcStatuses.failure(GrpcStatuses.refusal(failure)))
                                .build())
                        .toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(each.toArray(CompletableFuture[]::new))
                .thenApply(all -> MeasureQueuesResponse.newBuilder()
                        .addAllQueues(each.stream().map(CompletableFuture::join).toList())
                        .build());
    }

    @Override
    public CompletionStage<DescribeQueueResponse> describe(DescribeQueueRequest in) {
        return summary(in.getName())
                .thenApply(queue ->
                        DescribeQueueResponse.newBuilder().setQueue(queue).build());
    }

    @Override
    public CompletionStage<BrowseQueueResponse> browse(BrowseQueueRequest in) {
        int limit = in.getLimit() > 0 ? Math.min(in.getLimit(), PAGE_MAX) : PAGE_MAX;
        return queues.get()
                .browse(in.getName(), Math.max(0, in.getFromId()), limit)
                .thenApply(page -> BrowseQueueResponse.newBuilder()
                        .addAllMessages(page.stream().map(QueueProtos::queued).toList())
                        .build());
    }

    @Override
    public CompletionStage<PublishToQueueResponse> publish(PublishToQueueRequest in) {
        return caller.publish(in.getName(), in.getMessage())
                .thenApply(stored -> PublishToQueueResponse.getDefaultInstance());
    }

    @Override
    public Source<ConsumeQueueResponse, NotUsed> consume(Source<ConsumeQueueRequest, NotUsed> in) {
        return QueueConsumeCall.run(caller, in);
    }

    @Override
    public Source<RedriveQueueResponse, NotUsed> redrive(RedriveQueueRequest in) {
        return Redrive.run(caller, in);
    }

    @Override
    public CompletionStage<PurgeQueueResponse> purge(PurgeQueueRequest in) {
        return queues.get().purge(in.getName()).thenApply(removed -> PurgeQueueResponse.newBuilder()
                .setRemoved(removed)
                .build());
    }

    @Override
    public CompletionStage<DeleteQueueResponse> delete(DeleteQueueRequest in) {
        List<Precondition> only = new ArrayList<>();
        if (in.getIfUnused()) only.add(Precondition.UNUSED);
        if (in.getIfEmpty()) only.add(Precondition.EMPTY);
        return queues.get()
                .delete(in.getName(), only.toArray(Precondition[]::new))
                .thenApply(removed ->
                        DeleteQueueResponse.newBuilder().setRemoved(removed).build());
    }

    /** Applies the rules of the space to a dead-letter exchange, unless the caller could change those rules. */
    private CompletionStage<Void> requireTarget(String queue, QueueOptions options) {
        return caller.guard().isAdministrator()
                ? CompletableFuture.completedFuture(null)
                : space.get()
                        .requireTarget(caller.services().login(), QueueName.host(queue), options.deadLetterExchange());
    }

    private CompletionStage<QueueSummary> summary(String name) {
        return queues.get().describe(name).thenApply(found -> {
            Policies.Match match =
                    QueuePolicies.match(found.queue().config(), metadata.image().policies());
            return QueueProtos.summary(found).toBuilder()
                    .setPolicy(match.policy().map(HostPolicy::name).orElse(""))
                    .setOperatorPolicy(
                            match.operatorPolicy().map(HostPolicy::name).orElse(""))
                    .build();
        });
    }
}
