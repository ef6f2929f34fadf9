package akkord.actors.group.core;

import akkord.actors.group.core.consumer.ConsumerMember;
import akkord.actors.group.core.consumer.ConsumerTarget;
import akkord.actors.group.core.share.ShareMember;
import akkord.actors.group.core.streams.StreamsMember;
import akkord.actors.group.core.streams.StreamsTarget;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupRequest.MemberProtocol;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.group.streams.Topology;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The persisted events of a group. They hold results, so replay does not depend on the rules that computed them. */
public sealed interface GroupEvent extends GroupPersisted {

    /**
     * A generation has begun and has no assignment yet. Without members the group is empty.
     *
     * @param protocol supported by all members; null without members
     * @param leader the member that computes the assignment; null without members
     */
    record GenerationBegun(
            int generation,
            String protocolType,
            @Nullable String protocol,
            @Nullable String leader,
            List<StoredMember> members,
            long atMillis)
            implements GroupEvent {}

    /**
     * The leader has sent the generation's assignment.
     *
     * @param assignments by member id, for every member
     */
    record Assigned(int generation, Map<String, byte[]> assignments) implements GroupEvent {}

    /** A static member has returned under a new member id and keeps its assignment. */
    record MemberReplaced(String formerId, String leader, StoredMember member) implements GroupEvent {}

    /** A member of a consumer-protocol group was added or changed. */
    record ConsumerMemberKept(ConsumerMember member) implements GroupEvent {}

    /** Another process has taken the place of a static member. */
    record ConsumerMemberReplaced(String formerId, ConsumerMember member) implements GroupEvent {}

    record ConsumerMemberRemoved(String id, long atMillis) implements GroupEvent {}

    /** A new target assignment was computed. Its epoch becomes the group epoch. */
    record ConsumerTargetSet(ConsumerTarget target) implements GroupEvent {}

    /**
     * The last consumer-protocol member has left. The group is classic again, and all members rejoin.
     *
     * @param generation the last group epoch
     * @param members with the partitions that each may still be reading
     */
    record GroupDowngraded(int generation, List<StoredMember> members, long atMillis) implements GroupEvent {}

    /** A member of a share group was added or changed. */
    record ShareMemberKept(ShareMember member) implements GroupEvent {}

    record ShareMemberRemoved(String id, long atMillis) implements GroupEvent {}

    /**
     * A share group has a new target assignment. Its epoch becomes the group epoch, and the group keeps state for its
     * partitions.
     */
    record ShareTargetSet(ConsumerTarget target) implements GroupEvent {}

    /** @param metadataVersion of a metadata image that contains these partitions */
    record SharesKept(List<TopicIdPartitions> partitions, long metadataVersion) implements GroupEvent {}

    record SharesDropped(List<TopicId> topics) implements GroupEvent {}

    /** A member of a streams group was added or changed. */
    record StreamsMemberKept(StreamsMember member) implements GroupEvent {}

    /** Another process has taken the place of a static member. */
    record StreamsMemberReplaced(String formerId, StreamsMember member) implements GroupEvent {}

    record StreamsMemberRemoved(String id, long atMillis) implements GroupEvent {}

    /** A streams group has a new target assignment of tasks. Its epoch becomes the group epoch. */
    record StreamsTargetSet(StreamsTarget target) implements GroupEvent {}

    /** The topology of a streams group was set. */
    record StreamsTopologySet(Topology topology) implements GroupEvent {}

    /** A member of a streams group has requested the shutdown of the whole application. */
    record StreamsEndAsked(String memberId) implements GroupEvent {}

    record OffsetsCommitted(List<CommittedOffset> offsets) implements GroupEvent {}

    /** Removes both the committed and the pending transactional offsets of these partitions. */
    record OffsetsRemoved(List<TopicPartition> partitions) implements GroupEvent {}

    /**
     * Offsets wait for the end of their transaction.
     *
     * @param epoch of the producer
     * @param transaction its {@link akkord.protocol.transaction.TransactionNumber}
     */
    record OffsetsPending(long producerId, short epoch, int transaction, List<CommittedOffset> offsets)
            implements GroupEvent {}

    /** The producer's pending offsets are committed or discarded. */
    record TransactionEnded(long producerId, boolean commits) implements GroupEvent {}

    /** The group was deleted, with its members, offsets and generation. */
    record GroupRemoved(long atMillis) implements GroupEvent {}

    /** Has no effect. An earlier version wrote it to pad the journals of idle groups. */
    record GroupParked(long atMillis) implements GroupEvent {}

    /** @param assignment null if the member has none yet */
    record StoredMember(
            String id,
            @Nullable String instanceId,
            String clientId,
            String clientHost,
            int sessionTimeoutMillis,
            int rebalanceTimeoutMillis,
            List<MemberProtocol> protocols,
            byte @Nullable [] assignment) {}
}
