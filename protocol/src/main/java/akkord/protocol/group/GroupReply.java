package akkord.protocol.group;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replies of a group's coordinator. {@code why} is null on success. */
public sealed interface GroupReply extends GroupMessage {

    /**
     * @param memberId assigned by the coordinator; with MEMBER_ID_REQUIRED, the id to join again with
     * @param members the generation's members, for its leader only
     * @param skipAssignment the leader need not compute an assignment, since nothing has changed
     */
    record Joined(
            @Nullable Refusal why,
            int generation,
            String memberId,
            @Nullable String protocolType,
            @Nullable String protocol,
            String leader,
            boolean skipAssignment,
            List<JoinedMember> members)
            implements GroupReply {

        public static Joined refused(String memberId, Refusal why) {
            return new Joined(why, -1, memberId, null, null, "", false, List.of());
        }
    }

    record JoinedMember(String memberId, @Nullable String instanceId, byte[] metadata) {}

    record Synced(
            @Nullable Refusal why,
            @Nullable String protocolType,
            @Nullable String protocol,
            byte[] assignment) implements GroupReply {

        private static final byte[] NOTHING = {};

        public static Synced refused(Refusal why) {
            return new Synced(why, null, null, NOTHING);
        }
    }

    record HeartbeatSeen(@Nullable Refusal why) implements GroupReply {}

    /**
     * The heartbeat response in a group with server-side assignment.
     *
     * @param heartbeatIntervalMillis the longest time until the next heartbeat
     * @param assignment the partitions that the member may read; null if unchanged
     */
    record ConsumerHeartbeatSeen(
            @Nullable Refusal why,
            String memberId,
            int memberEpoch,
            int heartbeatIntervalMillis,
            @Nullable List<TopicIdPartitions> assignment)
            implements GroupReply {

        public static ConsumerHeartbeatSeen refused(Refusal why) {
            return new ConsumerHeartbeatSeen(why, "", 0, 0, null);
        }
    }

    /** @param members in the order they were asked for; empty when all are refused by {@code why} */
    record Left(@Nullable Refusal why, List<LeaverResult> members) implements GroupReply {}

    record LeaverResult(
            String memberId,
            @Nullable String instanceId,
            @Nullable Refusal why) {}

    /** @param refusals by the offset's index in the request; null where it was committed */
    record OffsetsCommitted(List<@Nullable Refusal> refusals) implements GroupReply {}

    record TransactionEnded(@Nullable Refusal why) implements GroupReply {}

    /**
     * @param offsets only for partitions that have one
     * @param pending the offsets of open transactions, if they were requested; null if there are none
     */
    record OffsetsFetched(
            @Nullable Refusal why,
            List<KnownOffset> offsets,
            @Nullable List<KnownOffset> pending) implements GroupReply {

        public OffsetsFetched(@Nullable Refusal why, List<KnownOffset> offsets) {
            this(why, offsets, null);
        }

        /** Whether no transaction is open that may change them. */
        public boolean settled() {
            return pending == null || pending.isEmpty();
        }
    }

    /** @param leaderEpoch -1: not known */
    record KnownOffset(TopicPartition partition, TopicId topicId, long offset, int leaderEpoch, String metadata) {

        /** Whether {@code image} has another topic under this name. The coordinator may not know of that topic yet. */
        public boolean isOfFormerTopic(MetadataImage image) {
            return !topicId.equals(TopicId.ZERO)
                    && image.topic(partition.topic())
                            .filter(topic -> !topic.id().equals(topicId))
                            .isPresent();
        }
    }

    /** @param refusals by the place of the partition in the request; empty when all are refused by {@code why} */
    record OffsetsDeleted(@Nullable Refusal why, List<@Nullable Refusal> refusals) implements GroupReply {}

    /**
     * @param protocol null until a protocol has been chosen
     * @param revision see {@link GroupRevision}
     */
    record Described(
            GroupType type,
            GroupPhase phase,
            int generation,
            String protocolType,
            @Nullable String protocol,
            List<DescribedMember> members,
            long revision)
            implements GroupReply {}

    /**
     * Describes a group with server-side assignment: a consumer-protocol group or a share group.
     *
     * @param why GROUP_ID_NOT_FOUND also if the group has another type than requested
     */
    record ConsumersDescribed(
            @Nullable Refusal why, GroupPhase phase, int epoch, String assignor, List<DescribedConsumer> members)
            implements GroupReply {

        public static ConsumersDescribed refused(Refusal why) {
            return new ConsumersDescribed(why, GroupPhase.DEAD, 0, "", List.of());
        }
    }

    /**
     * @param assigned the partitions that the member owns, including those it must revoke
     * @param target its target assignment
     * @param classic whether it uses the classic protocol
     */
    record DescribedConsumer(
            String memberId,
            @Nullable String instanceId,
            @Nullable String rackId,
            int memberEpoch,
            String clientId,
            String clientHost,
            List<String> topics,
            @Nullable String regex,
            List<TopicIdPartitions> assigned,
            List<TopicIdPartitions> target,
            boolean classic) {}

    /** @param metadata empty unless the group is stable, like {@code assignment} */
    record DescribedMember(
            String memberId,
            @Nullable String instanceId,
            String clientId,
            String clientHost,
            byte[] metadata,
            byte[] assignment) {}

    /**
     * @param partitions those for which the share group keeps state; some may never have been read
     * @param later whether the one requested partition was added to its topic after the group already knew the topic
     */
    record SharesDescribed(@Nullable Refusal why, GroupPhase phase, List<TopicIdPartitions> partitions, boolean later)
            implements GroupReply {

        public static SharesDescribed refused(Refusal why) {
            return new SharesDescribed(why, GroupPhase.DEAD, List.of(), false);
        }
    }

    record SharesChanged(@Nullable Refusal why) implements GroupReply {}

    record Deleted(@Nullable Refusal why) implements GroupReply {}

    /** Where the coordinator runs. */
    record Located(int node) implements GroupReply {
        /** The reply of a coordinator that is stopping. */
        public static final Located NOWHERE = new Located(-1);
    }
}
