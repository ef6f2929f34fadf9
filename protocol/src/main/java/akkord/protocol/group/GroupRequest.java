package akkord.protocol.group;

import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.security.AclSubject;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The requests to a group's coordinator. Byte arrays are the members' own data, and are decoded only for logging. */
public sealed interface GroupRequest {

    /**
     * @param memberId empty for a new member
     * @param instanceId set by static members, which keep their place while they restart
     * @param needsMemberId whether a new member must join again with its assigned id before it counts
     * @param skipsAssignment whether the client supports being told, as leader, to skip the assignment
     * @param reason the client's reason for joining
     */
    record Join(
            String memberId,
            @Nullable String instanceId,
            String clientId,
            String clientHost,
            int sessionTimeoutMillis,
            int rebalanceTimeoutMillis,
            String protocolType,
            List<MemberProtocol> protocols,
            boolean needsMemberId,
            boolean skipsAssignment,
            String reason)
            implements GroupRequest {

        /** A copy with this member id. */
        public Join as(String id) {
            return new Join(
                    id,
                    instanceId,
                    clientId,
                    clientHost,
                    sessionTimeoutMillis,
                    rebalanceTimeoutMillis,
                    protocolType,
                    protocols,
                    needsMemberId,
                    skipsAssignment,
                    reason);
        }
    }

    /** @param metadata the member's subscription, in the protocol's own format */
    record MemberProtocol(String name, byte[] metadata) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof MemberProtocol that
                    && name.equals(that.name)
                    && Arrays.equals(metadata, that.metadata);
        }

        @Override
        public int hashCode() {
            return 31 * name.hashCode() + Arrays.hashCode(metadata);
        }
    }

    /**
     * @param protocolType null if the client sent none
     * @param protocol null if the client sent none
     * @param assignments by member id; from the leader only
     */
    record Sync(
            String memberId,
            @Nullable String instanceId,
            int generation,
            @Nullable String protocolType,
            @Nullable String protocol,
            Map<String, byte[]> assignments)
            implements GroupRequest {}

    record Heartbeat(String memberId, @Nullable String instanceId, int generation) implements GroupRequest {}

    /**
     * A heartbeat, join or leave in the consumer protocol (KIP-848). Null fields are unchanged.
     *
     * @param memberId chosen by the member; never empty
     * @param memberEpoch the member's current epoch, or one of this record's constants
     * @param rebalanceTimeoutMillis how long the member may take to revoke partitions; -1 if unchanged
     * @param regex subscribes to the topics whose whole name matches, in RE2's syntax; empty for none
     * @param assignor the preferred server-side assignor
     * @param owned the partitions that the member owns
     * @param subject its ACLs limit the topics that the expression matches; null for no limit
     */
    record ConsumerHeartbeat(
            String memberId,
            int memberEpoch,
            @Nullable String instanceId,
            @Nullable String rackId,
            String clientId,
            String clientHost,
            int rebalanceTimeoutMillis,
            @Nullable List<String> topics,
            @Nullable String regex,
            @Nullable String assignor,
            @Nullable List<TopicIdPartitions> owned,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            AclSubject subject)
            implements GroupRequest {

        /** For a member without ACL restrictions. */
        public ConsumerHeartbeat(
                String memberId,
                int memberEpoch,
                @Nullable String instanceId,
                @Nullable String rackId,
                String clientId,
                String clientHost,
                int rebalanceTimeoutMillis,
                @Nullable List<String> topics,
                @Nullable String regex,
                @Nullable String assignor,
                @Nullable List<TopicIdPartitions> owned) {
            this(
                    memberId,
                    memberEpoch,
                    instanceId,
                    rackId,
                    clientId,
                    clientHost,
                    rebalanceTimeoutMillis,
                    topics,
                    regex,
                    assignor,
                    owned,
                    null);
        }

        public static final int JOINS = 0;
        public static final int LEAVES = -1;

        /** A static member that will be back. */
        public static final int LEAVES_FOR_NOW = -2;
    }

    /**
     * A heartbeat, join or leave in a share group (KIP-932). Null fields are unchanged.
     *
     * @param memberId chosen by the member; never empty
     * @param memberEpoch the member's current epoch, or one of this record's constants
     * @param topics the names of the subscribed topics
     */
    record ShareHeartbeat(
            String memberId,
            int memberEpoch,
            @Nullable String rackId,
            String clientId,
            String clientHost,
            @Nullable List<String> topics)
            implements GroupRequest {

        public static final int JOINS = 0;
        public static final int LEAVES = -1;
    }

    /**
     * Records that the share group keeps state for these partitions.
     *
     * @param metadataVersion the version of a metadata image that contains them
     */
    record KeepShares(List<TopicIdPartitions> partitions, long metadataVersion) implements GroupRequest {}

    /** The share group keeps no state of these topics any more. */
    record DropShares(List<TopicId> topics) implements GroupRequest {}

    record Leave(List<Leaver> members) implements GroupRequest {}

    /** @param memberId empty to identify the member by {@code instanceId} */
    record Leaver(String memberId, @Nullable String instanceId, String reason) {}

    /**
     * @param generation negative for a commit from outside the group
     * @param number null if the commit is not ordered by a number
     */
    record CommitOffsets(
            String memberId,
            @Nullable String instanceId,
            int generation,
            List<OffsetToCommit> offsets,
            Dialect dialect,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            RequestNumber number)
            implements GroupRequest {

        public CommitOffsets(
                String memberId,
                @Nullable String instanceId,
                int generation,
                List<OffsetToCommit> offsets,
                Dialect dialect) {
            this(memberId, instanceId, generation, offsets, dialect, null);
        }

        public CommitOffsets numbered(RequestNumber by) {
            return new CommitOffsets(memberId, instanceId, generation, offsets, dialect, by);
        }

        /** For a client that supports member epochs. */
        public CommitOffsets(
                String memberId, @Nullable String instanceId, int generation, List<OffsetToCommit> offsets) {
            this(memberId, instanceId, generation, offsets, Dialect.EPOCHS);
        }
    }

    /** Which member identification the version of a commit request can carry. */
    enum Dialect {
        /** A generation but no member epoch, so members of the consumer protocol cannot use it. */
        GENERATIONS,
        EPOCHS,
        /** Both. A request without a member id counts as coming from a non-member, even in a transaction. */
        MEMBERS
    }

    /**
     * @param leaderEpoch -1 if unknown
     * @param retentionMillis how long to keep the offset, which clients before 2.1 may set; -1 for the node's setting
     */
    record OffsetToCommit(
            TopicPartition partition,
            TopicId topicId,
            long offset,
            int leaderEpoch,
            String metadata,
            long retentionMillis) {}

    /**
     * @param partitions null for all
     * @param memberId a consumer-protocol member, which must be in {@code memberEpoch}; null skips the check
     * @param stable whether to also return the pending offsets of open transactions, so that the caller can wait for
     *     them
     */
    record FetchOffsets(
            @Nullable List<TopicPartition> partitions,
            @Nullable String memberId,
            int memberEpoch,
            boolean stable) implements GroupRequest {

        /** A request without a member check that ignores pending offsets. */
        public static FetchOffsets byAnybody(@Nullable List<TopicPartition> partitions) {
            return new FetchOffsets(partitions, null, -1, false);
        }

        /**
         * A request without a member check, for a consumer that resumes from the offsets and needs stable ones
         * (KIP-447).
         */
        public static FetchOffsets toResume(List<TopicPartition> partitions) {
            return new FetchOffsets(partitions, null, -1, true);
        }
    }

    record DeleteOffsets(List<TopicPartition> partitions) implements GroupRequest {}
}
