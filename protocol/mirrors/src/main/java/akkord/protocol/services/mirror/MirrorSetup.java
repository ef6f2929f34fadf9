package akkord.protocol.services.mirror;

import akkord.protocol.config.TopicName;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.controller.MirrorStep;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.AlterMirrorRequest;
import akkord.protocol.grpc.v1.CreateMirrorRequest;
import akkord.protocol.grpc.v1.ExportedMirror;
import akkord.protocol.grpc.v1.MirrorSource;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.AclFilter;
import akkord.protocol.services.mirror.core.SourceRead;
import akkord.protocol.services.mirror.source.SourceCalls;
import akkord.protocol.services.mirror.source.SourceClient;
import akkord.protocol.services.mirror.source.SourceException;
import akkord.protocol.services.mirror.source.SourceProperties;
import akkord.protocol.services.mirror.source.SourceResult;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Creates and alters mirrors. Every check comes before the first change. */
final class MirrorSetup {

    private static final int NAME_CHARS_MAX = 100;
    private static final int NAMES_SHOWN = 5;
    private static final Pattern REGISTRY = Pattern.compile("https?://[\\w.:\\[\\]-]{1,300}(/[\\w./~%-]{0,700})?");

    /** Enough of each partition to see its message format. */
    private static final SourceClient.FetchLimits PROBE = new SourceClient.FetchLimits(0, 4 << 20, 128);

    private final MirrorContext context;
    private final TargetCluster target;

    MirrorSetup(MirrorContext context, TargetCluster target) {
        this.context = context;
        this.target = target;
    }

    /** Returns the notes on topics that could not be created after all. */
    List<String> create(CreateMirrorRequest in) throws IOException {
        checkRequest(in);
        MirrorImage.Source way = source(in.getSource(), "");
        checkCoversAll(MirroredSite.of(way), in.getTopics(), in.getGroups());
        try (SourceCalls source =
                new SourceCalls(in.getName(), way, "", context.settings().source())) {
            String clusterId = source.metadata(List.of()).clusterId();
            if (clusterId.equals(context.metadata().image().clusterId()))
                throw refused("the source is this very cluster");
            MirrorImage mirror = new MirrorImage(
                    in.getName(),
                    0,
                    MirrorImage.State.RUNNING,
                    way,
                    clusterId,
                    pattern(in.getTopics()),
                    pattern(in.getGroups()),
                    rate(in.getMaxBytesPerSecond()),
                    in.getReplicationFactor(),
                    in.getSkipLostRecords(),
                    in.getAcls(),
                    in.getSchemaRegistry(),
                    List.of());
            TopicSync topics = new TopicSync(context, target, mirror, source);
            if (!topics.problems.isEmpty()) throw refused(topics.problems.get(0));
            checkExisting(topics, in.getExistingTopics());
            checkRecords(topics, source);
            for (List<NewTopic> some : Lists.partition(topics.missing, TargetCluster.TOPICS_PER_COMMAND))
                target.change(replyTo -> new ControllerCommand.CreateTopics(List.copyOf(some), true, replyTo));
            if (mirror.copiesAcls()) {
                context.security().describeAcls(AclFilter.ANY);
                source.acls(topics.metadata);
            }
            if (!mirror.schemaRegistry().isEmpty()) SchemaSync.checkSource(mirror);
            target.store(mirror);
            long nowMillis = System.currentTimeMillis();
            target.take(
                    mirror.name(),
                    topics.foreign,
                    topic -> new MirrorStep.Adopt(topic.id(), topics.sourceId(topic.name()), nowMillis));
            topics.apply();
            return topics.problems;
        }
    }

