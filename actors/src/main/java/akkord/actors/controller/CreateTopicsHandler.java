package akkord.actors.controller;

import static akkord.actors.controller.Outcomes.refuse;

import akkord.actors.controller.ControllerEvent.TopicsCreated;
import akkord.protocol.config.TieredTopics;
import akkord.protocol.config.TopicConfigSchema;
import akkord.protocol.config.TopicName;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.controller.ControllerCommand.CreateTopics;
import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Creates topics: names, counts, replicas and settings as Kafka checks them. */
final class CreateTopicsHandler implements CommandHandler<CreateTopics, TopicResults> {

    /** Kafka's own topics, whose contents Akkord keeps in its journal, and Akkord's own. */
    private static final Set<String> RESERVED = Set.of(
            "__consumer_offsets",
            "__transaction_state",
            "__share_group_state",
            "__cluster_metadata",
            TopicName.AUDIT_LOG,
            TopicName.LIVE_QUERIES);

    private final ControllerRules rules;

    CreateTopicsHandler(ControllerRules rules) {
        this.rules = rules;
    }

    @Override
    public Decision<TopicResults> decide(ControllerState state, CreateTopics command) {
        int topicsMax = rules.limits().topicsPerRequestMax();
        if (command.topics().size() > topicsMax) return tooMany(command, topicsMax);
        Request request = new Request(state, command);
        Outcomes outcomes = new Outcomes(state);
        command.topics().forEach(topic -> outcomes.attempt(topic.name(), null, () -> request.create(topic)));
        boolean changes = !command.validateOnly() && !request.created.isEmpty();
        TopicsCreated event = changes ? new TopicsCreated(List.copyOf(request.created)) : null;
        return new Decision<>(event, outcomes.results(event));
    }

    private static Decision<TopicResults> tooMany(CreateTopics command, int topicsMax) {
        String sentence = "a request may create " + topicsMax + " topics, not "
                + command.topics().size() + ": split it";
        return Decision.nothing(Outcomes.allRefused(
                command.topics(), NewTopic::name, new Refusal(ErrorCode.POLICY_VIOLATION, sentence)));
    }

    /** The topics created by one request. Later topics are checked against the earlier ones. */
    private final class Request {
        private final ControllerState state;
        private final Set<String> repeated;
        private final boolean validatesOnly;
        private final Map<String, String> namesByCollisionKey = new HashMap<>();
        private final ReplicaPlacement placement;
        private final PartitionBudget budget;
        private final List<TopicImage> created = new ArrayList<>();

        Request(ControllerState state, CreateTopics command) {
            this.state = state;
            this.validatesOnly = command.validateOnly();
            this.repeated = Outcomes.repeated(
                    command.topics().stream().map(NewTopic::name).toList());
            if (command.topics().stream().anyMatch(topic -> TopicName.canCollide(topic.name())))
                for (String name : state.topics().keySet()) namesByCollisionKey.put(TopicName.collisionKey(name), name);
            this.placement = ReplicaPlacement.of(state, rules);
            this.budget = new PartitionBudget(rules, state);
        }

        TopicImage create(NewTopic topic) {
            checkName(topic);
            TopicConfigSchema.validate(topic.config())
                    .or(() -> TieredTopics.validate(Map.of(), topic.config(), rules.settings()))
                    .ifPresent(refusal -> {
                        throw new RefusedException(refusal);
                    });
            RoutingChecks.check(topic.config(), partitionCount(topic));
            List<List<Integer>> replicas = topic.assignment().isEmpty() ? place(topic) : assigned(topic);
            QueueTopics.check(state, topic.name(), replicas.size(), topic.config());
            Set<Integer> live = state.liveNodes();
            List<PartitionImage> partitions = replicas.stream()
                    .map(nodes -> Leadership.first(nodes, live)
                            .withPinned(!topic.assignment().isEmpty()))
                    .toList();
            TopicImage image = new TopicImage(
                            topic.name(), rules.topicIds().get(), topic.internal(), topic.config(), partitions)
                    .withReplicasWanted(replicasWanted(topic));
            if (!PartitionBudget.isExempt(image, partitions.size())) budget.takeMemory(image);
            if (!validatesOnly) MirrorHandlers.checkNotOfSite(state, image);
            namesByCollisionKey.put(TopicName.collisionKey(topic.name()), topic.name());
            created.add(image);
            return image;
        }

