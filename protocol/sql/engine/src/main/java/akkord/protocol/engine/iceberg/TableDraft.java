package akkord.protocol.engine.iceberg;

import akkord.protocol.engine.iceberg.columns.Columns;
import akkord.protocol.grpc.engine.TableColumns;
import akkord.protocol.grpc.engine.TableCommit;
import akkord.protocol.grpc.engine.TableJob;
import akkord.protocol.iceberg.TableFileNames;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.TableScan;
import org.apache.iceberg.UpdatePartitionSpec;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;
import org.apache.iceberg.types.Types;

/** A table's metadata in memory. Iceberg's operations commit to it, and nothing counts until the journal names the file from {@link #save}. */
final class TableDraft implements TableOperations {

    private static final String COLUMNS = "akkord.columns";

    /** Keeps the metadata file below 1 MB. */
    private static final int SNAPSHOTS_MAX = 600;

    private static final Map<String, String> PROPERTIES = Map.of(
            TableProperties.FORMAT_VERSION,
            "2",
            TableProperties.MANIFEST_MIN_MERGE_COUNT,
            "16",
            TableProperties.MANIFEST_TARGET_SIZE_BYTES,
            "1048576",
            TableProperties.METADATA_PREVIOUS_VERSIONS_MAX,
            "30");

    private final TableFiles files;
    private final long epoch;

    /** The URI of the metadata file that this draft began with; empty for a new table. */
    private final String base;

    private final Table table = new BaseTable(this, "table", report -> {});
    private TableMetadata metadata;
    private boolean hasChanged;

    private TableDraft(TableFiles files, long epoch, String base, TableMetadata metadata) {
        this.files = files;
        this.epoch = epoch;
        this.base = base;
        this.metadata = metadata;
        // A table of release 0.4.0 gets a metadata file with a version, even if it gets no new rows.
        hasChanged = !base.isEmpty() && TableFileNames.versionOf(base).isEmpty();
    }

    static TableDraft forReading(TableFiles files, TableCommit commit) {
        return new TableDraft(
                files, 0, commit.getMetadataLocation(), TableMetadataParser.read(files, commit.getMetadataLocation()));
    }

    static TableDraft forWriting(TableFiles files, TableJob job) {
        String location = job.getBase().getMetadataLocation();
        return new TableDraft(
                files,
                job.getEpoch(),
                location,
                location.isEmpty()
                        ? TableMetadata.newTableMetadata(
                                Columns.OF_RECORDS, PartitionSpec.unpartitioned(), job.getLocation(), PROPERTIES)
                        : TableMetadataParser.read(files, location));
    }

    @Override
    public TableMetadata current() {
        return metadata;
    }

    @Override
    public TableMetadata refresh() {
        return metadata;
    }

    @Override
    public void commit(TableMetadata base, TableMetadata next) {
        hasChanged |= !next.equals(metadata);
        metadata = next;
    }

    @Override
    public FileIO io() {
        return files;
    }

    @Override
    public String metadataFileLocation(String name) {
        return metadata.location() + "/metadata/" + epoch + "-" + name;
    }

    @Override
    public LocationProvider locationProvider() {
        return LocationProviders.locationsFor(metadata.location(), Map.of());
    }

    String newDataLocation(String ending) {
        return metadata.location() + "/data/" + epoch + "-" + UUID.randomUUID() + ending;
    }

