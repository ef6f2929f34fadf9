package akkord.protocol.share;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply.Deleted;
import akkord.protocol.group.GroupReply.Described;
import akkord.protocol.group.GroupReply.SharesChanged;
import akkord.protocol.group.GroupReply.SharesDescribed;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRevision;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.share.ShareReply.State;
import akkord.protocol.time.Stages;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Administers the offsets of share groups. A group's coordinator knows which partitions have state, and each
 * partition's keeper holds that state. Only a group without members is changed. A change of several steps can be
 * retried after one has failed. Thread-safe.
 */
public final class ShareOffsets {

    private static final int ASKED_AT_A_TIME = 64;
    private static final State UNKNOWN = new State(State.NEVER_READ, State.NEVER_READ, 0, 0, 0);

    private final Supplier<GroupAccess> groups;
    private final Supplier<ShareAccess> shares;

    public ShareOffsets(Supplier<GroupAccess> groups, Supplier<ShareAccess> shares) {
        this.groups = groups;
        this.shares = shares;
    }

    /** @param why set if the keeper did not answer; {@code state} is meaningless then */
    public record KeeperState(
            TopicIdPartition partition,
            State state,
            @Nullable Refusal why) {}

    /**
     * @param why set if nothing was changed
     * @param refused the partitions whose change is not confirmed
     */
    public record Changed(@Nullable Refusal why, Map<TopicIdPartition, Refusal> refused) {}

    /** The partitions for which the group has state. Fails like {@link GroupAccess#ask}. */
    public CompletionStage<SharesDescribed> shares(String group) {
        return groups.get().ask(group, GroupCommand.DescribeShares::all);
    }

    /**
     * Whether the group must begin at the partition's start, whatever its settings say. That is so if the partition was
     * added after the group knew the topic, since records may have been written before any member noticed it. Fails
     * like {@link GroupAccess#ask}.
     */
    public static CompletionStage<Boolean> beginsAtStart(GroupAccess groups, ShareKey share) {
        return groups.<SharesDescribed>ask(
                        share.group(), replyTo -> new GroupCommand.DescribeShares(share.partition(), replyTo))
                .thenApply(SharesDescribed::later);
    }

    /** Reads the state of each partition, in the given order. Never fails. */
    public CompletionStage<List<KeeperState>> read(String group, List<TopicIdPartition> partitions) {
        return each(partitions, partition -> shares.get()
                .<State>ask(new ShareKey(group, partition), ShareCommand.ReadState::new)
                .handle((state, failure) -> failure == null
                        ? new KeeperState(partition, state, null)
                        : new KeeperState(partition, UNKNOWN, refusal(failure))));
    }

    /**
     * Resets the group's start offsets, and creates the group if necessary. Fails like {@link GroupAccess#ask}.
     *
     * @param metadataVersion the version of a metadata image that contains the partitions
     * @param number null if the reset is not ordered by a number
     */
    public CompletionStage<Changed> set(
            String group, Map<TopicIdPartition, Long> starts, long metadataVersion, @Nullable RequestNumber number) {
        return set(group, starts, Map.of(), metadataVersion, number);
    }

    /** As the other {@code set}, with the leader epochs of the offsets that have one. */
    public CompletionStage<Changed> set(
            String group,
            List<GroupRequest.OffsetToCommit> offsets,
            long metadataVersion,
            @Nullable RequestNumber number) {
        Map<TopicIdPartition, Long> starts = new HashMap<>();
        Map<TopicIdPartition, Integer> epochs = new HashMap<>();
        for (GroupRequest.OffsetToCommit offset : offsets) {
            TopicIdPartition partition =
                    new TopicIdPartition(offset.topicId(), offset.partition().partition());
            starts.put(partition, offset.offset());
            epochs.compute(partition, (same, earlier) -> offset.leaderEpoch() < 0 ? null : offset.leaderEpoch());
        }
        return set(group, starts, epochs, metadataVersion, number);
    }

    private CompletionStage<Changed> set(
            String group,
            Map<TopicIdPartition, Long> starts,
            Map<TopicIdPartition, Integer> epochs,
            long metadataVersion,
            @Nullable RequestNumber number) {
        GroupRequest.KeepShares keep =
                new GroupRequest.KeepShares(TopicIdPartitions.of(starts.keySet()), metadataVersion);
        return groups.get()
                .<SharesChanged>ask(group, replyTo -> new GroupCommand.KeepShares(keep, replyTo))
                .thenCompose(kept -> kept.why() != null
                        ? CompletableFuture.completedFuture(new Changed(kept.why(), Map.of()))
                        : change(starts.keySet(), partition -> shares.get()
                                .<ShareReply.StartSet>ask(
                                        new ShareKey(group, partition),
                                        replyTo -> new ShareCommand.SetStart(
                                                starts.getOrDefault(partition, 0L),
                                                epochs.get(partition),
                                                number,
                                                replyTo))
                                .thenApply(ShareReply.StartSet::why)));
    }

    /**
     * Deletes the group's state of these topics. Fails like {@link GroupAccess#ask}.
     *
     * @param known all partitions of these topics for which the group has just reported state
     */
    public CompletionStage<Changed> forget(String group, Collection<TopicIdPartitions> known) {
        return forgetStates(group, known, Map.of()).thenCompose(changed -> {
            Set<TopicId> left = changed.refused().keySet().stream()
                    .map(TopicIdPartition::topic)
                    .collect(Collectors.toSet());
            GroupRequest.DropShares drop = new GroupRequest.DropShares(known.stream()
                    .map(TopicIdPartitions::topic)
                    .filter(topic -> !left.contains(topic))
                    .toList());
            return groups.get()
                    .<SharesChanged>ask(group, replyTo -> new GroupCommand.DropShares(drop, replyTo))
                    .thenApply(dropped -> new Changed(dropped.why(), changed.refused()));
        });
    }

