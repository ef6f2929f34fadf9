package akkord.protocol.services.mirror;

import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.MirrorStep;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.AlterMirrorRequest;
import akkord.protocol.grpc.v1.CreateMirrorRequest;
import akkord.protocol.grpc.v1.DeleteMirrorRequest;
import akkord.protocol.grpc.v1.DeleteMirrorResponse;
import akkord.protocol.grpc.v1.ExportMirrorsResponse;
import akkord.protocol.grpc.v1.ExportedMirror;
import akkord.protocol.grpc.v1.ListMirrorsResponse;
import akkord.protocol.grpc.v1.MirrorDescription;
import akkord.protocol.grpc.v1.MirrorOnNode;
import akkord.protocol.grpc.v1.MirrorPartition;
import akkord.protocol.grpc.v1.MirrorPartition.State;
import akkord.protocol.grpc.v1.MirrorSource;
import akkord.protocol.grpc.v1.MirrorSummary;
import akkord.protocol.grpc.v1.PromoteMirrorRequest;
import akkord.protocol.grpc.v1.PromoteMirrorResponse;
import akkord.protocol.grpc.v1.ResumeMirrorRequest;
import akkord.protocol.grpc.v1.VerifyMirrorRequest;
import akkord.protocol.grpc.v1.VerifyMirrorResponse;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.TopicImage;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The calls of the service {@code Mirrors}. They block. */
final class MirrorAdmin {

    private final MirrorContext context;
    private final TargetCluster target;

    MirrorAdmin(MirrorContext context, TargetCluster target) {
        this.context = context;
        this.target = target;
    }

    MirrorDescription create(CreateMirrorRequest in) throws IOException {
        List<String> notes = new MirrorSetup(context, target).create(in);
        return describe(in.getName()).toBuilder()
                .clearNotes()
                .addAllNotes(notes)
                .build();
    }

    MirrorDescription alter(AlterMirrorRequest in) throws IOException {
        new MirrorSetup(context, target).alter(in);
        return describe(in.getName());
    }

    MirrorDescription restore(ExportedMirror in) {
        new MirrorSetup(context, target).restore(in);
        return describe(in.getDefinition().getName());
    }

    ExportMirrorsResponse export() {
        MetadataImage image = context.metadata().image();
        ExportMirrorsResponse.Builder response = ExportMirrorsResponse.newBuilder();
        for (MirrorImage mirror : new TreeMap<>(image.mirrors()).values())
            if (mirror.state() != MirrorImage.State.PROMOTED) response.addMirrors(exported(mirror));
        return response.build();
    }

    private ExportedMirror exported(MirrorImage mirror) {
        MirrorImage.Source bare = MirroredSite.with(
                new MirrorImage.Source(mirror.source().servers(), Map.of()), MirroredSite.of(mirror.source()));
        boolean hasLogin = !context.logins()
                .decrypted(mirror.source(), context.metadata().image().clusterId())
                .equals(Optional.of(bare));
        Optional<MirrorImage.Source> login = hasLogin
                ? context.logins()
                        .exported(
                                mirror.source(),
                                mirror.schemaRegistry(),
                                context.metadata().image().clusterId())
                : Optional.empty();
        MirrorImage.Source way = login.orElse(bare);
        ExportedMirror.Builder exported = ExportedMirror.newBuilder()
                .setSourceClusterId(mirror.sourceClusterId())
                .addAllCopiedAcls(mirror.copiedAcls())
                .setLacksLogin(hasLogin && login.isEmpty());
        exported.getDefinitionBuilder()
                .setName(mirror.name())
                .setSource(MirrorSource.newBuilder().setServers(way.servers()).putAllProperties(way.properties()))
                .setTopics(mirror.topics())
                .setGroups(mirror.groups())
                .setMaxBytesPerSecond(mirror.bytesPerSecondMax())
                .setReplicationFactor(mirror.replicationFactor())
                .setSkipLostRecords(mirror.skipsLostRecords())
                .setAcls(mirror.copiesAcls())
                .setSchemaRegistry(mirror.schemaRegistry());
        for (TopicImage topic : context.topicsOf(mirror.name()))
            if (topic.isReadOnly())
                exported.putSourceTopicIds(
                        topic.name(),
                        Objects.requireNonNull(topic.mirror()).sourceId().toString());
        return exported.build();
    }

    ListMirrorsResponse list() {
        ListMirrorsResponse.Builder response = ListMirrorsResponse.newBuilder();
        for (MirrorImage mirror : new TreeMap<>(context.metadata().image().mirrors()).values())
            response.addMirrors(summary(mirror, target.measure(mirror.name()).getPartitionsList()));
        return response.build();
    }

