package akkord.protocol.controller;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.pattern.StatusReply;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.security.Acl;
import akkord.protocol.security.AclFilter;
import akkord.protocol.security.QuotaChange;
import akkord.protocol.security.User;
import akkord.protocol.security.UserChange;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the controller understands. Requests hold several topics because Kafka's do; each is answered for itself. */
public sealed interface ControllerCommand extends ControllerMessage {

    /** Is answered. */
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
     */
    record NewTopic(
            String name,
            int partitions,
            int replicationFactor,
            List<List<Integer>> assignment,
            Map<String, String> config,
            boolean internal) {}

    record DeleteTopics(List<TopicRef> topics, ActorRef<TopicResults> replyTo) implements Question<TopicResults> {}

    /** Which of these topics are known to have been deleted, so that nobody needs their records any more. */
    record FindDeletedTopics(List<TopicId> topics, ActorRef<DeletedTopics> replyTo)
            implements Question<DeletedTopics> {}

    record DeletedTopics(List<TopicId> topics) implements ControllerMessage {}

    /** By name, or by id where {@code name} is null. */
    record TopicRef(@Nullable String name, @Nullable TopicId id) {}

    record CreatePartitions(List<MorePartitions> topics, boolean validateOnly, ActorRef<TopicResults> replyTo)
            implements Question<TopicResults> {}

    /** @param total the new count, all told @param assignment of the new ones, or empty */
    record MorePartitions(String topic, int total, List<List<Integer>> assignment) {}

    record AlterConfigs(List<ConfigChange> changes, boolean validateOnly, ActorRef<TopicResults> replyTo)
            implements Question<TopicResults> {}

    /**
     * Settings of one topic ({@code topic} set), node ({@code node} set; -1 for all nodes) or group ({@code group} set,
     * which need not be there).
     *
     * @param replaceAll drop every setting that is not named in {@code ops} (the old AlterConfigs)
     */
    record ConfigChange(
            @Nullable String topic,
            @Nullable Integer node,
            @Nullable String group,
            boolean replaceAll,
            List<ConfigOp> ops) {

        /** Of a topic or a node. */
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
     * News of a registered node from the membership layer; ignored unless {@code incarnation} is the one that is
     * registered.
     *
     * @param silentMillis for how long nothing was heard of it; 0 while it serves, and where nobody knows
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
     * @param newInSyncReplicas among them the leader
     * @param minInsyncReplicas with fewer in sync the leader commits nothing, as far as it knows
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

    /** @param epoch of the node's process that is known to be in sync; -1 to leave out the check */
    record InSyncMember(int node, long epoch) {}

    /** One outcome for each change, in their order. */
    record AlterPartitionsResult(List<IsrChanged> results) implements ControllerMessage {}

    /**
     * @param image the partition as it is after the change; null where it was refused
     * @param why FENCED_LEADER_EPOCH, INVALID_UPDATE_VERSION: another decision came before;
     *     INELIGIBLE_REPLICA, INVALID_REQUEST, UNKNOWN_TOPIC_ID: will not be made as long as nothing else changes
     */
    record IsrChanged(
            TopicId topic,
            int partition,
            @Nullable PartitionImage image,
            @Nullable Refusal why) {}

    /**
     * A node tells what has become of replicas of its own. Answered like {@link AlterPartitions}, one outcome for each
     * report: the partition as it is by then, recorded for good where the report changed it.
     *
     * @param nodeEpoch of the reporting node
     */
    record ReportReplicas(
            int node, long nodeEpoch, List<ReplicaReport> reports, ActorRef<AlterPartitionsResult> replyTo)
            implements Question<AlterPartitionsResult> {}

    /** @param leaderEpoch the latest that the replica knows */
    record ReplicaReport(TopicId topic, int partition, int leaderEpoch, ReplicaNews news)
            implements ControllerMessage {}

    /** What may become of a replica while its node is up. */
    enum ReplicaNews {
        /** Its log can neither be read nor written. */
        OFFLINE,
        /** Nothing more can be written, for example because the disk is full. */
        CANNOT_WRITE,
        /** Its log was closed and opened again, and everything that counted as stored is there. */
        REOPENED,
        /** The same, and some of it is not. */
        REOPENED_WITH_LOSSES,
        /** Its log holds what was never written, and is to be copied anew if others have everything. */
        DAMAGED
    }

    /** Elect leaders now. @param partitions empty: all that can be @param unclean also replicas that may lack records */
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

    /** Leaves it to the balancer again where the replicas of a topic are. */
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

    record AlterUsers(List<UserChange> changes, ActorRef<SecurityResults> replyTo)
            implements Question<SecurityResults> {}

    /** Changes nothing in a cluster that has a user. */
    record CreateFirstUser(User user, ActorRef<SecurityResults> replyTo) implements Question<SecurityResults> {}

    record CreateAcls(List<Acl> acls, ActorRef<SecurityResults> replyTo) implements Question<SecurityResults> {}

    /** Deletes as many as one answer can name, those that allow first; see {@link SecurityResults#more}. */
    record DeleteAcls(List<AclFilter> filters, ActorRef<SecurityResults> replyTo)
            implements Question<SecurityResults> {}

    record AlterQuotas(List<QuotaChange> changes, boolean validateOnly, ActorRef<SecurityResults> replyTo)
            implements Question<SecurityResults> {}

    /**
     * One outcome for each thing asked, in its order.
     *
     * @param version the metadata version that shows them
     * @param more further ACLs match: ask again
     */
    record SecurityResults(List<SecurityResult> results, long version, boolean more) implements ControllerMessage {
        /** Of a command and of its answer, as estimated: half of a frame between nodes. */
        public static final int BYTES_MAX = 128 << 10;
    }

    /** @param why null when it was done @param deleted the ACLs that a filter has matched */
    record SecurityResult(@Nullable Refusal why, List<Acl> deleted) {
        public static final SecurityResult DONE = new SecurityResult(null, List.of());

        public static SecurityResult refused(Refusal why) {
            return new SecurityResult(why, List.of());
        }
    }

    /** From now on send {@link MetadataUpdate}s there, beginning with the whole image. */
    record Subscribe(int nodeId, ActorRef<MetadataUpdate> subscriber) implements ControllerCommand {}

    /** One outcome for each thing asked, in its order. */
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
