package akkord.protocol.services.mirror;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.grpc.v1.MirrorPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.mirror.source.SourceCalls;
import akkord.protocol.time.SteadyTime;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Copies the committed offsets of the source's groups. An offset gets this cluster's leader epoch instead of the source's, and goes
 * no further than the records that are committed here. The coordinator refuses it for a group that reads here.
 */
final class OffsetSync {

    private static final int GROUPS_AT_A_TIME = 32;
    private static final int OFFSETS_PER_COMMIT = 500;

    /** An unchanged offset is committed again after this time, so that it does not expire here while it lives at the source. */
    private static final long RENEW_MILLIS = 600_000;

    /**
     * @param copied the groups whose offsets are the source's now, as far as the records reach
     * @param kept the groups that have members or offsets of their own here
     * @param active the copied groups that have members at the source
     * @param problems why the offsets of other groups are not copied yet
     */
    record Result(Set<String> copied, Set<String> kept, Set<String> active, List<String> problems) {

        List<String> notesOnKept() {
            return kept.stream()
                    .map(group -> "group " + group + " keeps its own offsets, because it reads here")
                    .toList();
        }
    }

    /** @param leaderEpoch an offset is committed again in each epoch, because a log that has lost records copies the same ones again */
    private record Key(String group, TopicId topic, int partition, int leaderEpoch) {}

    private record Commit(String group, List<GroupRequest.OffsetToCommit> offsets, MetadataImage image) {}

    private final MirrorContext context;
    private final Map<Key, GroupRequest.OffsetToCommit> committed = new HashMap<>();
    private long renewedMillis = SteadyTime.millis();
    private long checkedMillis = renewedMillis;

    OffsetSync(MirrorContext context) {
        this.context = context;
    }

    /**
     * @param readMillis when the source's offsets were read; of two commits the later reading wins
     * @param partitions measured after that reading
     */
    Result copy(SourceCalls.Groups groups, long readMillis, List<MirrorPartition> partitions) {
        if (SteadyTime.millis() - renewedMillis > RENEW_MILLIS) {
            committed.clear();
            renewedMillis = SteadyTime.millis();
        }
        if (SteadyTime.millis() - checkedMillis > context.settings().topicsIntervalMillis()) {
            forgetDeleted();
            checkedMillis = SteadyTime.millis();
        }
        MetadataImage image = context.metadata().image();
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (MirrorPartition partition : partitions)
            if (partition.getState() == MirrorPartition.State.STATE_COPYING)
                ends.put(TargetCluster.key(partition), partition.getEndOffset());
        Result result =
                new Result(new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), new ArrayList<>(groups.problems()));
        List<Commit> commits = new ArrayList<>();
        for (SourceCalls.Group group : groups.groups()) {
            List<GroupRequest.OffsetToCommit> offsets = offsets(group, ends);
            if (offsets.isEmpty()) continue;
            result.copied().add(group.name());
            if (group.isActive()) result.active().add(group.name());
            offsets.removeIf(offset -> offset.equals(committed.get(key(group.name(), offset, image))));
            for (List<GroupRequest.OffsetToCommit> some : Lists.partition(offsets, OFFSETS_PER_COMMIT))
                commits.add(new Commit(group.name(), List.copyOf(some), image));
        }
        for (List<Commit> some : Lists.partition(commits, GROUPS_AT_A_TIME)) commit(some, readMillis, result);
        result.copied().removeAll(result.kept());
        result.active().removeAll(result.kept());
        return result;
    }

    /** An offset that was deleted or changed here is committed again, although it has not changed at the source. */
    private void forgetDeleted() {
        Map<String, List<Key>> byGroup = committed.keySet().stream().collect(Collectors.groupingBy(Key::group));
        for (List<String> some : Lists.partition(List.copyOf(byGroup.keySet()), GROUPS_AT_A_TIME)) {
            Map<String, CompletionStage<Map<TopicPartition, Long>>> answers = new HashMap<>();
            for (String group : some) answers.put(group, storedOffsets(group));
            answers.forEach((group, answer) -> {
                Map<TopicPartition, Long> stored = TargetCluster.await(answer);
                for (Key key : byGroup.getOrDefault(group, List.of()))
                    committed.computeIfPresent(
                            key,
                            (same, offset) ->
                                    stored.getOrDefault(offset.partition(), -1L) == offset.offset() ? offset : null);
            });
        }
    }

    /** Empty if the coordinator does not answer; the commits that follow then report it. */
    private CompletionStage<Map<TopicPartition, Long>> storedOffsets(String group) {
        return context.groups()
                .<GroupReply.OffsetsFetched>ask(
                        group,
                        replyTo -> new GroupCommand.FetchOffsets(GroupRequest.FetchOffsets.byAnybody(null), replyTo))
                .thenApply(fetched -> fetched.offsets().stream()
                        .collect(Collectors.toMap(known -> known.partition(), known -> known.offset(), Math::max)))
                .exceptionally(unavailable -> Map.of());
    }

    private List<GroupRequest.OffsetToCommit> offsets(SourceCalls.Group group, Map<TopicPartition, Long> ends) {
        Map<String, TopicImage> topics = context.metadata().image().topics();
        List<GroupRequest.OffsetToCommit> offsets = new ArrayList<>();
        group.positions().forEach((partition, position) -> {
            Long end = ends.get(partition);
            TopicImage topic = topics.get(partition.topic());
            if (end != null && topic != null && !group.name().isEmpty())
                offsets.add(new GroupRequest.OffsetToCommit(
                        partition, topic.id(), Math.min(position.offset(), end), -1, position.metadata(), -1));
        });
        return offsets;
    }

    private static Key key(String group, GroupRequest.OffsetToCommit offset, MetadataImage image) {
        int epoch = image.partition(offset.partition())
                .map(PartitionImage::leaderEpoch)
                .orElse(-1);
        return new Key(group, offset.topicId(), offset.partition().partition(), epoch);
    }

    private void commit(List<Commit> commits, long readMillis, Result result) {
        RequestNumber number = new RequestNumber(MirroredTopic.OFFSET_SENDER, readMillis);
        List<CompletionStage<GroupReply.OffsetsCommitted>> answers = new ArrayList<>();
        for (Commit commit : commits)
            answers.add(context.epochs().withEpochs(commit.offsets()).thenCompose(offsets -> {
                GroupRequest.CommitOffsets request =
                        new GroupRequest.CommitOffsets("", null, -1, offsets).numbered(number);
                return context.groups()
                        .ask(commit.group(), replyTo -> new GroupCommand.CommitOffsets(request, replyTo));
            }));
        for (int i = 0; i < commits.size(); i++) {
            try {
                note(commits.get(i), TargetCluster.await(answers.get(i)).refusals(), result);
            } catch (RefusedException unavailable) {
                result.problems().add("group " + commits.get(i).group() + ": " + unavailable.getMessage());
            }
        }
    }

    private void note(Commit commit, List<@Nullable Refusal> refusals, Result result) {
        for (int i = 0; i < refusals.size(); i++) {
            Refusal why = refusals.get(i);
            GroupRequest.OffsetToCommit offset = commit.offsets().get(i);
            if (why == null) committed.put(key(commit.group(), offset, commit.image()), offset);
            // A later reading of the source is stored already.
            else if (why.code() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
                result.problems().add("group " + commit.group() + " is being copied");
            else if (why.code() == ErrorCode.NON_EMPTY_GROUP || why.code() == ErrorCode.UNKNOWN_MEMBER_ID)
                result.kept().add(commit.group());
            else result.problems().add("group " + commit.group() + ": " + why.message());
        }
    }
}
