package akkord.sharding.backup;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.ExportSchemasRequest;
import akkord.protocol.grpc.v1.ExportSchemasResponse;
import akkord.protocol.grpc.v1.ImportSchemasRequest;
import akkord.protocol.grpc.v1.SchemaImport;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.grpc.v1.SchemasMethods;
import akkord.protocol.schema.SubjectConfig;
import akkord.sharding.backup.cluster.BackupException;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.backup.cluster.SchemaPages;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import com.google.common.hash.Hashing;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;

/** Restores the schemas of a backup with their ids. It only adds: versions and settings that the cluster has are kept. */
public final class SchemaRestore implements StateKind.Import {

    /** Counted in seconds from here, ids last until 2088. */
    private static final Instant FIRST_SECOND = Instant.parse("2020-01-01T00:00:00Z");

    /** The original cluster may have given further ids after the backup, which clients and records still hold. */
    private static final long IDS_SKIPPED = 100_000;

    private record Key(String subject, int version) {
        static Key of(SchemaVersion version) {
            return new Key(version.getSubject(), version.getVersion());
        }
    }

    private interface PageReader {
        void read(ExportSchemasResponse page) throws IOException, InterruptedException;
    }

    private final AkkordClient node;
    private final BackupFiles folder;
    private final BackupContents contents;
    private final Predicate<String> subjects;

    private final boolean isWanted;

    SchemaRestore(RestoreJob job) {
        this.node = job.node;
        this.folder = job.files;
        this.contents = job.contents;
        this.isWanted = job.options.subjects() != null;
        this.subjects = Objects.requireNonNullElse(job.options.subjects(), subject -> false);
    }

    /** Refuses a cluster in which an id or version of the backup means another schema. Changes nothing. */
    @Override
    public void check() throws IOException, InterruptedException {
        if (!isWanted || !contents.hasSchemas()) return;
        Set<Key> selected = selected();
        Map<Integer, Long> hashes = new HashMap<>();
        Map<Key, Integer> ids = new HashMap<>();
        read(page -> page.getVersionsList().stream()
                .filter(version -> selected.contains(Key.of(version)))
                .forEach(version -> {
                    hashes.put(version.getId(), hash(version));
                    ids.put(Key.of(version), version.getId());
                }));
        Retries.of(() -> {
            try (AnswerStream<ExportSchemasRequest, ExportSchemasResponse> pages =
                    node.stream(SchemasMethods.EXPORT, ExportSchemasRequest.getDefaultInstance())) {
                for (ExportSchemasResponse page = SchemaPages.next(pages); page != null; page = SchemaPages.next(pages))
                    for (SchemaVersion present : page.getVersionsList()) requireSame(present, hashes, ids);
            }
            return true;
        });
    }

    private static void requireSame(SchemaVersion present, Map<Integer, Long> hashes, Map<Key, Integer> ids)
            throws BackupException {
        String advice =
                " than in the backup. Restore into another cluster, or leave the schemas out with --schemas none.";
        if (hashes.getOrDefault(present.getId(), hash(present)) != hash(present))
            throw new BackupException("In this cluster the id " + present.getId() + " names another schema" + advice);
        if (ids.getOrDefault(Key.of(present), present.getId()) != present.getId())
            throw new BackupException("In this cluster version " + present.getVersion() + " of the subject "
                    + present.getSubject() + " has another schema" + advice);
    }

    private static long hash(SchemaVersion version) {
        return Hashing.sha256().hashBytes(version.getSchema().toByteArray()).asLong();
    }

    @Override
    public void restore() {}

    /** Imports the schemas before any topic is filled. Can be repeated. */
    @Override
    public void prepare() throws IOException, InterruptedException {
        if (!isWanted) return;
        skipIds(node, contents, System.currentTimeMillis());
        if (!contents.hasSchemas()) return;
        Set<Key> selected = selected();
        boolean isWhole = subjects.test(SubjectConfig.REGISTRY);
        read(page -> send(ImportSchemasRequest.newBuilder()
                .addAllVersions(page.getVersionsList().stream()
                        .filter(version -> selected.contains(Key.of(version)))
                        .toList())
                .addAllSettings(page.getSettingsList().stream()
                        .filter(settings -> subjects.test(settings.getSubject()))
                        .toList())
                .addAllRetired(isWhole ? page.getRetiredList() : List.of())));
    }

    /** For records that are restored without a registry: they hold ids of the original cluster. */
    public static void skipIds(AkkordClient node, long nowMillis) throws IOException, InterruptedException {
        skipIds(node, BackupContents.newBuilder().setTakenMs(nowMillis).build(), nowMillis);
    }

    private static void skipIds(AkkordClient node, BackupContents contents, long nowMillis)
            throws IOException, InterruptedException {
        ImportSchemasRequest request = ImportSchemasRequest.newBuilder()
                .setNextId(nextId(contents, nowMillis))
                .build();
        Retries.of(() -> node.call(SchemasMethods.IMPORT_SCHEMAS, request));
    }

    /**
     * The first id that the restored registry gives: the seconds since 2020. That is above the ids of the original cluster and of
     * every earlier restore, of whichever backup, unless they gave more than one id a second. If the backup's ids are ahead of the
     * clock, as imported ones can be, a gap is left after them, of at most half of the remaining ids.
     */
    static int nextId(BackupContents contents, long nowMillis) {
        int next = Math.max(1, contents.getSchemas().getNextId());
        long seconds = nowMillis / 1000 - FIRST_SECOND.getEpochSecond();
        if (next < seconds && seconds < Integer.MAX_VALUE) return (int) seconds;
        long gap = IDS_SKIPPED + Math.max(0, nowMillis - contents.getTakenMs()) / 1000;
        return next + (int) Math.min(gap, (Integer.MAX_VALUE - next) / 2);
    }

    /** The versions of the chosen subjects, and all that they reference. */
    private Set<Key> selected() throws IOException, InterruptedException {
        Map<Key, List<SchemaImport>> references = new HashMap<>();
        Queue<Key> next = new ArrayDeque<>();
        read(page -> page.getVersionsList().forEach(version -> {
            if (subjects.test(version.getSubject())) next.add(Key.of(version));
            if (version.getSchema().getReferencesCount() > 0)
                references.put(Key.of(version), version.getSchema().getReferencesList());
        }));
        Set<Key> selected = new HashSet<>();
        while (!next.isEmpty()) {
            Key key = next.remove();
            if (selected.add(key))
                for (SchemaImport reference : references.getOrDefault(key, List.of()))
                    next.add(new Key(reference.getSubject(), reference.getVersion()));
        }
        return selected;
    }

    private void read(PageReader reader) throws IOException, InterruptedException {
        try (InputStream in = new BufferedInputStream(
                folder.open(BackupFiles.SCHEMAS, contents.getSchemas().getCrc32C()))) {
            for (ExportSchemasResponse page = ExportSchemasResponse.parseDelimitedFrom(in);
                    page != null;
                    page = ExportSchemasResponse.parseDelimitedFrom(in)) reader.read(page);
        }
    }

    private void send(ImportSchemasRequest.Builder request) throws IOException, InterruptedException {
        Retries.of(() -> node.call(SchemasMethods.IMPORT_SCHEMAS, request.build()));
    }
}
