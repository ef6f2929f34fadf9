package akkord.protocol.engine.iceberg;

import static akkord.protocol.grpc.engine.TableJob.Kind.APPEND;
import static akkord.protocol.grpc.engine.TableJob.Kind.MERGE;
import static akkord.protocol.grpc.engine.TableJob.Kind.SWEEP;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.IcebergTopics;
import akkord.protocol.config.SqlTableSettings;
import akkord.protocol.engine.iceberg.columns.Columns;
import akkord.protocol.engine.iceberg.columns.Declarations;
import akkord.protocol.grpc.engine.TableColumns;
import akkord.protocol.iceberg.TableFileNames;
import akkord.protocol.schemas.Field;
import akkord.protocol.schemas.Shape;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class TableJobsTest {

    private final MemoryTable table = new MemoryTable();

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 2", "true, 3"})
    void jobsThatEndAtAnyCallLoseAndDoubleNoRow(boolean compacts, String format) throws IOException {
        table.job.setCompacts(compacts).putConfig(IcebergTopics.FORMAT_VERSION, format);
        Random random = new Random(Long.getLong("seed", 1));
        Map<Integer, String> expected = new LinkedHashMap<>();
        for (int failures = 0; failures < 34; ) {
            for (int i = 0; i < 5; i++) {
                int n = table.log.size();
                int key = compacts ? random.nextInt(80) : n;
                boolean deletes = compacts && random.nextInt(5) == 0;
                table.write("k" + key, deletes ? "" : "{'n':" + n + "}");
                expected.remove(key);
                if (!deletes) expected.put(key, Integer.toString(n));
            }
            table.failingCall = 1 + random.nextInt(compacts ? 40 : 14);
            try {
                table.run(table.job.hasBase() && random.nextInt(3) == 0 ? SWEEP : APPEND);
            } catch (RuntimeException failed) {
                assertThat(failed).hasStackTraceContaining("the writer is gone");
                failures++;
            }
        }
        table.run(APPEND);
        table.run(SWEEP);

        assertThat(table.select("n")).containsExactlyElementsOf(expected.values());
        assertThat(table.job.getBase().getRows()).isEqualTo(expected.size());
    }

    /** {@code -Dakkord.iceberg.commits=8640} are those of a day. */
    @Test
    void manyCommitsLeaveFewFilesAndSmallMetadata() throws IOException {
        table.job.setSnapshotRetentionMs(3_600_000);
        for (int n = 0; n < Integer.getInteger("akkord.iceberg.commits", 16); n++) {
            table.write("k", "{'all':[{'f" + n % 9 + "':" + n + "}]}");
            table.run(APPEND);
            assertThat(table.job.getBase().getFiles()).isLessThanOrEqualTo(10);
            if (n % 4 == 3) table.run(n % 60 == 59 ? SWEEP : MERGE);
        }

        assertThat(table.store.get(table.job.getBase().getMetadataLocation()).length)
                .isLessThan(1_000_000);
        assertThat(table.select("\"all\"[1].f1"))
                .startsWith("null", "1", "null")
                .hasSameSizeAs(table.log);
        String last = table.job.getBase().getMetadataLocation();
        table.run(APPEND);
        assertThat(table.job.getBase().getMetadataLocation())
                .as("without new records")
                .isEqualTo(last);
    }

    @Test
    void theLastMetadataFileByNameAndByNumberIsTheCurrentOne() {
        for (int n = 0; n < 12; n++) {
            table.job.setEpoch(8 + n / 4);
            table.write("k", "{'n':" + n + "}");
            table.run(APPEND);

            assertThat(metadataFiles()).last().isEqualTo(table.job.getBase().getMetadataLocation());
        }
        assertThat(metadataFiles().stream()
                        .map(uri -> Integer.parseInt(TableFileNames.nameOf(uri).split("-", 2)[0])))
                .hasSize(12)
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void anIdleTableOfRelease040KeepsItsRowsAndLosesTheNamesWithoutAVersion() throws IOException {
        table.job.setEpoch(9);
        for (int n = 0; n < 3; n++) {
            table.write("k", "{'n':" + n + "}");
            table.run(APPEND);
            String asOf040 = "memory:/table/metadata/9-" + UUID.randomUUID() + TableFileNames.METADATA_ENDING;
            table.store.put(asOf040, table.store.remove(table.job.getBase().getMetadataLocation()));
            table.job.getBaseBuilder().setMetadataLocation(asOf040);
        }

        table.job.setEpoch(10);
        table.run(APPEND);
        assertThat(table.job.getBase().getMetadataLocation()).contains("/0000000010-0000000010-");
        table.run(SWEEP);

        assertThat(metadataFiles()).last().isEqualTo(table.job.getBase().getMetadataLocation());
        assertThat(table.select("n")).containsExactly("0", "1", "2");
    }

    private List<String> metadataFiles() {
        return table.store.keySet().stream()
                .filter(uri -> uri.endsWith(TableFileNames.METADATA_ENDING))
                .sorted()
                .toList();
    }

    @Test
    void aRestoredTableHasTheFormerRowsBeforeTheLogAndThenTheLog() throws IOException {
        for (int n = 0; n < 6; n++) {
            table.write("k", "{'n':" + n + "}");
            table.job.putConfig(IcebergTopics.PARTITIONING, n < 2 ? "hour" : "day");
            if (n % 2 == 1) table.run(APPEND);
        }
        table.logStart = 3;
        table.log.subList(4, 6).clear();
        table.write("k", "{'n':40}");

        table.job.setOrigin(table.job.getBase()).clearBase().setLocation("memory:/restored");
        table.run(APPEND);
        table.job.setLocation("memory:/moved");
        table.run(APPEND);
        table.store.keySet().removeIf(uri -> !uri.startsWith("memory:/moved"));

        assertThat(table.select("n")).containsExactly("0", "1", "2", "3", "40");
    }

    @Test
    void aLogWithOtherRecordsAtCopiedOffsetsIsReadAgain() throws IOException {
        table.write("k", "{'n':1}");
        table.run(APPEND);
        table.log.clear();
        table.write("k", "{'n':10}");
        table.write("k", "{'n':20}");

        table.run(APPEND);

        assertThat(table.select("n")).containsExactly("10", "20");
    }

    @Test
    void longListsOfSparseStructsDoNotExhaustTheEngine() throws IOException {
        table.write(
                "k",
                IntStream.range(0, 90).mapToObj(n -> "'f" + n + "':'x'").collect(joining(",", "{'items':[{", "}]}")));
        table.write("k", "{'items':[" + "{},".repeat(20_000) + "{}]}");
        table.write("k", "{'items':[" + "{},".repeat(300_000) + "{}]}");

        table.run(APPEND);
        assertThat(table.job.getBase().getRows())
                .as("NULL fields count in the commit's size")
                .isEqualTo(2);
        table.run(APPEND);

        assertThat(table.select("coalesce(_error, len(items)::text)"))
                .containsExactly(
                        "1", "20001", "the lists and maps have more than 2000000 values, counting NULL fields");
    }

    /** Each commit has older times than the last, so each merge would add its rows to the same row group, which DuckDB holds in memory. */
    @Test
    void largeRecordsAfterManySmallOnesDoNotPileUpInOneFile() throws IOException {
        table.job.setAppendBytesMax(128 << 20);
        table.write("k", "{'text':'x'}");
        table.log.set(0, table.log.get(0).toBuilder().setTimestampMs(101).build());
        table.run(APPEND);
        table.job.getBaseBuilder().setStagedRows(100_000_000).setStagedBytes(10_000_000_000L);
        String large = "x".repeat(1_000_000);
        for (int commit = 0; commit < 18; commit++) {
            // Only the last record is read again.
            table.log
                    .subList(0, table.log.size() - 1)
                    .replaceAll(record -> record.toBuilder().clearValue().build());
            boolean isLarge = commit % 6 == 5;
            for (int n = 0; n < (isLarge ? 30 : 1); n++) {
                table.write("k", "{'text':'" + table.log.size() + (isLarge ? large : "") + "'}");
                table.log.add(table.log.remove(table.log.size() - 1).toBuilder()
                        .setTimestampMs(100 - commit)
                        .build());
            }
            table.run(APPEND);
            if (isLarge) table.run(MERGE);
        }

        assertThat(table.job.getBase().getFiles()).isLessThanOrEqualTo(10);
        assertThat(table.select("sum(strlen(text)) OVER () < " + LargeRows.FILE_BYTES_MAX))
                .hasSameSizeAs(table.log)
                .containsOnly("true");
    }

    @Test
    void aTimestampWithoutAZoneTakesTimesInUtc() throws IOException {
        table.job.putConfig(SqlTableSettings.COLUMNS, "sent timestamp");
        for (String zone : List.of("", "Z", "+00:00")) table.write("k", "{'sent':'2026-03-01T12:00:00.5" + zone + "'}");

        table.run(APPEND);

        assertThat(table.select("sent")).containsOnly("2026-03-01 12:00:00.5");
    }

    @Test
    void aMessageWithoutFieldsHasAColumn() {
        Columns columns = new Columns(TableColumns.getDefaultInstance(), 10);

        new Declarations(columns)
                .current(List.of(
                        new Shape(new Field("paid", Field.Kind.JSON), Shape.Form.STRUCT, Set.of(), "Paid", List::of)));

        assertThat(columns.schema().findType("paid")).hasToString("string");
    }

    @Test
    void noValueStopsTheTable() throws IOException {
        List<String> values = List.of(
                "null",
                "true",
                "-0",
                "1e999",
                "1e-999",
                "0.1234567890123456789012",
                "1" + "0".repeat(25),
                "9".repeat(400),
                "''",
                "'\\u0000'",
                "'\\udc00'",
                "'AA=='",
                "'2026-02-30'",
                "'0001-01-01T00:00:00+18:00'",
                "'9999-12-31 23:59:59.999999999'",
                "[]",
                "{}",
                "[null]",
                "[[],{}]",
                "{'':{},'a':1,'A':[]}",
                "{'a':1,'a':2}",
                "[{'element':{'x':1},'x':2}]",
                "{'__duckdb_field_id':1}",
                "[".repeat(30) + "1" + "]".repeat(30));
        table.job.putConfig(
                SqlTableSettings.COLUMNS,
                "f30 numeric(38,2), f31 date, f32 timestamp, f33 timestamptz, f34 bytea, f35 json, f36 double precision");
        for (int field = 0; field < values.size(); field++)
            table.write("k", "{'f" + field + "':" + values.get(field) + "}");
        table.run(APPEND);
        for (int field = 0; field < 37; field++)
            for (String value : values) table.write("\0", "{'f" + field + "':" + value + "}");
        table.run(APPEND);

        assertThat(table.select("_offset")).hasSameSizeAs(table.log);
    }
}
