package akkord.protocol.controller;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.pattern.StatusReply;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.policy.HostPolicy;
import akkord.protocol.security.Acl;
import akkord.protocol.security.AclFilter;
import akkord.protocol.security.QuotaChange;
import akkord.protocol.security.Requester;
import akkord.protocol.security.User;
import akkord.protocol.security.UserChange;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The controller's commands. As in Kafka, a request may hold several topics, and each gets its own result. */
public sealed interface ControllerCommand extends ControllerMessage {

    /** A command that has a reply. */
    sealed interface Question<R> extends ControllerCommand {

        ActorRef<R> replyTo();
    }

    /** @param validateOnly check everything, change nothing */
    record CreateTopics(List<NewTopic> topics, boolean validateOnly, ActorRef<TopicResults> replyTo)
            implements Question<TopicResults> {}

    /**
     * A topic to be made.
     *
     * @param partitions -1: the default
     * @param replicationFactor -1: the default
     * @param assignment replicas by partition, or empty: the controller chooses
     * @param replicasWanted the number of replicas to gain as nodes join, or 0
     */
    record NewTopic(
            String name,
            int partitions,
            int replicationFactor,
            List<List<Integer>> assignment,
            Map<String, String> config,
            boolean internal,
            int replicasWanted) {

        /** A topic that keeps its number of replicas. */
        public NewTopic(
                String name,
                int partitions,
                int replicationFactor,
                List<List<Integer>> assignment,
                Map<String, String> config,
                boolean internal) {
            this(name, partitions, replicationFactor, assignment, config, internal, 0);
        }
    }

    record DeleteTopics(List<TopicRef> topics, ActorRef<TopicResults> replyTo) implements Question<TopicResults> {}

    /**
     * Asks which of these topics are known to have been deleted, so that their logs can be removed.
     *
     * @param haveExisted the journal shows that the topics have existed, so each that is absent was deleted, however long ago. An older
     *     controller ignores it
     */
    record FindDeletedTopics(List<TopicId> topics, boolean haveExisted, ActorRef<DeletedTopics> replyTo)
            implements Question<DeletedTopics> {

        public FindDeletedTopics(List<TopicId> topics, ActorRef<DeletedTopics> replyTo) {
            this(topics, false, replyTo);
        }
    }

    record DeletedTopics(List<TopicId> topics) implements ControllerMessage {}

    /** By name, or by id where {@code name} is null. */
    record TopicRef(@Nullable String name, @Nullable TopicId id) {}

    record CreatePartitions(List<MorePartitions> topics, boolean validateOnly, ActorRef<TopicResults> replyTo)
            implements Question<TopicResults> {}

    /** @param total the new count, all told @param assignment of the new ones, or empty */
    record MorePartitions(
            String topic,
            int total,
            List<List<Integer>> assignment,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String mirror) {

        /** For a topic that no mirror copies. Only its mirror may add partitions to another. */
        public MorePartitions(String topic, int total, List<List<Integer>> assignment) {
            this(topic, total, assignment, null);
        }
    }

    record AlterConfigs(List<ConfigChange> changes, boolean validateOnly, ActorRef<TopicResults> replyTo)
            implements Question<TopicResults> {}

    /**
     * Changes the settings of one topic ({@code topic} set), node ({@code node} set; -1 for all nodes) or group ({@code
     * group} set; the group need not exist).
     *
     * @param replaceAll drop every setting that is not named in {@code ops} (the old AlterConfigs)
     */
    record ConfigChange(
            @Nullable String topic,
            @Nullable Integer node,
            @Nullable String group,
            boolean replaceAll,
            List<ConfigOp> ops) {

        /** For a topic or a node. */
        public ConfigChange(@Nullable String topic, @Nullable Integer node, boolean replaceAll, List<ConfigOp> ops) {
            this(topic, node, null, replaceAll, ops);
        }

        public static ConfigChange ofGroup(String group, boolean replaceAll, List<ConfigOp> ops) {
            return new ConfigChange(null, null, group, replaceAll, ops);
        }
    }

    /** One change of one setting. */
    record ConfigOp(String name, Kind kind, @Nullable String value) {
        public enum Kind {
            SET,
            DELETE,
            APPEND,
            SUBTRACT
        }
    }

    /** A node that starts, or whose endpoints changed. Answers the cluster id, or why it may not join. */
    record RegisterNode(NodeImage node, @Nullable String expectedClusterId, ActorRef<StatusReply<String>> replyTo)
            implements Question<StatusReply<String>> {}

    /**
     * A registered node's status from the membership layer. Ignored unless {@code incarnation} is the registered one.
     *
     * @param silentMillis how long the node has been unreachable; 0 while it serves, or if that is unknown
     */
    record ReportNodeStatus(
            int node, String incarnation, NodeStatus status, long silentMillis, ActorRef<StatusReply<Done>> replyTo)
            implements Question<StatusReply<Done>> {}

