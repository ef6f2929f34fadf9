package akkord.actors.controller;

import static akkord.actors.controller.Outcomes.refuse;

import akkord.actors.controller.ControllerEvent.ConfigsChanged;
import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.config.BrokerBalanceKeys;
import akkord.protocol.config.BrokerConfigSchema;
import akkord.protocol.config.GroupConfig;
import akkord.protocol.config.GroupConfigSchema;
import akkord.protocol.config.RestoreSteps;
import akkord.protocol.config.TieredTopics;
import akkord.protocol.config.TopicConfigSchema;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.ConfigChange;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.group.GroupName;
import akkord.protocol.memory.core.HeapSize;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Changes the settings of topics and groups, and the dynamic settings of nodes. */
final class AlterConfigsHandler implements CommandHandler<AlterConfigs, TopicResults> {

    /** Stands for all nodes. */
    private static final int ALL_NODES = -1;

    /** A topic may have about a dozen settings even if the nodes have no memory for more topics. */
    private static final int SMALL_SETTINGS_BYTES_MAX = 2 << 10;

    private final ControllerRules rules;

    AlterConfigsHandler(ControllerRules rules) {
        this.rules = rules;
    }

    @Override
    public Decision<TopicResults> decide(ControllerState state, AlterConfigs command) {
        Request request = new Request(state, command);
        Outcomes outcomes = new Outcomes(state);
        for (ConfigChange change : command.changes()) {
            String topic = change.topic();
            if (topic != null) outcomes.attempt(topic, null, () -> request.alterTopic(topic, change));
            else if (change.group() != null) outcomes.attemptPlain(change.group(), () -> request.alterGroup(change));
            else outcomes.attemptPlain(nodeName(change), () -> request.alterNode(change));
        }
        ConfigsChanged event = command.validateOnly() ? null : request.event();
        return new Decision<>(event, outcomes.results(event));
    }

    private static @Nullable String nodeName(ConfigChange change) {
        Integer node = change.node();
        return node == null ? null : Integer.toString(node);
    }

    private static void refuseIfInvalid(Optional<Refusal> refusal) {
        refusal.ifPresent(why -> {
            throw new RefusedException(why);
        });
    }

    /** The changes collected for one request. */
    private final class Request {
        private final ControllerState state;
        private final Set<String> repeated;
        private final ConfigEdit topicEdit;
        private final ConfigEdit nodeEdit;
        private final ConfigEdit groupEdit;
        private final Map<String, Map<String, String>> topics = new HashMap<>();
        private final Map<Integer, Map<String, String>> nodes = new HashMap<>();
        private final Map<String, Map<String, String>> groups = new HashMap<>();
        /** The groups of this request that had no settings before. */
        private int newGroups;

        private @Nullable PartitionBudget budget;

        Request(ControllerState state, AlterConfigs command) {
            this.state = state;
            this.repeated = Outcomes.repeated(
                    command.changes().stream().map(Request::resource).toList());
            this.topicEdit = new ConfigEdit(
                    TopicConfigSchema::key, key -> TopicConfigSchema.effectiveText(key, Map.of(), rules.settings()));
            this.nodeEdit = new ConfigEdit(
                    BrokerConfigSchema::key, key -> rules.settings().text(key.name()));
            this.groupEdit = new ConfigEdit(
                    GroupConfigSchema::key, key -> GroupConfigSchema.effectiveText(key, Map.of(), rules.settings()));
        }

        private static String resource(ConfigChange change) {
            if (change.topic() != null) return "topic " + change.topic();
            return change.group() != null ? "group " + change.group() : "node " + change.node();
        }