        /** The goal of a queue or an internal topic is not recorded, so that it follows the setting. */
        private int replicasWanted(NewTopic topic) {
            boolean takesDefault =
                    topic.replicationFactor() == -1 && topic.assignment().isEmpty();
            boolean followsSetting = topic.internal() || topic.config().containsKey(TopicSettings.QUEUE_KEY);
            return takesDefault && !followsSetting
                    ? rules.settings().defaultReplicationFactor()
                    : topic.replicasWanted();
        }

        private void checkName(NewTopic topic) {
            String name = topic.name();
            TopicName.refusal(name).ifPresent(refusal -> {
                throw new RefusedException(refusal);
            });
            if (repeated.contains(name))
                throw refuse(ErrorCode.INVALID_REQUEST, "topic " + name + " is named more than once in the request");
            if (state.topics().containsKey(name))
                throw refuse(ErrorCode.TOPIC_ALREADY_EXISTS, "topic " + name + " already exists");
            if (RESERVED.contains(name) && !topic.internal())
                throw refuse(ErrorCode.POLICY_VIOLATION, "topic name " + name + " is reserved; choose another");
            if (!topic.internal() && InternalTopics.wouldBlock(name, topic.config()))
                throw refuse(
                        ErrorCode.INVALID_TOPIC_EXCEPTION,
                        "topic name " + name + " is reserved for an internal topic; choose another");
            String other = namesByCollisionKey.get(TopicName.collisionKey(name));
            if (other != null)
                throw refuse(
                        ErrorCode.INVALID_TOPIC_EXCEPTION,
                        "topic " + name + " collides with topic " + other
                                + ": names must differ in more than '.' and '_'");
        }

        private int partitionCount(NewTopic topic) {
            if (!topic.assignment().isEmpty()) return topic.assignment().size();
            return topic.partitions() == -1 ? rules.settings().numPartitions() : topic.partitions();
        }

        private List<List<Integer>> place(NewTopic topic) {
            int partitions = partitionCount(topic);
            int replicas = topic.replicationFactor() == -1
                    ? Math.max(
                            1,
                            Math.min(
                                    rules.settings().defaultReplicationFactor(),
                                    state.nodes().size()))
                    : topic.replicationFactor();
            if (partitions < 1)
                throw refuse(
                        ErrorCode.INVALID_PARTITIONS,
                        "topic " + topic.name() + " needs at least 1 partition, not " + partitions);
            checkReplicationFactor(topic.name(), replicas);
            budget.take(topic.name(), partitions);
            return placement.place(partitions, replicas);
        }

        private void checkReplicationFactor(String name, int replicas) {
            int nodes = state.nodes().size();
            if (replicas < 1)
                throw refuse(
                        ErrorCode.INVALID_REPLICATION_FACTOR,
                        "topic " + name + " needs a replication factor of at least 1, not " + replicas);
            if (replicas > nodes)
                throw refuse(
                        ErrorCode.INVALID_REPLICATION_FACTOR,
                        "replication factor " + replicas + " of topic " + name + " is larger than the number of nodes, "
                                + nodes);
        }

        private List<List<Integer>> assigned(NewTopic topic) {
            List<List<Integer>> assignment = topic.assignment();
            int replicas = assignment.get(0).size();
            if (topic.partitions() != -1 && topic.partitions() != assignment.size())
                throw refuse(
                        ErrorCode.INVALID_REQUEST,
                        "topic " + topic.name() + " is to have " + topic.partitions() + " partitions, but replicas are"
                                + " given for " + assignment.size() + "; leave the count at -1");
            if (topic.replicationFactor() != -1 && topic.replicationFactor() != replicas)
                throw refuse(
                        ErrorCode.INVALID_REQUEST,
                        "topic " + topic.name() + " is to have replication factor " + topic.replicationFactor()
                                + ", but " + replicas + " replicas are given; leave the factor at -1");
            ReplicaAssignments.check(assignment, 0, replicas, state);
            budget.take(topic.name(), assignment.size());
            return assignment.stream().map(List::copyOf).toList();
        }
    }
}
