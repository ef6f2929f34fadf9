package akkord.protocol.services.backup;

import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.group.GroupType;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.grpc.v1.BackupGroup;
import akkord.protocol.grpc.v1.BackupOffset;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads and restores the offsets of groups of every type. Fails as a whole if a coordinator or keeper does not respond.
 */
final class GroupPositions {

    private static final int FROM_OUTSIDE = -1;
    private static final int NO_EPOCH = -1;
    private static final long AS_SET = -1;

    private final ActorSystem<?> system;
    private final BackupContext context;

    GroupPositions(ActorSystem<?> system, BackupContext context) {
        this.system = system;
        this.context = context;
    }

    /** Reads all groups' offsets for the topics in {@code image}. Includes groups that have only settings. */
    CompletionStage<List<BackupGroup>> read(MetadataImage image) {
        int atATime = system.settings().config().getInt("akkord.backup.groups-at-a-time-max");
        return context.groups().list().thenCompose(listed -> {
            Map<String, Boolean> isShare = new TreeMap<>();
            image.groupConfig().keySet().forEach(name -> isShare.put(name, false));
            listed.forEach(group -> isShare.put(group.group(), group.type() == GroupType.SHARE));
            return Source.from(isShare.entrySet())
                    .mapAsync(atATime, group -> read(image, group.getKey(), group.getValue()))
                    .runWith(Sink.<BackupGroup>seq(), system);
        });
    }

    private CompletionStage<BackupGroup> read(MetadataImage image, String name, boolean isShare) {
        BackupGroup.Builder group =
                BackupGroup.newBuilder().setName(name).setShare(isShare).putAllConfig(image.groupConfig(name));
        return (isShare ? addStarts(image, group) : addCommitted(image, group)).thenApply(added -> group.build());
    }

    private CompletionStage<Void> addCommitted(MetadataImage image, BackupGroup.Builder group) {
        GroupRequest.FetchOffsets all = GroupRequest.FetchOffsets.byAnybody(null);
        return context.groups()
                .<GroupReply.OffsetsFetched>ask(group.getName(), replyTo -> new GroupCommand.FetchOffsets(all, replyTo))
                .thenCompose(fetched -> {
                    checkUnlessGone(fetched.why());
                    // A restored log has other epochs, so a backup keeps none.
                    return context.epochs().withinEpochs(fetched.offsets());
                })
                .thenAccept(offsets -> {
                    for (GroupReply.KnownOffset known : offsets)
                        add(
                                group,
                                image.topicNames().get(known.topicId()),
                                known.partition().partition(),
                                known.offset(),
                                known.metadata());
                });
    }

    private CompletionStage<Void> addStarts(MetadataImage image, BackupGroup.Builder group) {
        return context.shares()
                .shares(group.getName())
                .thenCompose(known -> {
                    checkUnlessGone(known.why());
                    return context.shares()
                            .read(group.getName(), List.copyOf(TopicIdPartitions.each(known.partitions())));
                })
                .thenAccept(stands -> stands.forEach(stand -> {
                    check(stand.why());
                    add(
                            group,
                            image.topicNames().get(stand.partition().topic()),
                            stand.partition().partition(),
                            stand.state().startOffset(),
                            "");
                }));
    }

    private static void add(
            BackupGroup.Builder group, @Nullable String topic, int partition, long offset, String metadata) {
        if (topic != null && offset >= 0)
            group.addOffsetsBuilder()
                    .setTopic(topic)
                    .setPartition(partition)
                    .setOffset(offset)
                    .setMetadata(metadata);
    }

    CompletionStage<?> restore(BackupGroup group) {
        List<OffsetToCommit> offsets =
                group.getOffsetsList().stream().map(this::toCommit).toList();
        if (offsets.isEmpty()) return CompletableFuture.completedFuture(group);
        return context.epochs()
                .withEpochs(offsets)
                .thenCompose(withEpochs ->
                        group.getShare() ? start(group.getName(), withEpochs) : commit(group.getName(), withEpochs));
    }

    private OffsetToCommit toCommit(BackupOffset offset) {
        TopicImage topic = context.leaders().topic(offset.getTopic());
        TopicPartition partition = new TopicPartition(topic.name(), offset.getPartition());
        if (offset.getOffset() < 0
                || context.metadata().image().partition(partition).isEmpty())
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST,
                    "there is no offset " + offset.getOffset() + " in a partition " + partition);
        return new OffsetToCommit(partition, topic.id(), offset.getOffset(), NO_EPOCH, offset.getMetadata(), AS_SET);
    }

    private CompletionStage<Void> start(String group, List<OffsetToCommit> offsets) {
        return context.shares()
                .set(group, offsets, context.metadata().image().version(), null)
                .thenAccept(changed -> {
                    check(changed.why());
                    changed.refused().values().forEach(GroupPositions::check);
                });
    }

    private CompletionStage<Void> commit(String group, List<OffsetToCommit> offsets) {
        GroupRequest.CommitOffsets commit = new GroupRequest.CommitOffsets("", null, FROM_OUTSIDE, offsets);
        return context.groups()
                .<GroupReply.OffsetsCommitted>ask(group, replyTo -> new GroupCommand.CommitOffsets(commit, replyTo))
                .thenAccept(committed -> committed.refusals().forEach(GroupPositions::check));
    }

    /** A group may have been deleted since it was listed. */
    private static void checkUnlessGone(@Nullable Refusal why) {
        if (why != null && why.code() != ErrorCode.GROUP_ID_NOT_FOUND) throw new RefusedException(why);
    }

    private static void check(@Nullable Refusal why) {
        if (why != null) throw new RefusedException(why);
    }
}