        TopicImage alterTopic(String name, ConfigChange change) {
            checkOnce(change);
            TopicImage topic = state.topics().get(name);
            if (topic == null) throw refuse(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic " + name);
            checkNames(change);
            Map<String, String> settings = topicEdit.apply(topic.config(), change);
            refuseIfInvalid(TopicConfigSchema.validate(settings));
            QueueTopics.check(state, name, topic.partitions().size(), settings);
            RoutingChecks.check(settings, topic.partitions().size());
            refuseIfInvalid(TieredTopics.validate(topic.config(), settings, rules.settings()));
            long bytes = HeapSize.of(settings);
            if (bytes > SMALL_SETTINGS_BYTES_MAX && bytes > HeapSize.of(topic.config())) {
                if (budget == null) budget = new PartitionBudget(rules, state);
                budget.takeMemory(new MetadataSize().changeSettings(topic.config(), settings));
            }
            if (!settings.equals(topic.config())) topics.put(name, settings);
            return topic;
        }

        void alterNode(ConfigChange change) {
            checkOnce(change);
            Integer node = change.node();
            if (node == null) throw refuse(ErrorCode.INVALID_REQUEST, "a change names no topic, node or group");
            if (node != ALL_NODES && !state.nodes().containsKey(node))
                throw refuse(ErrorCode.INVALID_REQUEST, "there is no node " + node);
            Map<String, String> present = state.nodeConfig().getOrDefault(node, Map.of());
            Map<String, String> settings =
                    new HashMap<>(nodeEdit.apply(present, keepingPauseAndDrain(present, change)));
            refuseIfInvalid(BrokerConfigSchema.validateDynamic(settings));
            refuseIfInvalid(rules.settings().validateBounds(settings));
            if (node != ALL_NODES) refuseIfInvalid(BrokerBalanceKeys.validateForOneNode(settings.keySet()));
            settings.remove(RestoreSteps.KEY, "");
            if (!settings.equals(present)) nodes.put(node, Map.copyOf(settings));
        }

        /** Keeps the balancer's pause and drain settings when a tool that does not know them replaces all settings. */
        private static ConfigChange keepingPauseAndDrain(Map<String, String> present, ConfigChange change) {
            if (!change.replaceAll()) return change;
            List<ConfigOp> ops = new ArrayList<>(change.ops());
            for (String name : List.of(BalanceSettings.PAUSED, BalanceSettings.DRAINED))
                if (present.containsKey(name)
                        && ops.stream().noneMatch(op -> op.name().equals(name)))
                    ops.add(new ConfigOp(name, ConfigOp.Kind.SET, present.get(name)));
            return new ConfigChange(null, change.node(), true, ops);
        }

        /** A group may have settings before it exists. */
        void alterGroup(ConfigChange change) {
            checkOnce(change);
            String group = GroupName.checked(String.valueOf(change.group()));
            for (ConfigOp op : change.ops()) refuseIfInvalid(GroupConfigSchema.validateName(op.name()));
            Map<String, String> present = state.groupConfig().getOrDefault(group, Map.of());
            Map<String, String> settings = groupEdit.apply(present, change);
            refuseIfInvalid(GroupConfigSchema.validate(settings, rules.settings()));
            if (settings.containsKey(GroupConfig.OWNER))
                refuseIfInvalid(Feature.OWNERS.refusalAt(state.featureLevel()));
            if (settings.equals(present)) return;
            int max = rules.limits().groupsWithSettingsMax();
            if (present.isEmpty() && state.groupConfig().size() + newGroups++ >= max)
                throw refuse(
                        ErrorCode.POLICY_VIOLATION,
                        max + " groups have settings of their own already (akkord.controller.groups-with-settings-max):"
                                + " delete those of groups that are no more");
            groups.put(group, settings);
        }

        private void checkOnce(ConfigChange change) {
            if (Stream.of(change.topic(), change.node(), change.group())
                            .filter(Objects::nonNull)
                            .count()
                    > 1) throw refuse(ErrorCode.INVALID_REQUEST, "a change names both a topic and a node or group");
            if (repeated.contains(resource(change)))
                throw refuse(ErrorCode.INVALID_REQUEST, resource(change) + " is named more than once in the request");
        }

        /** Refuses unknown names. Deleting a misspelled setting would otherwise succeed unnoticed. */
        private void checkNames(ConfigChange change) {
            Map<String, String> named = new HashMap<>();
            change.ops().stream()
                    .filter(op -> TopicConfigSchema.key(op.name()).isEmpty())
                    .forEach(op -> named.put(op.name(), ""));
            refuseIfInvalid(TopicConfigSchema.validate(named));
        }

        @Nullable
        ConfigsChanged event() {
            return topics.isEmpty() && nodes.isEmpty() && groups.isEmpty()
                    ? null
                    : new ConfigsChanged(Map.copyOf(topics), Map.copyOf(nodes), clearEligible(), Map.copyOf(groups));
        }

        /**
         * Clears the eligible leader replicas where {@code min.insync.replicas} is lowered, because the leader may now
         * commit records that they lack.
         */
        private List<PartitionChanges> clearEligible() {
            Map<Integer, Map<String, String>> newNodeConfig = new HashMap<>(state.nodeConfig());
            newNodeConfig.putAll(nodes);
            DurabilityDefaults before = new DurabilityDefaults(state.nodes(), state.nodeConfig(), rules.settings());
            DurabilityDefaults after = new DurabilityDefaults(state.nodes(), newNodeConfig, rules.settings());
            Leadership leadership = Leadership.now(state, rules, ReplicaRules.KAFKA);
            ChangedPartitions changed = new ChangedPartitions(state);
            for (TopicImage topic : state.topics().values()) {
                Map<String, String> config = topics.getOrDefault(topic.name(), topic.config());
                for (int number = 0; number < topic.partitions().size(); number++) {
                    PartitionImage partition = topic.partitions().get(number);
                    int former = before.minInSync(topic.config(), partition.replicas(), partition.replicationFactor());
                    int enough = after.minInSync(config, partition.replicas(), partition.replicationFactor());
                    if (enough >= former || !mayLackRecords(partition, enough)) continue;
                    PartitionChange change = leadership.change(topic, partition).clearEligible();
                    changed.put(topic, number, change.result());
                }
            }
            return changed.changes();
        }

        /**
         * If the leader still cannot commit, the eligible replicas lack nothing, and may be the last complete copies.
         */
        private static boolean mayLackRecords(PartitionImage partition, int minInSync) {
            int enough = partition.leastInSync(minInSync);
            boolean mayCommit =
                    partition.hasLeader() && partition.inSyncReplicas().size() >= enough;
            return mayCommit && !partition.eligibleLeaderReplicas().isEmpty();
        }
    }
}