    private void checkRequest(CreateMirrorRequest in) {
        MetadataImage image = context.metadata().image();
        if (in.getName().length() > NAME_CHARS_MAX
                || TopicName.refusal(in.getName()).isPresent())
            throw invalid("a mirror's name has 1 to " + NAME_CHARS_MAX + " letters, digits, '.', '_' and '-'");
        if (image.mirrors().containsKey(in.getName()))
            throw new RefusedException(ErrorCode.TOPIC_ALREADY_EXISTS, "mirror " + in.getName() + " already exists");
        if (image.mirrors().size() >= context.settings().mirrorsMax())
            throw refused("the cluster has " + image.mirrors().size() + " mirrors already (akkord.mirror.mirrors-max)");
        if (in.getReplicationFactor() < 0
                || in.getReplicationFactor() > image.nodes().size())
            throw invalid("the replication factor must be from 1 to the number of nodes, "
                    + image.nodes().size());
        if (!in.getSchemaRegistry().isEmpty()
                && !REGISTRY.matcher(in.getSchemaRegistry()).matches())
            throw invalid(
                    "the schema registry must be like https://HOST:PORT; its login belongs into the client property basic.auth.user.info");
    }

    private static void checkExisting(TopicSync topics, boolean takesOver) {
        if (!topics.foreign.isEmpty() && !takesOver) {
            String names = topics.foreign.stream()
                    .limit(NAMES_SHOWN)
                    .map(TopicImage::name)
                    .collect(Collectors.joining(", "));
            throw new RefusedException(
                    ErrorCode.TOPIC_ALREADY_EXISTS,
                    (topics.foreign.size() == 1
                                    ? "topic " + names + " exists"
                                    : topics.foreign.size() + " topics, such as " + names + ", exist")
                            + " here already: choose others with --topics, delete them, or take them over with --existing-topics");
        }
        for (TopicImage topic : topics.foreign) {
            if (topic.isReadOnly() || topic.internal() || topic.config().containsKey(TopicSettings.QUEUE_KEY))
                throw refused(
                        "topic " + topic.name() + " belongs to another mirror or to a queue, and cannot be taken over");
            if (topic.partitions().size()
                    > Objects.requireNonNull(topics.metadata.topics().get(topic.name()))
                            .partitions()
                            .size())
                throw refused("topic " + topic.name()
                        + " has more partitions here than at the source, and cannot be taken over");
        }
    }

    /** Reads the beginning of every partition. One without a leader is passed over: its fetcher checks it later. */
    private static void checkRecords(TopicSync topics, SourceCalls source) throws SourceException {
        List<TopicPartition> partitions = new ArrayList<>(MirrorContext.partitionsOf(topics.foreign));
        for (NewTopic topic : topics.missing)
            for (int number = 0; number < topic.partitions(); number++)
                partitions.add(new TopicPartition(topic.name(), number));
        Map<TopicPartition, Long> starts = new HashMap<>();
        source.offsets(topics.metadata, partitions, SourceClient.Bound.START).forEach((partition, start) -> {
            if (start.value() != null) starts.put(partition, start.value());
        });
        source.fetch(topics.metadata, starts, PROBE).forEach((partition, result) -> {
            SourceRead read = result.value();
            if (result.kind() == SourceResult.Kind.DENIED)
                throw refused("topic " + partition.topic() + ": " + result.problem());
            if (read != null && read.beginsWithOldFormat())
                throw refused(partition
                        + " begins with records in a message format from before Kafka 0.11, which cannot be mirrored:"
                        + " delete them at the source, or leave the topic out with --topics");
        });
    }

