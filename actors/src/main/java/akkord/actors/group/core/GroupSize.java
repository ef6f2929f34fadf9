package akkord.actors.group.core;

import akkord.actors.group.core.consumer.ConsumerMember;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.StreamsHeartbeat;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.memory.core.HeapSize;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Estimates the heap of a group's members and offsets, and how much a request would add. All sizes are bytes. */
public final class GroupSize {

    private static final int MEMBER_BYTES = 600;
    private static final int OFFSET_BYTES = 220;
    private static final int OWNED_PARTITION_BYTES = 100;
    /** The actor of a share-partition, which runs while its group is in use. */
    private static final int KEEPER_BYTES = 10_000;

    private final GroupState state;
    private final Supplier<MetadataImage> metadata;

    GroupSize(GroupState state, Supplier<MetadataImage> metadata) {
        this.state = state;
        this.metadata = metadata;
    }

    /** Reads the whole state. */
    public long bytes() {
        long members = state.roster().size()
                + state.consumers().size()
                + state.shares().size()
                + state.streams().size();
        long bytes = HeapSize.of(state.snapshot())
                + MEMBER_BYTES * members
                + HeapSize.of(state.roster().expectedIds());
        for (Member member : state.roster().all()) bytes += HeapSize.of(member.stored());
        for (ConsumerMember member : state.consumers().all()) bytes += OWNED_PARTITION_BYTES * count(member.assigned());
        return bytes + ofKeepers(count(state.shares().kept()));
    }

    public long growth(GroupRequest.Join join) {
        Member known = state.roster().find(join.memberId());
        if (known != null) return HeapSize.of(join.protocols()) - HeapSize.of(known.protocols());
        return growth(join, state.consumers().find(join.memberId()));
    }

    public long growth(GroupRequest.Sync sync) {
        if (sync.assignments().isEmpty()) return 0;
        long bytes = HeapSize.of(sync.assignments());
        for (Member member : state.roster().all()) bytes -= HeapSize.of(member.stored());
        return bytes;
    }

    public long growth(GroupRequest.ConsumerHeartbeat beat) {
        boolean isPlain = beat.topics() == null && beat.regex() == null && beat.rackId() == null;
        return beat.memberEpoch() < 0 || isPlain
                ? 0
                : growth(beat, state.consumers().find(beat.memberId()));
    }

    public long growth(StreamsHeartbeat beat) {
        if (beat.memberEpoch() < 0) return 0;
        if (beat.memberEpoch() > 0 && beat.clientTags() == null && beat.endpoint() == null && beat.processId() == null)
            return 0;
        return growth(beat, state.streams().find(beat.memberId()));
    }

    public long growth(GroupRequest.ShareHeartbeat beat) {
        List<String> topics = beat.topics();
        if (beat.memberEpoch() < 0 || topics == null) return 0;
        var kept = state.shares().kept().stream().map(TopicIdPartitions::topic).collect(Collectors.toSet());
        long partitions = 0;
        for (String name : topics) {
            TopicImage topic = metadata.get().topics().get(name);
            if (topic != null && !kept.contains(topic.id()))
                partitions += topic.partitions().size();
        }
        return growth(beat, state.shares().find(beat.memberId())) + ofKeepers(partitions);
    }

    public long growth(GroupRequest.KeepShares keep) {
        return ofKeepers(count(keep.partitions()));
    }

    /** A commit that replaces offsets adds nothing, unless its metadata is longer. */
    public long growth(GroupRequest.CommitOffsets commit) {
        long bytes = 0;
        for (GroupRequest.OffsetToCommit offset : commit.offsets()) {
            CommittedOffset known = state.offsets().get(offset.partition());
            bytes += HeapSize.of(offset.metadata()) + (known == null ? OFFSET_BYTES : -HeapSize.of(known.metadata()));
        }
        return bytes;
    }

    private static long growth(Object request, @Nullable Object knownMember) {
        return HeapSize.of(request) + (knownMember == null ? MEMBER_BYTES : -HeapSize.of(knownMember));
    }

    /** Keepers and groups are spread over the same nodes, so a keeper is counted on its group's node. */
    private static long ofKeepers(long partitions) {
        return KEEPER_BYTES * partitions;
    }

    private static long count(List<TopicIdPartitions> topics) {
        return topics.stream().mapToLong(topic -> topic.partitions().size()).sum();
    }
}
