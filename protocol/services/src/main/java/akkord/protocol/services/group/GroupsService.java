package akkord.protocol.services.group;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.ConsumerBytes;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupName;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.group.GroupRevision;
import akkord.protocol.group.GroupType;
import akkord.protocol.group.StreamsDescribed;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.grpc.v1.DeleteGroupRequest;
import akkord.protocol.grpc.v1.DeleteGroupResponse;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupResponse;
import akkord.protocol.grpc.v1.GroupOffset;
import akkord.protocol.grpc.v1.GroupSummary;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.grpc.v1.ListGroupsRequest;
import akkord.protocol.grpc.v1.ListGroupsResponse;
import akkord.protocol.grpc.v1.MemberPartition;
import akkord.protocol.grpc.v1.NewGroupOffset;
import akkord.protocol.grpc.v1.SetGroupOffsetsRequest;
import akkord.protocol.grpc.v1.SetGroupOffsetsResponse;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.share.ShareOffsets;
import akkord.protocol.share.ShareReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The calls about consumer groups: any node takes them and asks the group's coordinator. */
public final class GroupsService implements Groups {

    private static final int FROM_OUTSIDE = -1;
    private static final long AS_SET = -1;

    private final MetadataCache metadata;
    private final GroupAccess groups;
    private final ShareOffsets shares;
    private final LocalLeaders led;
    private final OffsetEpochs epochs;

    /** Orders the commits of clients that send no number by their arrival at this node. */
    private final RequestNumber.Series arrivals = new RequestNumber.Series();

    public GroupsService(
            GroupAccess groups, ShareOffsets shares, MetadataCache metadata, LocalLeaders led, OffsetEpochs epochs) {
        this.epochs = epochs;
        this.metadata = metadata;
        this.groups = groups;
        this.shares = shares;
        this.led = led;
    }

    @Override
    public CompletionStage<ListGroupsResponse> list(ListGroupsRequest in) {
        return groups.list().thenApply(all -> {
            ListGroupsResponse.Builder response = ListGroupsResponse.newBuilder();
            all.stream()
                    .sorted(Comparator.comparing(GroupListing::group))
                    .forEach(group -> response.addGroups(
                            summary(group.group(), group.phase(), group.protocolType(), group.type())));
            return response.build();
        });
    }

    @Override
    public CompletionStage<DescribeGroupResponse> describe(DescribeGroupRequest in) {
        String name = GroupName.checked(in.getName());
        return groups.<GroupReply.Described>ask(name, GroupCommand.Describe::new)
                .thenCompose(described -> described.phase() == GroupPhase.DEAD
                        ? CompletableFuture.failedFuture(
                                new RefusedException(ErrorCode.GROUP_ID_NOT_FOUND, "there is no group " + name))
                        : positions(name, described)
                                .thenCombine(
                                        partitions(name, described),
                                        (positions, partitions) ->
                                                description(name, described, positions, partitions)));
    }

    /** Each member's assigned partitions, by member id. */
    private CompletionStage<Map<String, List<TopicPartition>>> partitions(String name, GroupReply.Described described) {
        return switch (described.type()) {
            case SHARE ->
                groups.<GroupReply.ConsumersDescribed>ask(name, GroupCommand.DescribeSharers::new)
                        .thenApply(group -> group.members().stream()
                                .collect(Collectors.toMap(
                                        GroupReply.DescribedConsumer::memberId, member -> named(member.assigned()))));
            case STREAMS ->
                groups.<StreamsDescribed>ask(name, GroupCommand.DescribeStreams::new)
                        .thenApply(group -> group.members().stream()
                                .collect(Collectors.toMap(
                                        StreamsDescribed.Member::memberId,
                                        member -> group.readBy(member, this::partitionCount))));
            default ->
                CompletableFuture.completedFuture(described.members().stream()
                        .collect(Collectors.toMap(
                                GroupReply.DescribedMember::memberId,
                                member -> ConsumerBytes.assigned(member.assignment()))));
        };
    }

    private int partitionCount(String topic) {
        TopicImage known = metadata.image().topics().get(topic);
        return known == null ? 0 : known.partitions().size();
    }

    private List<TopicPartition> named(List<TopicIdPartitions> partitions) {
        Map<TopicId, String> names = metadata.image().topicNames();
        List<TopicPartition> named = new ArrayList<>();
        for (TopicIdPartition partition : TopicIdPartitions.each(partitions)) {
            String topic = names.get(partition.topic());
            if (topic != null) named.add(new TopicPartition(topic, partition.partition()));
        }
        return named;
    }