    TableColumns columns() {
        try {
            return TableColumns.parseFrom(Base64.getDecoder().decode(metadata.property(COLUMNS, "")));
        } catch (InvalidProtocolBufferException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    void setColumns(Columns columns) {
        TableColumns stored = columns.stored();
        if (stored.equals(columns())) return;
        commit(
                metadata,
                TableMetadata.buildFrom(metadata)
                        .setCurrentSchema(columns.schema(), stored.getLastId())
                        .setProperties(Map.of(COLUMNS, Base64.getEncoder().encodeToString(stored.toByteArray())))
                        .build());
    }

    void configure(String location, int formatVersion) {
        commit(
                metadata,
                TableMetadata.buildFrom(metadata)
                        .setLocation(location)
                        .upgradeFormatVersion(Math.max(formatVersion, metadata.formatVersion()))
                        .build());
    }

    /** Makes this unit of time the table's partitioning, and returns its spec. Files keep the one that they were written with. */
    PartitionSpec partitionBy(String unit) {
        if (TimeSlot.unitOf(metadata.spec()).equals(unit)) return metadata.spec();
        UpdatePartitionSpec update = table.updateSpec();
        metadata.spec().fields().forEach(field -> update.removeField(field.name()));
        String time = Columns.TIMESTAMP.name();
        switch (unit) {
            case "hour" -> update.addField(Expressions.hour(time));
            case "day" -> update.addField(Expressions.day(time));
            case "month" -> update.addField(Expressions.month(time));
            default -> {}
        }
        update.commit();
        return metadata.spec();
    }

    DataFile dataFile(String location, long bytes, Metrics metrics, TimeSlot slot) {
        PartitionSpec spec = metadata.specs().stream()
                .filter(known -> TimeSlot.unitOf(known).equals(slot.unit()))
                .findFirst()
                .orElseGet(() -> partitionBy(slot.unit()));
        return DataFiles.builder(spec)
                .withPath(location)
                .withFormat(FileFormat.PARQUET)
                .withFileSizeInBytes(bytes)
                .withMetrics(metrics)
                .withPartition(slot.in(spec))
                .build();
    }

    /** Returns the current files, with only the bounds that {@link LiveFile} reads. */
    List<LiveFile> liveFiles() {
        return liveFiles(table.newScan()
                .includeColumnStats(Stream.of(Columns.PARTITION, Columns.OFFSET, Columns.TIMESTAMP, Columns.ERROR)
                        .map(Types.NestedField::name)
                        .toList()));
    }

    List<LiveFile> liveFilesWithAllBounds() {
        return liveFiles(table.newScan().includeColumnStats());
    }

    private static List<LiveFile> liveFiles(TableScan scan) {
        List<LiveFile> live = new ArrayList<>();
        forEach(scan.planFiles(), task -> live.add(LiveFile.of(task)));
        return live;
    }

    private static <T> void forEach(CloseableIterable<T> elements, Consumer<T> visitor) {
        try (elements) {
            elements.forEach(visitor);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Adds one snapshot with these changes, unless there are none. @param deletes each replaces the earlier deletes of its file */
    void change(List<DataFile> added, List<LiveFile> removed, Map<LiveFile, DeleteFile> deletes) {
        if (removed.isEmpty() && deletes.isEmpty()) {
            if (added.isEmpty()) return;
            AppendFiles append = table.newAppend();
            added.forEach(append::appendFile);
            append.commit();
            return;
        }
        RowDelta delta = table.newRowDelta()
                .validateFromSnapshot(metadata.currentSnapshot().snapshotId());
        added.forEach(delta::addRows);
        removed.forEach(file -> delta.removeRows(file.data()));
        Stream.concat(removed.stream(), deletes.keySet().stream())
                .forEach(file -> file.deletes().forEach(delta::removeDeletes));
        deletes.values().forEach(delta::addDeletes);
        delta.commit();
    }

    /** Adds a snapshot that has the same rows in other files. Incremental readers skip it. */
    void replace(List<LiveFile> removed, List<DataFile> added) {
        RewriteFiles rewrite = table.newRewrite()
                .validateFromSnapshot(metadata.currentSnapshot().snapshotId());
        for (LiveFile file : removed) {
            rewrite.deleteFile(file.data());
            file.deletes().forEach(rewrite::deleteFile);
        }
        added.forEach(rewrite::addFile);
        rewrite.commit();
    }

    /** Drops the snapshots that were already replaced at this time. The last older one stays, since a query may have begun on it. */
    void expireBefore(long millis) {
        int kept = (int) Math.min(
                SNAPSHOTS_MAX,
                1
                        + metadata.snapshots().stream()
                                .filter(snapshot -> snapshot.timestampMillis() >= millis)
                                .count());
        if (kept < metadata.snapshots().size())
            table.expireSnapshots()
                    .expireOlderThan(Long.MAX_VALUE)
                    .retainLast(kept)
                    .cleanExpiredMetadata(metadata.schemas().size() > kept + 1)
                    .cleanupLevel(ExpireSnapshots.CleanupLevel.NONE)
                    .commit();
    }

    /** Uploads all new files, and describes the new version in the commit. Writes nothing if the table has not changed. */
    void save(TableCommit.Builder commit) {
        if (!hasChanged) return;
        String location =
                metadata.location() + "/metadata/" + TableFileNames.nextMetadataFile(base, epoch, UUID.randomUUID());
        TableMetadataParser.write(metadata, files.newOutputFile(location));
        files.flush();
        commit.setMetadataLocation(location)
                .setCommittedMs(metadata.lastUpdatedMillis())
                .setSnapshots(metadata.snapshots().size())
                .setRows(total(SnapshotSummary.TOTAL_RECORDS_PROP) - total(SnapshotSummary.TOTAL_POS_DELETES_PROP))
                .setFiles(total(SnapshotSummary.TOTAL_DATA_FILES_PROP))
                .setBytes(total(SnapshotSummary.TOTAL_FILE_SIZE_PROP));
    }

    private long total(String name) {
        return metadata.currentSnapshot() == null
                ? 0
                : Long.parseLong(metadata.currentSnapshot().summary().getOrDefault(name, "0"));
    }

    /**
     * Returns the names of the current metadata file and of the files that it refers to. An earlier metadata file is left out if its
     * name sorts later, as those of release 0.4.0 do: readers of the folder would take it for the newest.
     */
    Set<String> usedNames(String metadataLocation) {
        String current = TableFileNames.nameOf(metadataLocation);
        Set<String> names = new HashSet<>();
        Consumer<String> use = uri -> names.add(TableFileNames.nameOf(uri));
        names.add(current);
        metadata.previousFiles().stream()
                .map(previous -> TableFileNames.nameOf(previous.file()))
                .filter(previous -> previous.compareTo(current) < 0)
                .forEach(names::add);
        for (Snapshot snapshot : metadata.snapshots()) {
            use.accept(snapshot.manifestListLocation());
            for (ManifestFile manifest : snapshot.allManifests(files)) {
                if (!names.add(TableFileNames.nameOf(manifest.path()))) continue;
                if (manifest.content() == ManifestContent.DATA)
                    forEach(ManifestFiles.readPaths(manifest, files, metadata.specsById()), use);
                else
                    forEach(
                            ManifestFiles.readDeleteManifest(manifest, files, metadata.specsById()),
                            delete -> use.accept(delete.location()));
            }
        }
        return names;
    }
}
