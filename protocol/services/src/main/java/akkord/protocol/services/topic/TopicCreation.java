package akkord.protocol.services.topic;

import akka.actor.typed.ActorSystem;
import akka.pattern.Patterns;
import akkord.protocol.config.TopicName;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.CreateTopics;
import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.controller.ControllerCommand.TopicResult;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.PartitionView.Role;
import akkord.protocol.services.common.LocalLeaders;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Creates topics, on request or on first use, and waits until they are ready. */
public final class TopicCreation {

    private final ActorSystem<?> system;
    private final TopicContext context;
    private final LocalLeaders led;
    private final GatheredCreations gathered = new GatheredCreations(topics -> create(topics, false));

    public TopicCreation(ActorSystem<?> system, TopicContext context) {
        this.system = system;
        this.context = context;
        this.led = context.leaders();
    }

    /** The topic; made first if there is none and the node makes topics on first use. */
    public CompletionStage<TopicImage> existingOrNew(String name) {
        Optional<TopicImage> existing = context.metadata().image().topic(name);
        if (existing.isPresent()) return opened(existing.get());
        if (!context.settings().now().autoCreateTopics()
                || TopicName.refusal(name).isPresent())
            return CompletableFuture.completedFuture(name).thenApply(led::topic);
        return orExisting(new NewTopic(name, -1, -1, List.of(), Map.of(), false));
    }

    /** @throws RefusedException if it does not exist */
    public CompletionStage<TopicImage> existing(String name) {
        return opened(led.topic(name));
    }

    /**
     * Creates a topic that the node itself needs, with the default number of partitions and {@link #growing} replicas. Returns a topic that
     * was created concurrently, which may have other settings.
     */
    public CompletionStage<TopicImage> orExisting(String name, Map<String, String> config) {
        return orExisting(growing(name, -1, 0, config, false));
    }

    /** As {@link #orExisting}, with one partition, for topics that come in thousands. Concurrent calls share requests. */
    public CompletionStage<TopicImage> oneOfMany(String name, Map<String, String> config) {
        return gathered.create(growing(name, 1, 0, config, false))
                .thenCompose(result -> createdOrExisting(name, result));
    }

    /** As {@link #orExisting}, for a topic that the cluster keeps for itself. */
    public CompletionStage<TopicImage> internal(String name, int partitions, Map<String, String> config) {
        return orExisting(growing(name, partitions, 0, config, true));
    }

    /**
     * A topic that gains replicas as nodes join.
     *
     * @param replicas the goal; 0 for {@code default.replication.factor}
     */
    NewTopic growing(String name, int partitions, int replicas, Map<String, String> config, boolean internal) {
        if (replicas == 0) return new NewTopic(name, partitions, -1, List.of(), config, internal);
        int now = Math.max(
                1, Math.min(replicas, context.metadata().image().nodes().size()));
        return new NewTopic(name, partitions, now, List.of(), config, internal, replicas);
    }

    private CompletionStage<TopicImage> orExisting(NewTopic topic) {
        return create(topic, false).thenCompose(result -> createdOrExisting(topic.name(), result));
    }

    private CompletionStage<TopicImage> createdOrExisting(String name, TopicResult result) {
        Refusal why = result.why();
        if (why != null && why.code() != ErrorCode.TOPIC_ALREADY_EXISTS) throw new RefusedException(why);
        return serving(name, result.version());
    }

    /**
     * Waits for local replicas that are not open yet, as after the topic's creation or the node's start. An offline replica is left
     * for the write to report.
     */
    private CompletionStage<TopicImage> opened(TopicImage topic) {
        boolean allThere = true;
        // Looks up every replica, because a starting node opens those next that were looked up.
        for (int number = 0; number < topic.partitions().size(); number++)
            if (topic.partitions().get(number).leader() == context.nodeId()) allThere &= role(topic, number) != null;
        if (allThere) return CompletableFuture.completedFuture(topic);
        return servingHere(
                topic.name(),
                EnumSet.of(Role.LEADER, Role.OFFLINE),
                System.nanoTime() + context.servesWithin().toNanos());
    }

    /** Asks the controller to create the topic. */
    CompletionStage<TopicResult> create(NewTopic topic, boolean validateOnly) {
        return create(List.of(topic), validateOnly).thenApply(results -> results.get(0));
    }

    private CompletionStage<List<TopicResult>> create(List<NewTopic> topics, boolean validateOnly) {
        return context.controller()
                .<TopicResults>ask(replyTo -> new CreateTopics(topics, validateOnly, replyTo))
                .thenApply(TopicResults::results);
    }

    /** The topic as this node knows it, once it knows {@code version} and all its partitions serve. */
    CompletionStage<TopicImage> serving(String name, long version) {
        long deadline = System.nanoTime() + context.servesWithin().toNanos();
        return context.metadata()
                .await(
                        image -> image.version() >= version
                                && image.topic(name)
                                        .filter(TopicCreation::isLed)
                                        .isPresent(),
                        context.servesWithin())
                .thenCompose(image -> servingEverywhere(name, image.version(), deadline))
                .thenCompose(others -> servingHere(name, EnumSet.of(Role.LEADER), deadline));
    }

    private CompletionStage<Void> servingEverywhere(String name, long version, long deadlineNanos) {
        return context.metadata()
                .awaitServingEverywhere(version, List.of(name), Duration.ofNanos(deadlineNanos - System.nanoTime()))
                .exceptionally(late -> {
                    throw notServing(name);
                });
    }

    private static RefusedException notServing(String name) {
        return new RefusedException(
                ErrorCode.REQUEST_TIMED_OUT,
                "topic \"" + name + "\" is created, but not all of its partitions serve yet");
    }

    /** The image of at least {@code version}. */
    CompletionStage<MetadataImage> known(ControllerCommand.TopicResult result) {
        return context.metadata().await(image -> image.version() >= result.version(), context.servesWithin());
    }

    /** Polls until each partition led here has one of the roles, since replicas send no notification. */
    private CompletionStage<TopicImage> servingHere(String name, Set<Role> ready, long deadlineNanos) {
        TopicImage topic = led.topic(name);
        if (allHave(ready, topic)) return CompletableFuture.completedFuture(topic);
        if (System.nanoTime() - deadlineNanos > 0) throw notServing(name);
        return Patterns.after(
                context.servesCheckInterval(), system.classicSystem(), () -> servingHere(name, ready, deadlineNanos));
    }

    private boolean allHave(Set<Role> roles, TopicImage topic) {
        for (int number = 0; number < topic.partitions().size(); number++) {
            boolean here = topic.partitions().get(number).leader() == context.nodeId();
            if (here && !roles.contains(role(topic, number))) return false;
        }
        return true;
    }

    /** Null if the replica is not open. A replica of a deleted topic of the same name does not count. */
    private @Nullable Role role(TopicImage topic, int number) {
        LocalPartition local = context.partitions().find(new TopicPartition(topic.name(), number));
        PartitionView view = local == null ? null : local.view();
        return view != null && view.topicId().equals(topic.id()) ? view.role() : null;
    }

    private static boolean isLed(TopicImage topic) {
        return topic.partitions().stream().noneMatch(partition -> partition.leader() == PartitionImage.NO_LEADER);
    }
}
