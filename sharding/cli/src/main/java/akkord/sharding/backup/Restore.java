package akkord.sharding.backup;

import akkord.protocol.config.IcebergTopics;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.ListTopicsRequest;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicSummary;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import java.io.IOException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Restores a backup or a snapshot into a running cluster, one {@link StateKind} after the other. No existing record is changed. */
public final class Restore {

    private static final int NAMED_MAX = 10;

    /** Begins the step that names the time of the restored data. */
    private static final String AS_OF = "as-of-";

    /**
     * @param subjects the subjects to restore, where the empty name is the registry's settings; null to leave the registry alone
     * @param security whether users, ACLs and quotas are restored
     * @param existing the plain topics that have their records from elsewhere, at the same offsets. They must exist when the restore runs
     * @param isPromotion whether a mirror has copied those topics
     */
    public record Options(
            @Nullable Predicate<String> subjects, boolean security, Set<String> existing, boolean isPromotion) {
        public Options(@Nullable Predicate<String> subjects, boolean security, Set<String> existing) {
            this(subjects, security, existing, false);
        }
    }

    private final RestoreJob job;
    private final Map<StateKind, StateKind.Import> imports = new EnumMap<>(StateKind.class);

    /** Without schemas, users, ACLs and quotas. */
    public Restore(AkkordClient node, BackupFiles files, BackupContents contents) throws InterruptedException {
        this(node, files, contents, new Options(null, false, Set.of()));
    }

    /** @param contents verified, and with the desired replication factors and settings */
    public Restore(AkkordClient node, BackupFiles files, BackupContents contents, Options options)
            throws InterruptedException {
        this(
                node,
                files,
                contents,
                options,
                new RestoreProgress(
                        node,
                        contents.getClusterId()
                                + contents.getTakenMs()
                                + contents.getTopicsList().stream()
                                        .map(BackupTopic::getName)
                                        .toList()));
    }

    /** For a restore that is a part of a larger one. */
    public Restore(
            AkkordClient node, BackupFiles files, BackupContents contents, Options options, RestoreProgress progress) {
        BackupContents.Builder withOrigins = contents.toBuilder();
        withOrigins
                .getTopicsBuilderList()
                .forEach(topic -> topic.putAllConfig(IcebergTopics.afterRestore(topic.getConfigMap(), topic.getId())));
        job = new RestoreJob(node, files, withOrigins.build(), options, progress);
        for (StateKind kind : StateKind.values()) imports.put(kind, kind.importer(job));
    }

    /** Whether an interrupted restore has used this very backup or snapshot. */
    public static boolean hasBegunWith(RestoreProgress progress, BackupContents contents) {
        return progress.has(AS_OF + contents.getTakenMs());
    }

    /** The kinds that no earlier attempt has finished. Topics are always due, because they give the others their ids and offsets. */
    private List<StateKind> due() {
        return Stream.of(StateKind.values())
                .filter(kind -> kind == StateKind.TOPICS || !job.topics.isFilled() || !job.progress.has(kind.name()))
                .toList();
    }

    private StateKind.Import importer(StateKind kind) {
        return Objects.requireNonNull(imports.get(kind));
    }

    /** Refuses a restore that would fail halfway. Changes nothing. */
    public void check() throws IOException, InterruptedException {
        job.topics.findEarlierAttempt();
        for (StateKind kind : due()) importer(kind).check();
    }

    /** After {@link #check}: the restored records that retention will delete. */
    public List<String> deletions() {
        return job.topics.deletions();
    }

    /** The data that the former cluster had, and that is not restored. Complete after {@link #run}. */
    public List<String> leftOut() {
        return job.leftOut;
    }

    /** Call it once, after {@link #check}. */
    public void run(BackupListener listener) throws IOException, InterruptedException {
        runAsPart(listener);
        job.progress.finish();
    }

    /** As {@link #run}, but the caller has further steps, and then calls {@link RestoreProgress#finish}. */
    public void runAsPart(BackupListener listener) throws IOException, InterruptedException {
        job.listener = listener;
        try {
            List<StateKind> due = due();
            for (StateKind kind : due) importer(kind).prepare();

            begin();
            for (StateKind kind : due) {
                int leftOut = job.leftOut.size();
                importer(kind).restore();
                // A kind that has left data out runs again in a later attempt, which then names that data too.
                if (job.leftOut.size() == leftOut) job.progress.add(kind.name());
            }
        } catch (IOException | ServerRefusedException failed) {
            if (job.topics.created().isEmpty()) throw failed;
            throw RestoreProgress.unfinished(failed);
        }
    }

    private void begin() throws IOException, InterruptedException {
        if (job.topics.isResumed()) job.listener.remark("continuing an interrupted restore");
        else job.progress.remove(step -> !step.startsWith(RestoreProgress.COPIED));
        String asOf = AS_OF + job.contents.getTakenMs();
        if (job.progress.hasAny(step -> step.startsWith(AS_OF) && !step.equals(asOf)))
            job.leftOut.add(
                    "any changes at the source since the interrupted attempt, whose snapshot has been replaced");
        job.progress.add(asOf);
    }

    /** The names of the cluster's topics, without those that an interrupted restore was filling. */
    public static Set<String> finishedTopicsOf(AkkordClient node) throws IOException, InterruptedException {
        Set<String> finished = new HashSet<>();
        for (String topic : topicsOf(node)) if (!TopicRestore.isBeingFilled(describe(node, topic))) finished.add(topic);
        return finished;
    }

    static TopicDescription describe(AkkordClient node, String topic) throws IOException, InterruptedException {
        DescribeTopicRequest request =
                DescribeTopicRequest.newBuilder().setName(topic).build();
        return Retries.of(() -> node.call(TopicsMethods.DESCRIBE, request)).getTopic();
    }

    /** The names of all topics of the cluster. */
    public static Set<String> topicsOf(AkkordClient node) throws InterruptedException {
        return node
                .call(
                        TopicsMethods.LIST,
                        ListTopicsRequest.newBuilder().setIncludeInternal(true).build())
                .getTopicsList()
                .stream()
                .map(TopicSummary::getName)
                .collect(Collectors.toSet());
    }

    public static String named(Collection<String> topics) {
        String some = topics.stream().limit(NAMED_MAX).collect(Collectors.joining(", "));
        return topics.size() > NAMED_MAX ? some + " and " + (topics.size() - NAMED_MAX) + " more" : some;
    }
}
