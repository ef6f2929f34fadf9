package akkord.protocol.services.mirror;

import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.grpc.v1.Mirrors;
import akkord.protocol.grpc.v1.Schemas;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.admin.SecurityAdmin;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.services.group.OffsetEpochs;
import akkord.protocol.services.mirror.source.SourceCalls;
import akkord.protocol.services.mirror.source.SourceException;
import akkord.protocol.services.mirror.source.SourceTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** The parts of the node that mirrors use. */
public record MirrorContext(
        int nodeId,
        MetadataCache metadata,
        ControllerAccess controller,
        LocalLeaders leaders,
        LiveSettings nodeSettings,
        GroupAccess groups,
        OffsetEpochs epochs,
        SecurityAdmin security,
        Schemas schemas,
        ClusterEvents events,
        MemoryBudget memory,
        Function<NodeImage, Mirrors> peers,
        MirrorLogins logins,
        MirrorSettings settings) {

    /** @throws RefusedException if there is none */
    MirrorImage mirror(String name) {
        MirrorImage mirror = metadata.image().mirrors().get(name);
        if (mirror == null) throw new RefusedException(ErrorCode.RESOURCE_NOT_FOUND, "there is no mirror " + name);
        return mirror;
    }

    /** The mirror's topics by name, also the promoted ones. */
    List<TopicImage> topicsOf(String mirror) {
        return metadata.image().topics().values().stream()
                .filter(topic -> topic.isOfMirror(mirror))
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
    }

    /** The mirror's topics in one phase, by name. */
    List<TopicImage> topicsOf(String mirror, MirroredTopic.Phase phase) {
        return topicsOf(mirror).stream()
                .filter(topic -> Objects.requireNonNull(topic.mirror()).phase() == phase)
                .toList();
    }

    SourceCalls connect(MirrorImage mirror) throws SourceException {
        return new SourceCalls(mirror.name(), decrypted(mirror.source()), mirror.sourceClusterId(), settings.source());
    }

    MirrorImage.Source decrypted(MirrorImage.Source stored) throws SourceException {
        return logins.decrypted(stored, metadata.image().clusterId())
                .orElseThrow(() -> new SourceException(
                        "the mirror's login was encrypted with a secret that this node does not have: add that secret as a"
                                + " second line, or give the login again with `akkord mirror alter`"));
    }

    /** The mirror as the journal should have it. */
    MirrorImage encrypted(MirrorImage mirror) {
        return mirror.withSource(
                logins.encrypted(mirror.source(), metadata.image().clusterId()));
    }

    static List<TopicPartition> partitionsOf(Collection<TopicImage> topics) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (TopicImage topic : topics)
            for (int number = 0; number < topic.partitions().size(); number++)
                partitions.add(new TopicPartition(topic.name(), number));
        return partitions;
    }

    /** Whether the source's topic is known to be another than the one that was mirrored. */
    static boolean isRecreated(TopicId mirrored, SourceTopic source) {
        return !mirrored.equals(TopicId.ZERO) && !source.id().equals(TopicId.ZERO) && !mirrored.equals(source.id());
    }
}
