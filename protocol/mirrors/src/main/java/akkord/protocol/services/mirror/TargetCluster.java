package akkord.protocol.services.mirror;

import akka.actor.typed.ActorRef;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.TopicResult;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.controller.MirrorStep;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.DescribeMirrorRequest;
import akkord.protocol.grpc.v1.MirrorOnNode;
import akkord.protocol.grpc.v1.MirrorPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.time.Stages;
import com.google.common.collect.Lists;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The blocking calls of mirrors to their own cluster. A failure is a {@link RefusedException}, or the exception of the call. */
final class TargetCluster {

    /** Keeps a command within a message between nodes. */
    static final int STEPS_PER_COMMAND = 500;

    static final int TOPICS_PER_COMMAND = 50;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long NODE_TIMEOUT_MILLIS = 3_000;

    private final MirrorContext context;
    private final Function<String, MirrorOnNode> here;

    /** @param here this node's part of a mirror, by its name */
    TargetCluster(MirrorContext context, Function<String, MirrorOnNode> here) {
        this.context = context;
        this.here = here;
    }

    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopping) {
            throw interrupted();
        } catch (ExecutionException | TimeoutException failed) {
            Throwable cause = Stages.cause(failed);
            throw cause instanceof RuntimeException unchecked
                    ? unchecked
                    : new RefusedException(GrpcStatuses.refusal(cause));
        }
    }

    static void sleep(long millis) {
        try {
            Thread.sleep(Math.max(0, millis));
        } catch (InterruptedException stopping) {
            throw interrupted();
        }
    }

    private static RefusedException interrupted() {
        Thread.currentThread().interrupt();
        return new RefusedException(ErrorCode.LEADER_NOT_AVAILABLE, "the node is stopping; ask another");
    }

    /** Returns once this node's image shows the changes. */
    List<TopicResult> ask(Function<ActorRef<TopicResults>, ControllerCommand> command) {
        List<TopicResult> results = await(context.controller().ask(command)).results();
        long version = results.stream().mapToLong(TopicResult::version).max().orElse(0);
        await(context.metadata().await(image -> image.version() >= version, TIMEOUT));
        return results;
    }

    /** As {@link #ask}, and throws the first refusal. */
    void change(Function<ActorRef<TopicResults>, ControllerCommand> command) {
        for (TopicResult result : ask(command)) {
            Refusal why = result.why();
            if (why != null) throw new RefusedException(why);
        }
    }

    void store(MirrorImage mirror) {
        change(replyTo -> new ControllerCommand.PutMirror(context.encrypted(mirror), replyTo));
    }

    /** Applies the change to the latest revision, also if the mirror records its ACLs at the same time. */
    void update(String name, UnaryOperator<MirrorImage> change) {
        MirrorImage before = context.mirror(name);
        MirrorImage after = change.apply(before);
        if (after.equals(before)) return;
        try {
            store(after);
        } catch (RefusedException refused) {
            if (refused.refusal().code() != ErrorCode.NOT_CONTROLLER) throw refused;
            await(context.metadata()
                    .await(image -> !before.equals(image.mirrors().get(name)), TIMEOUT));
            store(change.apply(context.mirror(name)));
        }
    }

    void take(String mirror, List<TopicImage> topics, Function<TopicImage, MirrorStep> step) {
        for (List<MirrorStep> some : Lists.partition(topics.stream().map(step).toList(), STEPS_PER_COMMAND))
            change(replyTo -> new ControllerCommand.AlterMirroredTopics(mirror, List.copyOf(some), replyTo));
    }

    /** Every partition that is not promoted, in order, as its leader sees it; and the notes of all nodes. */
    MirrorOnNode measure(String mirror) {
        MetadataImage image = context.metadata().image();
        DescribeMirrorRequest request =
                DescribeMirrorRequest.newBuilder().setName(mirror).build();
        Map<Integer, CompletableFuture<MirrorOnNode>> asked = new HashMap<>();
        for (NodeImage node : image.nodes().values())
            if (node.id() != context.nodeId() && node.status() != NodeStatus.DOWN)
                asked.put(
                        node.id(),
                        context.peers()
                                .apply(node)
                                .measureNode(request)
                                .toCompletableFuture()
                                .exceptionally(unreachable -> MirrorOnNode.getDefaultInstance())
                                .completeOnTimeout(
                                        MirrorOnNode.getDefaultInstance(), NODE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
        asked.put(context.nodeId(), CompletableFuture.completedFuture(here.apply(mirror)));
        MirrorOnNode.Builder all = MirrorOnNode.newBuilder();
        Map<TopicPartition, MirrorPartition> reported = new HashMap<>();
        asked.forEach((node, answer) -> {
            MirrorOnNode part = await(answer);
            all.addAllNotes(part.getNotesList());
            for (MirrorPartition partition : part.getPartitionsList()) {
                TopicPartition key = key(partition);
                if (image.partition(key).filter(known -> known.leader() == node).isPresent())
                    reported.put(key, partition);
            }
        });
        for (TopicImage topic : context.topicsOf(mirror))
            if (topic.isReadOnly())
                for (TopicPartition partition : MirrorContext.partitionsOf(List.of(topic)))
                    all.addPartitions(reported.computeIfAbsent(partition, missing -> unreported(topic, missing)));
        return all.build();
    }

    static TopicPartition key(MirrorPartition partition) {
        return new TopicPartition(partition.getTopic(), partition.getPartition());
    }

    private static MirrorPartition unreported(TopicImage topic, TopicPartition partition) {
        MirroredTopic.Stop stop =
                Objects.requireNonNull(topic.mirror()).stopped().get(partition.partition());
        return MirrorPartition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setEndOffset(-1)
                .setSourceEndOffset(-1)
                .setState(stop == null ? MirrorPartition.State.STATE_WAITING : MirrorPartition.State.STATE_STOPPED)
                .setProblem(stop == null ? "it has no leader here that answers" : stop.sentence())
                .build();
    }
}