    /**
     * A leader's node asks that the in-sync replicas of some partitions become others. Each change is made only if
     * the node leads in that leader epoch and nothing of the partition has changed since that partition epoch.
     *
     * @param nodeEpoch of the asking node
     */
    record AlterPartitions(int node, long nodeEpoch, List<IsrChange> changes, ActorRef<AlterPartitionsResult> replyTo)
            implements Question<AlterPartitionsResult> {}

    /**
     * @param newInSyncReplicas must include the leader
     * @param minInsyncReplicas the leader's current minimum; with fewer replicas in sync it commits nothing
     */
    record IsrChange(
            TopicId topic,
            int partition,
            int leaderEpoch,
            int partitionEpoch,
            List<InSyncMember> newInSyncReplicas,
            int minInsyncReplicas)
            implements ControllerMessage {

        /** The same, with these in sync. */
        public IsrChange of(List<InSyncMember> members) {
            return new IsrChange(topic, partition, leaderEpoch, partitionEpoch, members, minInsyncReplicas);
        }
    }

    /** @param epoch the node epoch of the process that is known to be in sync; -1 skips the check */
    record InSyncMember(int node, long epoch) {}

    /** One outcome for each change, in their order. */
    record AlterPartitionsResult(List<IsrChanged> results) implements ControllerMessage {}

    /**
     * @param image the partition after the change; null if it was refused
     * @param why FENCED_LEADER_EPOCH or INVALID_UPDATE_VERSION if another change came first; INELIGIBLE_REPLICA,
     *     INVALID_REQUEST or UNKNOWN_TOPIC_ID if a retry would fail until something else changes
     */
    record IsrChanged(
            TopicId topic,
            int partition,
            @Nullable PartitionImage image,
            @Nullable Refusal why) {}

    /**
     * A node reports state changes of its replicas. Answered like {@link AlterPartitions}, with one result per report:
     * the partition's current state, which is durable if the report changed it.
     *
     * @param nodeEpoch the reporting node's epoch
     */
    record ReportReplicas(
            int node, long nodeEpoch, List<ReplicaReport> reports, ActorRef<AlterPartitionsResult> replyTo)
            implements Question<AlterPartitionsResult> {}

    /** @param leaderEpoch the latest that the replica knows */
    record ReplicaReport(TopicId topic, int partition, int leaderEpoch, ReplicaNews news)
            implements ControllerMessage {}

    /** The state changes of a replica while its node is up. */
    enum ReplicaNews {
        /** Its log can neither be read nor written. */
        OFFLINE,
        /** Nothing more can be written, for example because the disk is full. */
        CANNOT_WRITE,
        /** Its log was reopened without losing any stored record. */
        REOPENED,
        /** Its log was reopened, and some stored records are lost. */
        REOPENED_WITH_LOSSES,
        /** Its log is corrupt, and should be copied again if other replicas have all records. */
        DAMAGED
    }

    /**
     * Elects leaders now.
     *
     * @param partitions empty for all eligible partitions
     * @param unclean whether replicas that may lack records can be elected
     */
    record ElectLeaders(List<TopicPartition> partitions, boolean unclean, ActorRef<PartitionResults> replyTo)
            implements Question<PartitionResults> {}

    /** Move partitions to other nodes, or, where {@code replicas} is null, call such a move off. */
    record AlterReassignments(List<Reassignment> partitions, ActorRef<PartitionResults> replyTo)
            implements Question<PartitionResults> {}

    /** @param replicas the nodes that shall hold the partition, the preferred leader first */
    record Reassignment(TopicPartition partition, @Nullable List<Integer> replicas) {}

    /** The balancer's moves. Each is made only if nothing of its partition has changed since it was planned. */
    record MovePartitions(List<PartitionMove> moves, ActorRef<PartitionsMoved> replyTo)
            implements Question<PartitionsMoved> {}

    /** @param target as many replicas as the partition has, the preferred leader first */
    record PartitionMove(TopicId topic, int partition, int partitionEpoch, List<Integer> target) {}

    /** @param made for each move, in their order @param version the metadata version that shows them */
    record PartitionsMoved(List<Boolean> made, long version) implements ControllerMessage {}

    /** Lets the balancer place the topic's replicas again. */
    record UnpinTopic(String topic, ActorRef<TopicResults> replyTo) implements Question<TopicResults> {}

    /** One outcome for each partition. */
    record PartitionResults(List<PartitionResult> results) implements ControllerMessage {}

    /** @param why null when it was done */
    record PartitionResult(
            TopicPartition partition, @Nullable Refusal why) {}

