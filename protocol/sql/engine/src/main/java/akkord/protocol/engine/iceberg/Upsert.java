package akkord.protocol.engine.iceberg;

import akkord.protocol.iceberg.TableFileNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.roaringbitmap.RoaringBitmap;

/** Applies new records to a table of latest values. As in compaction, a key counts within its partition. */
record Upsert(OpenTable table) {

    private static final String KEY = "coalesce(_key_bytes, encode(_key))";
    private static final String IS_TOMBSTONE = "(_error IS NOT NULL AND _value IS NULL)";

    /** @param records a query for the new rows, with their tombstones */
    void apply(String records, boolean hasLargeRows) throws IOException {
        table.duck()
                .execute("CREATE TEMP TABLE changed AS SELECT _partition, " + KEY
                        + " AS key, max(_offset) AS _offset FROM (" + records
                        + ") WHERE _key IS NOT NULL GROUP BY ALL");
        DeletedRows deleted = new DeletedRows(table);
        List<LiveFile> emptied = new ArrayList<>();
        Map<LiveFile, DeleteFile> deletes = new HashMap<>();
        for (LiveFile file : table.draft().liveFiles()) {
            RoaringBitmap positions = replacedIn(file);
            if (!positions.isEmpty()) positions.or(deleted.read(file));
            if (positions.getLongCardinality() == file.data().recordCount()) emptied.add(file);
            else if (positions.getLongCardinality() > file.deletedRows())
                deletes.put(file, deleted.write(file, positions));
            table.files().flush();
        }
        Optional<DataFile> added = table.write(
                "SELECT * FROM (" + records + ") SEMI JOIN changed USING (_partition, _offset) WHERE NOT "
                        + IS_TOMBSTONE,
                TimeSlot.NONE,
                hasLargeRows);
        table.draft().change(added.stream().toList(), emptied, deletes);
    }

    /** Reads the keys from a cached extract, so that a table which is larger than the cache is not downloaded for each commit. */
    private RoaringBitmap replacedIn(LiveFile file) {
        String location = file.data().location();
        Path keys = table.files().cached(TableFileNames.nameOf(location) + ".keys", extract -> table.duck()
                .execute("COPY (SELECT _partition, " + KEY + " AS key, file_row_number AS pos FROM "
                        + ParquetSql.numbered(table.files().read(location)) + ") TO " + ParquetSql.literal(extract)
                        + " (FORMAT parquet)"));
        RoaringBitmap positions = new RoaringBitmap();
        table.duck()
                .query(
                        "SELECT pos FROM " + ParquetSql.numbered(keys) + " SEMI JOIN changed USING (_partition, key)",
                        row -> positions.add((int) row.getLong(1)));
        return positions;
    }
}