    private record Positions(List<GroupOffset> offsets, long revision) {}

    private CompletionStage<Positions> positions(String name, GroupReply.Described group) {
        if (group.type() == GroupType.SHARE)
            return shares.shares(name)
                    .thenCompose(known -> shares.read(name, List.copyOf(TopicIdPartitions.each(known.partitions()))))
                    .thenApply(keepers -> new Positions(ofShares(keepers), ShareOffsets.revision(group, keepers)));
        GroupRequest.FetchOffsets all = GroupRequest.FetchOffsets.byAnybody(null);
        return groups.<GroupReply.OffsetsFetched>ask(name, replyTo -> new GroupCommand.FetchOffsets(all, replyTo))
                .thenApply(fetched -> fetched.offsets().stream()
                        .filter(known -> !known.isOfFormerTopic(metadata.image()))
                        .map(this::offset)
                        .toList())
                .thenApply(offsets -> new Positions(offsets, ShareOffsets.revision(group, List.of())));
    }

    /** The offsets of a share group, without partitions whose start offset is not known. */
    private List<GroupOffset> ofShares(List<ShareOffsets.KeeperState> keepers) {
        List<GroupOffset> offsets = new ArrayList<>();
        for (ShareOffsets.KeeperState keeper : keepers) {
            String topic = metadata.image().topicNames().get(keeper.partition().topic());
            if (topic == null || keeper.state().startOffset() == ShareReply.State.NEVER_READ) continue;
            TopicPartition partition =
                    new TopicPartition(topic, keeper.partition().partition());
            offsets.add(offset(partition, keeper.state().startOffset())
                    .setDone(keeper.state().done())
                    .build());
        }
        return offsets;
    }

    private static DescribeGroupResponse description(
            String name,
            GroupReply.Described described,
            Positions positions,
            Map<String, List<TopicPartition>> partitions) {
        DescribeGroupResponse.Builder response = DescribeGroupResponse.newBuilder()
                .setGroup(summary(name, described.phase(), described.protocolType(), described.type()))
                .setGeneration(described.generation())
                .setRevision(positions.revision())
                .setProtocol(Objects.requireNonNullElse(described.protocol(), ""));
        for (GroupReply.DescribedMember member : described.members())
            response.addMembersBuilder()
                    .setId(member.memberId())
                    .setInstanceId(Objects.requireNonNullElse(member.instanceId(), ""))
                    .setClientId(member.clientId())
                    .setHost(member.clientHost())
                    .addAllPartitions(partitions.getOrDefault(member.memberId(), List.of()).stream()
                            .sorted(Comparator.comparing(TopicPartition::topic)
                                    .thenComparing(TopicPartition::partition))
                            .map(partition -> MemberPartition.newBuilder()
                                    .setTopic(partition.topic())
                                    .setPartition(partition.partition())
                                    .build())
                            .toList());
        positions.offsets().stream()
                .sorted(Comparator.comparing(GroupOffset::getTopic).thenComparing(GroupOffset::getPartition))
                .forEach(response::addOffsets);
        return response.build();
    }

    private GroupOffset offset(GroupReply.KnownOffset known) {
        GroupOffset.Builder offset = offset(known.partition(), known.offset()).setMetadata(known.metadata());
        if (known.leaderEpoch() >= 0) offset.setLeaderEpoch(known.leaderEpoch());
        return offset.build();
    }

    private GroupOffset.Builder offset(TopicPartition partition, long at) {
        GroupOffset.Builder offset = GroupOffset.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(at);
        LocalPartition local = led.find(partition);
        if (local != null) offset.setEndOffset(local.view().highWatermark());
        return offset;
    }