    /** Servers and properties change only together, so that stored credentials are never sent to a new address. */
    void alter(AlterMirrorRequest in) throws SourceException {
        if (in.getForgetSite()) {
            MirrorImage.Source plain = MirroredSite.with(
                    context.decrypted(context.mirror(in.getName()).source()), "");
            target.update(in.getName(), mirror -> mirror.withSource(plain));
        }
        MirrorImage present = context.mirror(in.getName());
        MirrorImage.Source way = in.hasSource() ? source(in.getSource(), MirroredSite.of(present.source())) : null;
        checkCoversAll(
                way == null ? MirroredSite.of(present.source()) : MirroredSite.of(way),
                in.hasTopics() ? in.getTopics() : present.topics(),
                in.hasGroups() ? in.getGroups() : present.groups());
        if (way != null)
            try (SourceCalls source = new SourceCalls(
                    in.getName(),
                    way,
                    present.sourceClusterId(),
                    context.settings().source())) {
                source.metadata(List.of());
            }
        target.update(
                in.getName(),
                mirror -> new MirrorImage(
                        mirror.name(),
                        mirror.revision(),
                        mirror.state(),
                        way == null ? mirror.source() : way,
                        mirror.sourceClusterId(),
                        in.hasTopics() ? pattern(in.getTopics()) : mirror.topics(),
                        in.hasGroups() ? pattern(in.getGroups()) : mirror.groups(),
                        in.hasMaxBytesPerSecond() ? rate(in.getMaxBytesPerSecond()) : mirror.bytesPerSecondMax(),
                        mirror.replicationFactor(),
                        in.hasSkipLostRecords() ? in.getSkipLostRecords() : mirror.skipsLostRecords(),
                        mirror.copiesAcls(),
                        mirror.schemaRegistry(),
                        mirror.copiedAcls()));
    }

    /** Adds the mirror of a backup as paused. Its login stays as it was encrypted. */
    void restore(ExportedMirror exported) {
        CreateMirrorRequest in = exported.getDefinition();
        checkRequest(in);
        String clusterId = context.metadata().image().clusterId();
        if (exported.getSourceClusterId().equals(clusterId)) throw refused("the source is this very cluster");
        MirrorImage.Source way = new MirrorImage.Source(
                in.getSource().getServers(), in.getSource().getPropertiesMap());
        MirrorImage.Source plain =
                context.logins().decrypted(way, clusterId).orElse(new MirrorImage.Source(way.servers(), Map.of()));
        SourceProperties.check(MirrorLogins.asGiven(plain));
        target.store(new MirrorImage(
                in.getName(),
                0,
                MirrorImage.State.PAUSED,
                way,
                exported.getSourceClusterId(),
                pattern(in.getTopics()),
                pattern(in.getGroups()),
                rate(in.getMaxBytesPerSecond()),
                in.getReplicationFactor(),
                in.getSkipLostRecords(),
                in.getAcls(),
                in.getSchemaRegistry(),
                exported.getCopiedAclsList()));
        List<TopicImage> topics = exported.getSourceTopicIdsMap().keySet().stream()
                .flatMap(name -> context.metadata().image().topic(name).stream())
                .toList();
        long nowMillis = System.currentTimeMillis();
        target.take(
                in.getName(),
                topics,
                topic -> new MirrorStep.Adopt(
                        topic.id(), TopicId.parse(exported.getSourceTopicIdsOrThrow(topic.name())), nowMillis));
    }

    private MirrorImage.Source source(MirrorSource given, String presentSite) {
        MirrorImage.Source source = new MirrorImage.Source(given.getServers(), given.getPropertiesMap());
        SourceProperties.check(source);
        if (given.getSite().isEmpty()) return MirroredSite.with(source, presentSite);
        SourceProperties.check(new MirrorImage.Source(given.getSite(), Map.of()));
        return MirroredSite.with(source, given.getSite());
    }

    private static void checkCoversAll(String site, String topics, String groups) {
        if (!site.isEmpty()
                && !(pattern(topics).equals(NamePattern.ALL) && pattern(groups).equals(NamePattern.ALL)))
            throw invalid("a mirror of a site copies everything, so it takes neither --topics nor --groups");
    }

    private static String pattern(String given) {
        String expression = given.isEmpty() ? NamePattern.ALL : given;
        NamePattern.of(expression);
        return expression;
    }

    private static long rate(long bytesPerSecond) {
        if (bytesPerSecond < 0) throw invalid("the rate must not be negative");
        return bytesPerSecond;
    }

    private static RefusedException invalid(String sentence) {
        return new RefusedException(ErrorCode.INVALID_REQUEST, sentence);
    }

    private static RefusedException refused(String sentence) {
        return new RefusedException(ErrorCode.POLICY_VIOLATION, sentence);
    }
}