    /** @param ifBegunMillis the condition for each partition that has one */
    private CompletionStage<Changed> forgetStates(
            String group, Collection<TopicIdPartitions> known, Map<TopicIdPartition, Long> ifBegunMillis) {
        return change(TopicIdPartitions.each(known), partition -> shares.get()
                .<ShareReply.Forgotten>ask(
                        new ShareKey(group, partition),
                        replyTo -> new ShareCommand.Forget(ifBegunMillis.get(partition), replyTo))
                .thenApply(ShareReply.Forgotten::why));
    }

    /** Deletes a group of any type with all its state. Fails like {@link GroupAccess#ask}. */
    public CompletionStage<Deleted> delete(String group) {
        return shares(group).thenCompose(known -> delete(group, known, GroupRevision.NONE, Map.of()));
    }

    /** The revision of a group together with that of its keepers, of which only a share group has any. */
    public static long revision(Described group, List<KeeperState> keepers) {
        long starts = 0;
        for (KeeperState keeper : keepers) starts += keeper.state().begunMillis();
        return GroupRevision.of(group.revision(), starts);
    }

    /**
     * As {@link #delete(String)}, unless the group has changed since it had this {@link #revision}. The coordinator and each keeper
     * check their own part again, because this node may be paused between the steps.
     */
    public CompletionStage<Deleted> delete(String group, long ifRevision) {
        return shares(group).thenCompose(known -> read(group, List.copyOf(TopicIdPartitions.each(known.partitions())))
                .thenCompose(keepers -> groups.get()
                        .<Described>ask(group, GroupCommand.Describe::new)
                        .thenCompose(described -> {
                            Map<TopicIdPartition, Long> begunMillis = new HashMap<>();
                            for (KeeperState keeper : keepers) {
                                if (keeper.why() != null)
                                    return CompletableFuture.completedFuture(new Deleted(keeper.why()));
                                begunMillis.put(
                                        keeper.partition(), keeper.state().begunMillis());
                            }
                            if (described.phase() != GroupPhase.EMPTY)
                                return CompletableFuture.completedFuture(
                                        new Deleted(notDeletable(group, described.phase())));
                            return revision(described, keepers) == ifRevision
                                    ? delete(group, known, described.revision(), begunMillis)
                                    : CompletableFuture.completedFuture(new Deleted(GroupRevision.CHANGED));
                        })));
    }

    private static Refusal notDeletable(String group, GroupPhase phase) {
        return phase == GroupPhase.DEAD
                ? new Refusal(ErrorCode.GROUP_ID_NOT_FOUND, "there is no group " + group)
                : new Refusal(ErrorCode.NON_EMPTY_GROUP, "the group has members: stop them first");
    }

    private CompletionStage<Deleted> delete(
            String group, SharesDescribed known, long ifRevision, Map<TopicIdPartition, Long> ifBegunMillis) {
        boolean hasStates = known.why() == null && known.phase() == GroupPhase.EMPTY;
        // The last member could leave before the coordinator gets the deletion, and the states would outlive the
        // group.
        if (known.why() == null && !hasStates && known.phase() != GroupPhase.DEAD)
            return CompletableFuture.completedFuture(new Deleted(notDeletable(group, known.phase())));
        // Delete the states first, so that a new group with the same name does not inherit them.
        return hasStates
                ? forgetStates(group, known.partitions(), ifBegunMillis)
                        .thenCompose(changed -> deleteAlone(group, ifRevision, changed))
                : groups.get().ask(group, replyTo -> new GroupCommand.Delete(ifRevision, replyTo));
    }

    private CompletionStage<Deleted> deleteAlone(String group, long ifRevision, Changed forgotten) {
        return forgotten.refused().values().stream()
                .findFirst()
                .<CompletionStage<Deleted>>map(why -> CompletableFuture.completedFuture(new Deleted(why)))
                .orElseGet(() -> groups.get().ask(group, replyTo -> new GroupCommand.Delete(ifRevision, replyTo)));
    }

    /** @param what completes with the refusal, or with null on success */
    private static CompletionStage<Changed> change(
            Collection<TopicIdPartition> partitions,
            Function<TopicIdPartition, CompletionStage<@Nullable Refusal>> what) {
        record Outcome(TopicIdPartition partition, @Nullable Refusal why) {}
        return each(List.copyOf(partitions), partition -> what.apply(partition)
                        .handle((why, failure) -> new Outcome(partition, failure == null ? why : refusal(failure))))
                .thenApply(outcomes -> {
                    Map<TopicIdPartition, Refusal> refused = new HashMap<>();
                    for (Outcome outcome : outcomes)
                        if (outcome.why() != null) refused.put(outcome.partition(), outcome.why());
                    return new Changed(null, refused);
                });
    }

    /**
     * Runs {@code what} for a limited number of partitions at a time, so that no node is flooded.
     *
     * @param what must not fail
     */
    private static <R> CompletionStage<List<R>> each(
            List<TopicIdPartition> partitions, Function<TopicIdPartition, CompletionStage<R>> what) {
        return Stages.inTurns(partitions, ASKED_AT_A_TIME, what);
    }

    private static Refusal refusal(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        return cause instanceof RefusedException refused
                ? refused.refusal()
                : new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, String.valueOf(cause.getMessage()));
    }
}
