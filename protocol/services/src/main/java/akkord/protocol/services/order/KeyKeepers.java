package akkord.protocol.services.order;

import akkord.protocol.config.GroupConfigs;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupName;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.grpc.v1.KeyOwner;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.order.KeyReport;
import akkord.protocol.order.OrderBy;
import akkord.protocol.order.Unblocking;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.field.QueuePolicies;
import akkord.protocol.queue.keeper.KeeperAccess;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.protocol.share.ShareAccess;
import akkord.protocol.share.ShareCommand;
import akkord.protocol.share.ShareKey;
import akkord.protocol.share.ShareOffsets;
import akkord.protocol.share.ShareReply;
import akkord.protocol.time.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntFunction;

/** Gives the keepers of share groups and of queues one form, for an operator's requests about keys. Any thread. */
public record KeyKeepers(
        MetadataCache metadata,
        GroupConfigs groups,
        ShareOffsets offsets,
        ShareAccess shares,
        KeeperAccess queues,
        Executor executor) {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    /** How long a request waits for a new keeper to read its keys. */
    private static final Duration LOADING_WAIT = Duration.ofSeconds(3);

    /** @param unblock returns the offsets that it has unblocked */
    record Keeper(
            TopicPartition partition,
            IntFunction<CompletionStage<KeyReport>> list,
            Function<Unblocking, CompletionStage<List<Long>>> unblock) {}

    record Found(OrderBy orderBy, List<Keeper> keepers) {}

    CompletionStage<Found> find(KeyOwner owner) {
        return switch (owner.getNameCase()) {
            case GROUP -> ofGroup(GroupName.checked(owner.getGroup()));
            case QUEUE -> CompletableFuture.completedFuture(ofQueue(owner.getQueue()));
            case NAME_NOT_SET -> throw new RefusedException(ErrorCode.INVALID_REQUEST, "name a share group or a queue");
        };
    }

    /** The groups whose settings ask for order by key. */
    List<String> orderedGroups() {
        return metadata.image().groupConfig().keySet().stream()
                .filter(group -> !groups.of(group).orderBy().equals(OrderBy.NONE))
                .sorted()
                .toList();
    }

    /** Finds no keepers for a group that has no order, or has not read yet. */
    CompletionStage<Found> ofGroup(String group) {
        OrderBy orderBy = groups.of(group).orderBy();
        if (orderBy.equals(OrderBy.NONE)) return CompletableFuture.completedFuture(new Found(orderBy, List.of()));
        return offsets.shares(group).thenApply(known -> {
            Refusal why = known.why();
            if (why != null && why.code() != ErrorCode.GROUP_ID_NOT_FOUND) throw new RefusedException(why);
            List<Keeper> keepers = new ArrayList<>();
            for (TopicIdPartition id : TopicIdPartitions.each(known.partitions())) {
                String topic = metadata.image().topicNames().get(id.topic());
                ShareKey share = new ShareKey(group, id);
                if (topic != null)
                    keepers.add(new Keeper(
                            new TopicPartition(topic, id.partition()),
                            countMax -> list(share, countMax),
                            which -> unblock(share, which)));
            }
            return new Found(orderBy, keepers);
        });
    }

    private Found ofQueue(String name) {
        MetadataImage image = metadata.image();
        TopicImage topic = QueueConfig.find(image, name)
                .orElseThrow(() -> new RefusedException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no durable queue \"" + name + "\""));
        Keeper keeper = new Keeper(
                new TopicPartition(topic.name(), 0),
                countMax -> queues.ask(topic.id(), new KeeperRequest.ListKeys(countMax))
                        .thenApply(reply -> ((KeeperReply.KeysListed) reply).report()),
                which -> queues.ask(topic.id(), new KeeperRequest.Unblock(which))
                        .thenApply(reply -> ((KeeperReply.Unblocked) reply).offsets()));
        QueueConfig queue = QueueConfig.of(topic).orElseThrow();
        return new Found(QueuePolicies.effective(queue, image.policies()).orderBy(), List.of(keeper));
    }

    private CompletionStage<KeyReport> list(ShareKey share, int countMax) {
        return Stages.retry(
                () -> shares.<ShareReply.KeysListed>ask(share, replyTo -> new ShareCommand.ListKeys(countMax, replyTo))
                        .thenApply(ShareReply.KeysListed::report),
                (report, failure) -> report != null && report.isLoading(),
                RETRY_PAUSE,
                LOADING_WAIT,
                executor);
    }

    private CompletionStage<List<Long>> unblock(ShareKey share, Unblocking which) {
        return Stages.retry(
                        () -> shares.<ShareReply.Unblocked>ask(
                                share, replyTo -> new ShareCommand.Unblock(which, replyTo)),
                        (reply, failure) -> reply != null && reply.why() != null,
                        RETRY_PAUSE,
                        LOADING_WAIT,
                        executor)
                .thenApply(reply -> {
                    if (reply.why() != null) throw new RefusedException(reply.why());
                    return reply.offsets();
                });
    }
}