    @Override
    public CompletionStage<SetGroupOffsetsResponse> setOffsets(SetGroupOffsetsRequest in) {
        String name = GroupName.checked(in.getName());
        List<OffsetToCommit> offsets = new ArrayList<>();
        for (NewGroupOffset offset : in.getOffsetsList())
            offsets.add(toCommit(
                    offset.getTopic(),
                    offset.getPartition(),
                    new EpochOffset(
                            offset.getOffset(),
                            offset.hasLeaderEpoch() ? offset.getLeaderEpoch() : EpochOffset.NO_EPOCH),
                    offset.getMetadata()));
        RequestNumber ofClient = RequestNumber.of(in.getSender(), in.getSequence());
        RequestNumber number = ofClient != null ? ofClient : arrivals.next();
        // Of two concurrent calls without numbers either may come last, so the overtaken one has succeeded.
        Predicate<Refusal> fails = why -> ofClient != null || why.code() != ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
        return epochs.withEpochs(offsets)
                .thenCompose(withEpochs -> groups.<GroupReply.Described>ask(name, GroupCommand.Describe::new)
                        .thenCompose(group -> unchanged(name, group, in.getIfRevision()))
                        .thenCompose(group -> group.type() == GroupType.SHARE
                                ? start(name, withEpochs, ofClient)
                                : commit(name, withEpochs, number, fails)));
    }

    /** Fails if the group has another revision. One with members passes, so that its coordinator gives the reason. */
    private CompletionStage<GroupReply.Described> unchanged(String name, GroupReply.Described group, long revision) {
        if (revision == GroupRevision.NONE || !group.members().isEmpty())
            return CompletableFuture.completedFuture(group);
        return positions(name, group).thenApply(now -> {
            if (now.revision() != revision) throw new RefusedException(GroupRevision.CHANGED);
            return group;
        });
    }

    private CompletionStage<SetGroupOffsetsResponse> start(
            String name, List<OffsetToCommit> offsets, @Nullable RequestNumber number) {
        return shares.set(name, offsets, metadata.image().version(), number).thenApply(changed -> {
            Refusal why = changed.why() != null
                    ? changed.why()
                    : changed.refused().values().stream().findFirst().orElse(null);
            if (why != null) throw new RefusedException(why);
            return SetGroupOffsetsResponse.getDefaultInstance();
        });
    }

    private CompletionStage<SetGroupOffsetsResponse> commit(
            String name, List<OffsetToCommit> offsets, RequestNumber number, Predicate<Refusal> fails) {
        GroupRequest.CommitOffsets commit =
                new GroupRequest.CommitOffsets("", null, FROM_OUTSIDE, offsets).numbered(number);
        return groups.<GroupReply.OffsetsCommitted>ask(name, replyTo -> new GroupCommand.CommitOffsets(commit, replyTo))
                .thenApply(committed -> {
                    committed.refusals().stream()
                            .filter(Objects::nonNull)
                            .filter(fails)
                            .findFirst()
                            .ifPresent(why -> {
                                throw new RefusedException(explained(why));
                            });
                    return SetGroupOffsetsResponse.getDefaultInstance();
                });
    }

    private static Refusal explained(Refusal why) {
        return why.code() == ErrorCode.UNKNOWN_MEMBER_ID
                ? new Refusal(ErrorCode.NON_EMPTY_GROUP, "the group has members: stop them first")
                : why;
    }

    /** Builds the coordinator's form of an offset; throws {@link RefusedException} if there is no such partition. */
    public OffsetToCommit toCommit(String name, int partition, EpochOffset position, String note) {
        long offset = position.offset();
        TopicImage topic = led.topic(name);
        if (partition < 0 || partition >= topic.partitions().size())
            throw new RefusedException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "the topic " + topic.name() + " has " + topic.partitions().size()
                            + " partitions, so none of number " + partition);
        if (offset < 0) throw new RefusedException(ErrorCode.INVALID_REQUEST, "an offset is not below zero: " + offset);
        return new OffsetToCommit(
                new TopicPartition(topic.name(), partition), topic.id(), offset, position.epoch(), note, AS_SET);
    }

    @Override
    public CompletionStage<DeleteGroupResponse> delete(DeleteGroupRequest in) {
        String name = GroupName.checked(in.getName());
        CompletionStage<GroupReply.Deleted> deletion = in.getIfRevision() == GroupRevision.NONE
                ? shares.delete(name)
                : shares.delete(name, in.getIfRevision());
        return deletion.thenApply(deleted -> {
            @Nullable Refusal why = deleted.why();
            if (why != null) throw new RefusedException(why);
            return DeleteGroupResponse.getDefaultInstance();
        });
    }

    private static GroupSummary summary(String name, GroupPhase phase, String protocolType, GroupType type) {
        return GroupSummary.newBuilder()
                .setName(name)
                .setState(phase.text())
                .setProtocolType(protocolType)
                .setType(type.text())
                .build();
    }
}