    /** Raises the cluster's {@link akkord.protocol.metadata.FeatureLevel}. Sent by {@link FeatureUpgrade} only. */
    record RaiseFeatureLevel(int level, ActorRef<FeatureLevelResult> replyTo) implements Question<FeatureLevelResult> {}

    /** @param why null when the cluster is at that level now */
    record FeatureLevelResult(@Nullable Refusal why) implements ControllerMessage {}

    /** Forget a node that has gone for good. */
    record UnregisterNode(int node, ActorRef<StatusReply<Done>> replyTo) implements Question<StatusReply<Done>> {}

    /** A block of producer ids for a node to hand out, never given twice. */
    record AllocateProducerIds(int node, ActorRef<StatusReply<ProducerIdBlock>> replyTo)
            implements Question<StatusReply<ProducerIdBlock>> {}

    /** The ids {@code first} to {@code first + count - 1}. */
    record ProducerIdBlock(long first, int count) implements ControllerMessage {}

    /** @param requester here and in the next commands: null for a node's own request */
    record AlterUsers(List<UserChange> changes, @Nullable Requester requester, ActorRef<SecurityResults> replyTo)
            implements Question<SecurityResults> {}

    /** Changes nothing in a cluster that has a user. */
    record CreateFirstUser(User user, ActorRef<SecurityResults> replyTo) implements Question<SecurityResults> {}

    record CreateAcls(List<Acl> acls, @Nullable Requester requester, ActorRef<SecurityResults> replyTo)
            implements Question<SecurityResults> {}

    /** Deletes as many as one answer can name, those that allow first; see {@link SecurityResults#more}. */
    record DeleteAcls(List<AclFilter> filters, @Nullable Requester requester, ActorRef<SecurityResults> replyTo)
            implements Question<SecurityResults> {}

    /** Sets policies, and deletes those that have no definition. */
    record AlterPolicies(List<HostPolicy> changes, ActorRef<SecurityResults> replyTo)
            implements Question<SecurityResults> {}

    record AlterQuotas(
            List<QuotaChange> changes,
            boolean validateOnly,
            @Nullable Requester requester,
            ActorRef<SecurityResults> replyTo)
            implements Question<SecurityResults> {}

    /**
     * One result for each item of the request, in order.
     *
     * @param version the metadata version that shows the changes
     * @param more further ACLs are to be deleted, so the request should be repeated
     */
    record SecurityResults(List<SecurityResult> results, long version, boolean more) implements ControllerMessage {
        /** The limit on the estimated size of a command and of its reply: half a frame between nodes. */
        public static final int BYTES_MAX = 128 << 10;
    }

    /** @param why null when it was done @param deleted the ACLs that a filter has matched */
    record SecurityResult(@Nullable Refusal why, List<Acl> deleted) {
        public static final SecurityResult DONE = new SecurityResult(null, List.of());

        public static SecurityResult refused(Refusal why) {
            return new SecurityResult(why, List.of());
        }
    }

    /** Stores a mirror, if its revision is the stored one, or 0 for a new mirror. Answered with one result. */
    record PutMirror(MirrorImage mirror, ActorRef<TopicResults> replyTo) implements Question<TopicResults> {}

    /** Refused while the mirror has a topic that is not promoted. Answered with one result. */
    record DeleteMirror(String name, ActorRef<TopicResults> replyTo) implements Question<TopicResults> {}

    /** Like {@link CreateTopics}, for topics that are read-only from the start. */
    record CreateMirroredTopics(
            String mirror,
            List<NewTopic> topics,
            Map<String, TopicId> sourceIds,
            long nowMillis,
            ActorRef<TopicResults> replyTo)
            implements Question<TopicResults> {}

    /** Takes all steps or none. Answered with one result. */
    record AlterMirroredTopics(String mirror, List<MirrorStep> steps, ActorRef<TopicResults> replyTo)
            implements Question<TopicResults> {}

    /**
     * Subscribes to {@link MetadataUpdate}s, beginning with the whole image.
     *
     * @param stateBytesMax the node's heap for what clients create; 0 from releases before 0.4.0
     */
    record Subscribe(int nodeId, ActorRef<MetadataUpdate> subscriber, long stateBytesMax) implements ControllerCommand {

        public Subscribe(int nodeId, ActorRef<MetadataUpdate> subscriber) {
            this(nodeId, subscriber, 0);
        }
    }

    /** One result for each item of the request, in order. */
    record TopicResults(List<TopicResult> results) implements ControllerMessage {}

    /** @param why null when it was done (or would be, with validateOnly) @param version the metadata version that shows it */
    record TopicResult(
            @Nullable String name,
            @Nullable TopicId id,
            int partitions,
            int replicationFactor,
            long version,
            @Nullable Refusal why) {}
}
