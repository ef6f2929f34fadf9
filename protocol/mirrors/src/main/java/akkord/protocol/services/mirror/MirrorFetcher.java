package akkord.protocol.services.mirror;

import akkord.protocol.config.CleanupPolicy;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.MirrorStep;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.MirrorPartition;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.quota.TokenBucket;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.mirror.core.PartitionMirror;
import akkord.protocol.services.mirror.core.SourceRead;
import akkord.protocol.services.mirror.source.SourceClient;
import akkord.protocol.services.mirror.source.SourceException;
import akkord.protocol.services.mirror.source.SourceMetadata;
import akkord.protocol.services.mirror.source.SourceResult;
import akkord.protocol.services.mirror.source.SourceTopic;
import akkord.protocol.time.SteadyTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the partitions of one mirror that this node leads, on one thread. It keeps one request in flight to each broker of the source,
 * and sends the next while the partitions still write and replicate the last response.
 */
final class MirrorFetcher implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(MirrorFetcher.class);

    /** The longest wait before the thread looks at the metadata and at the backoffs again. */
    private static final long TICK_MILLIS = 50;

    /** How long a fetch waits at the source while other partitions are about to need the connection. */
    private static final int SHORT_WAIT_MILLIS = 10;

    private static final long METADATA_INTERVAL_MILLIS = 30_000;
    private static final long METADATA_RETRY_MILLIS = 100;

    /** Bounds the memory of the audits of compacted partitions. */
    private static final int AUDITS_MAX = 4;

    private final MirrorContext context;
    private final String name;
    private final MirrorImage.Source source;
    private final LongAdder copiedBytes;
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
    private final MemoryAccount memory;
    private final TokenBucket rate = TokenBucket.inPortions(System.nanoTime());
    private final Set<Integer> busyBrokers = new HashSet<>();

    private volatile Map<TopicPartition, PartitionFeed> feeds = Map.of();
    private volatile boolean isStopped;
    private volatile @Nullable SourceClient client;

    private @Nullable MetadataImage seen;
    /** This node's share of the mirror's limit; 0 for none. */
    private long bytesPerSecond;

    private @Nullable SourceMetadata metadata;
    private Map<Integer, List<PartitionFeed>> byBroker = Map.of();
    private List<PartitionFeed> leaderless = List.of();
    private boolean isAskingMetadata;
    private long metadataAskedMillis;
    private long metadataDueMillis;
    private boolean isAskingController;

    MirrorFetcher(MirrorContext context, MirrorImage mirror, LongAdder copiedBytes) {
        this.context = context;
        this.name = mirror.name();
        this.source = mirror.source();
        this.copiedBytes = copiedBytes;
        this.memory = context.memory().open(Pool.MIRRORED);
    }

    /** Any thread. */
    List<MirrorPartition> describe() {
        return feeds.values().stream()
                .filter(this::leads)
                .map(PartitionFeed::describe)
                .toList();
    }

    /** Any thread. */
    void stop() {
        isStopped = true;
    }

    @Override
    public void run() {
        try (memory;
                SourceClient connected = new SourceClient(
                        name,
                        context.decrypted(source),
                        context.mirror(name).sourceClusterId(),
                        context.settings().source())) {
            client = connected;
            long tickMillis = 0;
            while (!isStopped) {
                long now = SteadyTime.millis();
                if (now >= tickMillis) {
                    tickMillis = now + TICK_MILLIS;
                    tick(connected, now);
                }
                for (Runnable next = inbox.poll(); next != null; next = inbox.poll()) next.run();
                connected.poll(Math.min(TICK_MILLIS, request(connected, now)));
            }
        } catch (SourceException | RuntimeException failed) {
            if (!isStopped) LOG.error("the fetcher of mirror {} has failed, and will be restarted", name, failed);
        } finally {
            client = null;
            feeds = Map.of();
        }
    }

    private void execute(Runnable task) {
        inbox.add(task);
        SourceClient connected = client;
        if (connected != null) connected.wakeUp();
    }

    @SuppressWarnings("ReferenceEquality") // an image is replaced as a whole
    private void tick(SourceClient connected, long nowMillis) {
        MetadataImage image = context.metadata().image();
        if (image != seen || !feeds.values().stream().allMatch(this::leads)) assign(image);
        List<MirrorStep> steps = new ArrayList<>();
        for (PartitionFeed feed : feeds.values()) {
            feed.sealIfDue(nowMillis);
            MirrorStep step = feed.step();
            if (step != null && steps.size() < TargetCluster.STEPS_PER_COMMAND) steps.add(step);
        }
        if (!steps.isEmpty()) report(steps);
        beginAudits();
        SourceMetadata known = metadata;
        if (known != null)
            for (PartitionFeed feed : leaderless)
                if (feed.next(nowMillis) != PartitionMirror.NOTHING)
                    failed(feed, SourceResult.failed(known.whyNoLeader(feed.partition)));
        if (!feeds.isEmpty() && !isAskingMetadata && nowMillis >= metadataDueMillis)
            refreshMetadata(connected, nowMillis);
    }

    private void beginAudits() {
        long running = feeds.values().stream().filter(PartitionFeed::hasAudit).count();
        for (PartitionFeed feed : feeds.values()) if (running < AUDITS_MAX && feed.beginAuditIfDue()) running++;
    }

    private boolean leads(PartitionFeed feed) {
        PartitionView view = feed.local.view();
        return view.role() == PartitionView.Role.LEADER && view.leaderEpoch() == feed.assignment.leaderEpoch();
    }

    /** A partition gets a feed once its replica leads in the image's epoch. Until all have one, each tick looks again. */
    private void assign(MetadataImage image) {
        MirrorImage mirror = image.mirrors().get(name);
        Map<TopicPartition, PartitionFeed> next = new HashMap<>();
        long all = 0;
        long led = 0;
        for (TopicImage topic : image.topics().values()) {
            if (mirror == null || !topic.isReadOnly() || !topic.isOfMirror(name)) continue;
            TopicSettings settings = new TopicConfigs(context.nodeSettings()).of(topic);
            for (int number = 0; number < topic.partitions().size(); number++) {
                all++;
                if (topic.partitions().get(number).leader() != context.nodeId()) continue;
                led++;
                PartitionFeed feed =
                        feed(new TopicPartition(topic.name(), number), assignment(mirror, topic, number, settings));
                if (feed != null) next.put(feed.partition, feed);
            }
        }
        seen = next.size() == led ? image : null;
        boolean isLimited = mirror != null && mirror.bytesPerSecondMax() > 0 && led > 0;
        bytesPerSecond =
                mirror != null && isLimited ? Math.max(1, (long) ((double) mirror.bytesPerSecondMax() * led / all)) : 0;
        if (next.equals(feeds)) return;
        boolean hasNewPartitions = !feeds.keySet().containsAll(next.keySet());
        feeds = next;
        if (hasNewPartitions) metadataDueMillis = 0;
        route();
    }

    private static PartitionFeed.Assignment assignment(
            MirrorImage mirror, TopicImage topic, int number, TopicSettings settings) {
        CleanupPolicy policy = settings.cleanupPolicy();
        MirroredTopic mirrored = Objects.requireNonNull(topic.mirror());
        return new PartitionFeed.Assignment(
                topic.id(),
                mirrored.sourceId(),
                topic.partitions().get(number).leaderEpoch(),
                mirrored.phase(),
                mirror.state() != MirrorImage.State.RUNNING,
                mirrored.stopped().get(number),
                new PartitionMirror.Terms(
                        policy.compacts(),
                        policy.deletes() || !policy.compacts(),
                        mirror.skipsLostRecords(),
                        mirrored.discarding().contains(number),
                        policy.compacts() && mirrored.unconfirmed().contains(number),
                        mirrored.unaudited().contains(number),
                        settings.compaction().deleteRetentionMillis()));
    }

    private @Nullable PartitionFeed feed(TopicPartition partition, PartitionFeed.Assignment assignment) {
        PartitionFeed former = feeds.get(partition);
        if (former != null && former.assignment.equals(assignment) && leads(former)) return former;
        LocalPartition local = context.leaders().find(partition);
        if (local == null
                || !local.view().topicId().equals(assignment.topicId())
                || local.view().leaderEpoch() != assignment.leaderEpoch()) return null;
        boolean isSameLog = former != null && former.assignment.topicId().equals(assignment.topicId());
        return new PartitionFeed(
                context, partition, assignment, local, this::execute, memory, isSameLog ? former : null);
    }

    private void report(List<MirrorStep> steps) {
        if (isAskingController) return;
        isAskingController = true;
        context.controller()
                .<ControllerCommand.TopicResults>ask(
                        replyTo -> new ControllerCommand.AlterMirroredTopics(name, steps, replyTo))
                .whenComplete((results, failure) -> execute(() -> isAskingController = false));
    }

    private void refreshMetadata(SourceClient connected, long nowMillis) {
        isAskingMetadata = true;
        metadataAskedMillis = nowMillis;
        metadataDueMillis = nowMillis + METADATA_INTERVAL_MILLIS;
        askMetadata(connected, result -> {
            isAskingMetadata = false;
            if (result.value() != null) return;
            metadataDueMillis = SteadyTime.millis() + METADATA_RETRY_MILLIS;
            if (metadata == null) feeds.values().forEach(feed -> feed.onProblem(result.problem()));
        });
    }

    private void askMetadata(SourceClient connected, Consumer<SourceResult<SourceMetadata>> then) {
        connected.metadata(feeds.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet()), result -> {
            if (result.value() != null) {
                metadata = result.value();
                route();
            }
            then.accept(result);
        });
    }

    /** Groups the feeds by their leader at the source. */
    private void route() {
        SourceMetadata known = metadata;
        if (known == null) return;
        byBroker = new HashMap<>();
        leaderless = new ArrayList<>();
        for (PartitionFeed feed : feeds.values()) {
            SourceTopic topic = known.topics().get(feed.partition.topic());
            SourceTopic.Leader leader = known.leader(feed.partition);
            if (topic != null && MirrorContext.isRecreated(feed.assignment.sourceId(), topic)) feed.onRecreated();
            else if (leader == null) leaderless.add(feed);
            else
                byBroker.computeIfAbsent(leader.broker(), broker -> new ArrayList<>())
                        .add(feed);
            feed.routeTo(leader);
        }
    }

    private void failed(PartitionFeed feed, SourceResult<?> result) {
        if (result.kind() == SourceResult.Kind.OUT_OF_RANGE) feed.onOutOfRange(result.problem());
        else feed.onProblem(result.problem());
        metadataDueMillis = Math.min(metadataDueMillis, metadataAskedMillis + METADATA_RETRY_MILLIS);
    }

    /** Sends a request to each idle broker. Returns how long the thread may then wait. */
    private long request(SourceClient connected, long nowMillis) {
        SourceMetadata known = metadata;
        if (known == null) return TICK_MILLIS;
        long waitMillis = TICK_MILLIS;
        for (Map.Entry<Integer, List<PartitionFeed>> broker : byBroker.entrySet()) {
            if (busyBrokers.contains(broker.getKey())) continue;
            long pauseMillis = pauseMillis();
            if (pauseMillis > 0) waitMillis = Math.min(waitMillis, pauseMillis);
            else request(connected, known, broker.getKey(), broker.getValue(), nowMillis);
        }
        return waitMillis;
    }

    private long pauseMillis() {
        if (context.memory().available(Pool.MIRRORED) <= 0) return SHORT_WAIT_MILLIS;
        return bytesPerSecond == 0
                ? 0
                : TimeUnit.NANOSECONDS.toMillis(rate.waitNanos(bytesPerSecond, System.nanoTime()));
    }

    private void request(
            SourceClient connected, SourceMetadata known, int broker, List<PartitionFeed> led, long nowMillis) {
        SourceClient.FetchLimits limits = context.settings().fetch();
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        List<PartitionFeed> locating = new ArrayList<>();
        Map<TopicPartition, Long> alone = null;
        boolean isWanted = false;
        for (PartitionFeed feed : led) {
            long next = feed.next(nowMillis);
            if (next == PartitionMirror.RANGE) locating.add(feed);
            else if (next >= 0 && feed.fetchesAlone()) alone = Map.of(feed.partition, next);
            else if (next >= 0) offsets.put(feed.partition, next);
            else isWanted |= feed.isDueSoon(nowMillis, limits.waitMillis());
        }
        if (!locating.isEmpty()) locate(connected, known, broker, locating);
        else if (alone != null) fetch(connected, known, broker, led, alone, SHORT_WAIT_MILLIS);
        else if (!offsets.isEmpty())
            fetch(connected, known, broker, led, offsets, isWanted ? SHORT_WAIT_MILLIS : limits.waitMillis());
    }

    /** Offsets are asked for by the topic's name, so they count only if later metadata still shows the same cluster and topic. */
    private void locate(SourceClient connected, SourceMetadata known, int broker, List<PartitionFeed> locating) {
        busyBrokers.add(broker);
        List<TopicPartition> partitions =
                locating.stream().map(feed -> feed.partition).toList();
        connected.offsets(
                known,
                broker,
                partitions,
                SourceClient.Bound.START,
                starts -> connected.offsets(
                        known,
                        broker,
                        partitions,
                        SourceClient.Bound.HIGH_WATERMARK,
                        ends -> askMetadata(connected, confirmed -> {
                            busyBrokers.remove(broker);
                            for (PartitionFeed feed : locating)
                                if (isCurrent(feed, known))
                                    located(
                                            feed,
                                            Objects.requireNonNull(starts.get(feed.partition)),
                                            Objects.requireNonNull(ends.get(feed.partition)),
                                            confirmed);
                        })));
    }

    private void located(
            PartitionFeed feed,
            SourceResult<Long> start,
            SourceResult<Long> end,
            SourceResult<SourceMetadata> confirmed) {
        if (start.value() == null) failed(feed, start);
        else if (end.value() == null) failed(feed, end);
        else if (confirmed.value() == null) failed(feed, confirmed);
        else feed.onRange(start.value(), end.value());
    }

    private void fetch(
            SourceClient connected,
            SourceMetadata known,
            int broker,
            List<PartitionFeed> led,
            Map<TopicPartition, Long> offsets,
            int waitMillis) {
        SourceClient.FetchLimits limits = context.settings().fetch();
        int bytesMax = bytesPerSecond == 0
                ? limits.bytesMax()
                : Math.min(limits.bytesMax(), TokenBucket.portion(bytesPerSecond));
        // Without a fetch session a broker fills its response in the order of the request.
        Collections.rotate(led, 1);
        busyBrokers.add(broker);
        connected.fetch(
                known,
                broker,
                offsets,
                new SourceClient.FetchLimits(waitMillis, bytesMax, limits.partitionBytesMax()),
                results -> {
                    busyBrokers.remove(broker);
                    for (PartitionFeed feed : led) {
                        SourceResult<SourceRead> result = results.get(feed.partition);
                        if (result == null || !isCurrent(feed, known)) continue;
                        SourceRead read = result.value();
                        long offset = Objects.requireNonNull(offsets.get(feed.partition));
                        if (result.kind() == SourceResult.Kind.TOO_LARGE) feed.onTooLarge(offset, offsets.size() == 1);
                        else if (read == null) failed(feed, result);
                        else {
                            if (bytesPerSecond > 0) rate.take(read.batches().remaining());
                            copiedBytes.add(read.batches().remaining());
                            feed.onRead(offset, read);
                        }
                    }
                });
    }

    /** Whether a response to a request that was made with {@code known} still counts for the feed. */
    @SuppressWarnings("ReferenceEquality") // the same objects, not equal ones
    private boolean isCurrent(PartitionFeed feed, SourceMetadata known) {
        return feeds.get(feed.partition) == feed
                && (known == metadata || feed.isRoutedTo(known.leader(feed.partition)));
    }
}