    MirrorDescription describe(String name) {
        MirrorImage mirror = context.mirror(name);
        MirrorOnNode measured = target.measure(name);
        return MirrorDescription.newBuilder()
                .setSummary(summary(mirror, measured.getPartitionsList()))
                .setSourceClusterId(mirror.sourceClusterId())
                .setTopics(mirror.topics())
                .setGroups(mirror.groups())
                .setMaxBytesPerSecond(mirror.bytesPerSecondMax())
                .setSkipLostRecords(mirror.skipsLostRecords())
                .setAcls(mirror.copiesAcls())
                .setSchemaRegistry(mirror.schemaRegistry())
                .setSite(MirroredSite.of(mirror.source()))
                .addAllPartitions(measured.getPartitionsList())
                .addAllPromotedTopics(context.topicsOf(name, MirroredTopic.Phase.PROMOTED).stream()
                        .map(TopicImage::name)
                        .toList())
                .addAllNotes(measured.getNotesList())
                .build();
    }

    private static MirrorSummary summary(MirrorImage mirror, List<MirrorPartition> partitions) {
        return MirrorSummary.newBuilder()
                .setName(mirror.name())
                .setState(mirror.state().name().toLowerCase(Locale.ROOT))
                .setServers(mirror.source().servers())
                .setTopics((int) partitions.stream()
                        .map(MirrorPartition::getTopic)
                        .distinct()
                        .count())
                .setPartitions(partitions.size())
                .setStoppedPartitions(count(partitions, State.STATE_STOPPED))
                .setWaitingPartitions(count(partitions, State.STATE_WAITING))
                .setLagRecords(partitions.stream()
                        .mapToLong(MirrorPartition::getLagRecords)
                        .sum())
                .setLagMs(partitions.stream()
                        .mapToLong(MirrorPartition::getLagMs)
                        .max()
                        .orElse(0))
                .build();
    }

    private static int count(List<MirrorPartition> partitions, State state) {
        return (int) partitions.stream()
                .filter(partition -> partition.getState() == state)
                .count();
    }

    MirrorDescription pause(String name) {
        setState(name, MirrorImage.State.PAUSED);
        return describe(name);
    }

    MirrorDescription resume(ResumeMirrorRequest in) {
        setState(in.getName(), MirrorImage.State.RUNNING);
        // The controller knows which partitions have stopped; this node's image may not show the latest yet.
        target.take(
                in.getName(),
                context.topicsOf(in.getName(), MirroredTopic.Phase.MIRRORING),
                topic -> in.getDiscard() ? new MirrorStep.Discard(topic.id()) : new MirrorStep.Retry(topic.id()));
        return describe(in.getName());
    }

    private void setState(String name, MirrorImage.State state) {
        target.update(name, mirror -> {
            if (mirror.state() == MirrorImage.State.PROMOTED)
                throw new RefusedException(
                        ErrorCode.POLICY_VIOLATION, "mirror " + name + " is promoted, and can only be deleted");
            return mirror.withState(state);
        });
    }

    PromoteMirrorResponse promote(PromoteMirrorRequest in) {
        return new Promotion(context, target, in).attempt();
    }

    /** The node to which the call is to be passed; null if this node answers it. Does not block. */
    @Nullable
    NodeImage verifier(VerifyMirrorRequest in) {
        return in.getForwarded()
                ? null
                : context.leaders().elsewhere(new TopicPartition(in.getTopic(), in.getPartition()));
    }

    VerifyMirrorResponse verify(VerifyMirrorRequest in) throws IOException {
        MirrorImage mirror = context.mirror(in.getName());
        TopicImage topic = context.leaders().topic(in.getTopic());
        if (!topic.isOfMirror(mirror.name()))
            throw new RefusedException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "mirror " + mirror.name() + " has no topic " + topic.name());
        return new Verification(context, mirror, topic, new TopicPartition(topic.name(), in.getPartition()))
                .run(in, !topic.isReadOnly());
    }

    DeleteMirrorResponse delete(DeleteMirrorRequest in) {
        String name = in.getName();
        DeleteMirrorResponse.Builder response = DeleteMirrorResponse.newBuilder();
        MirrorImage mirror = context.metadata().image().mirrors().get(name);
        if (mirror != null && mirror.coversSite() && !in.getDeleteTopics())
            throw new RefusedException(
                    ErrorCode.POLICY_VIOLATION,
                    "mirror " + name
                            + " has not restored the snapshot of its site, which has the queues and other state:"
                            + " finish `akkord mirror promote`, or discard the snapshot and the unpromoted topics with --delete-topics");
        if (in.getDeleteTopics()) {
            // A running mirror would create the topics again.
            if (context.mirror(name).state() == MirrorImage.State.RUNNING) setState(name, MirrorImage.State.PAUSED);
            List<TopicImage> topics = context.topicsOf(name).stream()
                    .filter(TopicImage::isReadOnly)
                    .toList();
            for (List<TopicImage> some : Lists.partition(topics, TargetCluster.TOPICS_PER_COMMAND))
                target.change(replyTo -> new ControllerCommand.DeleteTopics(
                        some.stream()
                                .map(topic -> new ControllerCommand.TopicRef(null, topic.id()))
                                .toList(),
                        replyTo));
            topics.forEach(topic -> response.addDeletedTopics(topic.name()));
        }
        target.change(replyTo -> new ControllerCommand.DeleteMirror(name, replyTo));
        return response.build();
    }
}
