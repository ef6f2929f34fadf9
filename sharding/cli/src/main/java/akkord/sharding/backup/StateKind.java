package akkord.sharding.backup;

import akkord.protocol.config.TopicName;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.sharding.backup.cluster.ConsistentCut;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The kinds of a cluster's state, in the order of their restore. Backups, the snapshots in the object store and the mirror of a site all
 * export and import by this table, so a new row reaches all three.
 */
@SuppressWarnings("ImmutableEnumChecker") // the functions have no state
public enum StateKind {
    SCHEMAS("schemas", StateExport::schemas, SchemaRestore::new, BackupContents::getSchemas),
    SETTINGS("settings", StateKind::inCut, SettingsRestore::new, BackupContents::getConfigMap),
    TOPICS("topics", StateKind::inCut, job -> job.topics, ofTopics(StateKind::isPlain)),
    GROUPS("groups", StateKind::inCut, GroupRestore::new, StateKind::groups),
    EXCHANGES("exchanges", StateExport::exchanges, job -> job.exchanges, BackupContents::getVirtualHostsList),
    QUEUES("queues", StateKind::inCut, job -> job.topics::startQueues, ofTopics(BackedUpQueues::isQueue)),
    MQTT("MQTT's state", StateKind::inCut, job -> job.topics::startMqtt, ofTopics(StateKind::isMqtt)),
    MIRRORS("mirrors", StateExport::mirrors, MirrorRestore::new, BackupContents::getMirrors),
    LIVE_QUERIES("live queries", StateKind::inCut, LiveQueryRestore::new, LiveQueryRestore::version),
    /** Its version is constant, because the logins of a promotion itself add events at the source. */
    AUDIT("audit events", StateKind::inCut, AuditRestore::new, contents -> ""),
    /** Last, because the ACLs may take the caller's rights away. */
    SECURITY("users, ACLs and quotas", StateExport::security, SecurityRestore::new, BackupContents::getSecurity);

    private interface Export {
        void run(StateExport export) throws IOException, InterruptedException;
    }

    /** The steps that restore one kind. Each step runs for all kinds before the next begins. An interrupted restore repeats them. */
    interface Import {

        /** Refuses a restore that would fail halfway. Changes nothing. */
        default void check() throws IOException, InterruptedException {}

        /** Runs before any topic is created. It registers the offsets that {@link #restore} will translate. */
        default void prepare() throws IOException, InterruptedException {}

        void restore() throws IOException, InterruptedException;
    }

    private final String description;
    private final Export export;
    private final Function<RestoreJob, Import> importer;
    private final Function<BackupContents, Object> version;

    /** @param version a value that changes whenever state of this kind does */
    StateKind(
            String description,
            Export export,
            Function<RestoreJob, Import> importer,
            Function<BackupContents, Object> version) {
        this.description = description;
        this.export = export;
        this.importer = importer;
        this.version = version;
    }

    public String description() {
        return description;
    }

    /** Whether state of this kind has changed between two backups of a cluster. */
    public boolean differs(BackupContents earlier, BackupContents later) {
        return !version.apply(earlier).equals(version.apply(later));
    }

    void export(StateExport to) throws IOException, InterruptedException {
        export.run(to);
    }

    Import importer(RestoreJob job) {
        return importer.apply(job);
    }

    /** Whether the topic holds only records, and no state of queues, MQTT or live queries. */
    public static boolean isPlain(BackupTopic topic) {
        return !BackedUpQueues.isQueue(topic) && !isMqtt(topic) && !topic.getInternal();
    }

    public static boolean isAuditLog(BackupTopic topic) {
        return topic.getInternal() && topic.getName().equals(TopicName.AUDIT_LOG);
    }

    private static boolean isMqtt(BackupTopic topic) {
        return topic.getName().equals(TopicName.MQTT_STATE) || topic.getName().equals(TopicName.MQTT_RETAINED);
    }

    /** These kinds must show the same moment, so {@link ConsistentCut} has exported them together. */
    private static void inCut(StateExport unused) {}

    private static Function<BackupContents, Object> ofTopics(Predicate<BackupTopic> isOfKind) {
        return contents -> contents.getTopicsList().stream()
                .filter(isOfKind)
                .map(topic -> List.of(
                        topic.getId(),
                        topic.getConfigMap(),
                        topic.getQueue(),
                        topic.getPartitionsList().stream()
                                .map(BackupPartition::getEndOffset)
                                .toList()))
                .toList();
    }

    private static Object groups(BackupContents contents) {
        return contents.getGroupsList().stream()
                .map(group -> List.of(group.getName(), group.getConfigMap(), Set.copyOf(group.getOffsetsList())))
                .toList();
    }
}
