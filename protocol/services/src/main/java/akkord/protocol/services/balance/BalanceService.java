package akkord.protocol.services.balance;

import akka.actor.typed.ActorRef;
import akkord.protocol.balance.BalanceAccess;
import akkord.protocol.balance.BalanceMessage.DescribeBalance;
import akkord.protocol.balance.BalanceMessage.StartBalance;
import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.TopicName;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.TopicResult;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.controller.ControllerCommand.UnpinTopic;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.Balance;
import akkord.protocol.grpc.v1.BalancePlan;
import akkord.protocol.grpc.v1.DescribeBalanceRequest;
import akkord.protocol.grpc.v1.DrainNodeRequest;
import akkord.protocol.grpc.v1.PauseBalanceRequest;
import akkord.protocol.grpc.v1.ResumeBalanceRequest;
import akkord.protocol.grpc.v1.StartBalanceRequest;
import akkord.protocol.grpc.v1.UndrainNodeRequest;
import akkord.protocol.grpc.v1.UnpinTopicRequest;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Pausing and draining are settings of the cluster, kept by the controller; the plan is the balancer's. */
public final class BalanceService implements Balance {
    private static final Duration SHOWN_WITHIN = Duration.ofSeconds(10);
    private static final Duration CHANGE_WITHIN = Duration.ofSeconds(2);

    private final MetadataCache metadata;
    private final ControllerAccess controller;
    private final BalanceAccess balancer;
    private final BrokerSettings file;

    public BalanceService(
            MetadataCache metadata, ControllerAccess controller, BalanceAccess balancer, BrokerSettings file) {
        this.metadata = metadata;
        this.controller = controller;
        this.balancer = balancer;
        this.file = file;
    }

    @Override
    public CompletionStage<BalancePlan> describe(DescribeBalanceRequest in) {
        MetadataImage image = metadata.image();
        List<Integer> drained = in.getDrainedList().stream().distinct().toList();
        drained.forEach(node -> checkRegistered(node, image));
        if (!in.getAwaitChange()) return plan(drained);
        return metadata.await(next -> next.version() > image.version(), CHANGE_WITHIN)
                .exceptionally(unchanged -> image)
                .thenCompose(latest -> plan(drained));
    }

    @Override
    public CompletionStage<BalancePlan> start(StartBalanceRequest in) {
        if (BalanceSettings.of(file, metadata.image().nodeConfig()).paused())
            throw new RefusedException(
                    ErrorCode.POLICY_VIOLATION, "the balancer is paused: run `akkord cluster balance --resume` first");
        return balancer.ask(StartBalance::new).thenApply(BalancePlans::of);
    }

    @Override
    public CompletionStage<BalancePlan> pause(PauseBalanceRequest in) {
        return set(BalanceSettings.PAUSED, ConfigOp.Kind.SET, true);
    }

    @Override
    public CompletionStage<BalancePlan> resume(ResumeBalanceRequest in) {
        return set(BalanceSettings.PAUSED, ConfigOp.Kind.SET, false);
    }

    @Override
    public CompletionStage<BalancePlan> drain(DrainNodeRequest in) {
        MetadataImage image = metadata.image();
        checkRegistered(in.getId(), image);
        checkEnoughAreLeft(in.getId(), image);
        return set(BalanceSettings.DRAINED, ConfigOp.Kind.APPEND, in.getId());
    }

    @Override
    public CompletionStage<BalancePlan> undrain(UndrainNodeRequest in) {
        checkRegistered(in.getId(), metadata.image());
        return set(BalanceSettings.DRAINED, ConfigOp.Kind.SUBTRACT, in.getId());
    }

    @Override
    public CompletionStage<BalancePlan> unpin(UnpinTopicRequest in) {
        TopicName.refusal(in.getTopic()).ifPresent(BalanceService::refuse);
        return change(replyTo -> new UnpinTopic(in.getTopic(), replyTo));
    }

    private CompletionStage<BalancePlan> set(String name, ConfigOp.Kind kind, Object value) {
        return change(replyTo -> new AlterConfigs(BalanceSettings.change(name, kind, value), false, replyTo));
    }

    private CompletionStage<BalancePlan> change(Function<ActorRef<TopicResults>, ControllerCommand> command) {
        return controller
                .ask(command)
                .thenCompose(results -> {
                    TopicResult result = results.results().get(0);
                    if (result.why() != null) refuse(result.why());
                    return metadata.await(image -> image.version() >= result.version(), SHOWN_WITHIN);
                })
                .thenCompose(shown -> plan(List.of()));
    }

    private CompletionStage<BalancePlan> plan(List<Integer> drained) {
        return balancer.ask(replyTo -> new DescribeBalance(drained, replyTo)).thenApply(BalancePlans::of);
    }

    private static void checkRegistered(int node, MetadataImage image) {
        if (!image.nodes().containsKey(node))
            throw new RefusedException(
                    ErrorCode.BROKER_ID_NOT_REGISTERED,
                    "no node " + node + " is registered; the nodes are "
                            + new TreeSet<>(image.nodes().keySet()));
    }

    private void checkEnoughAreLeft(int node, MetadataImage image) {
        Set<Integer> left = new TreeSet<>(image.nodes().keySet());
        left.removeAll(BalanceSettings.of(file, image.nodeConfig()).drained());
        left.remove(node);
        if (left.isEmpty())
            throw new RefusedException(
                    ErrorCode.POLICY_VIOLATION, "no node would be left for replicas: add a node first");
        for (TopicImage topic : image.topics().values())
            for (PartitionImage partition : topic.partitions()) {
                List<Integer> replicas = partition.targetReplicas();
                if (replicas.contains(node) && replicas.size() > left.size())
                    throw new RefusedException(
                            ErrorCode.POLICY_VIOLATION,
                            "topic " + topic.name() + " has " + replicas.size() + " replicas, and only the nodes "
                                    + left + " would be left: add a node first");
            }
    }

    private static void refuse(Refusal why) {
        throw new RefusedException(why);
    }
}
