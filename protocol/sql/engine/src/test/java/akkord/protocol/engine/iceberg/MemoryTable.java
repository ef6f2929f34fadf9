package akkord.protocol.engine.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.engine.duckdb.Database;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.iceberg.columns.Columns;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.engine.CallResult;
import akkord.protocol.grpc.engine.EngineSetup;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.TableCall;
import akkord.protocol.grpc.engine.TableCommit;
import akkord.protocol.grpc.engine.TableJob;
import akkord.protocol.grpc.engine.ToEngine;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.iceberg.TableFileNames;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Runs jobs in a real engine, for a topic of one partition whose log, store and journal are in memory. */
final class MemoryTable {

    private static final EngineSetup SETUP = EngineSetup.newBuilder()
            .setFolder("target/tables")
            .setMemoryBytesMax(400 << 20)
            .setThreads(1)
            .setColumnsMax(100)
            .build();
    private static final Database DATABASE = Database.open(SETUP);

    final List<FetchedRecord> log = new ArrayList<>();
    final Map<String, byte[]> store = new ConcurrentHashMap<>();

    /** Its base is the journal's commit. Without a cache, every file must be in the store. */
    final TableJob.Builder job = TableJob.newBuilder()
            .setLocation("memory:/table")
            .setAppendBytesMax(1 << 20)
            .setFileBytes(128 << 20);

    long logStart;

    /** The call with this number takes effect and then fails, as do all later calls without effect. */
    int failingCall = Integer.MAX_VALUE;

    private int calls;

    /** @param json with single quotes; empty for a tombstone */
    void write(String key, String json) {
        FetchedRecord.Builder record = FetchedRecord.newBuilder()
                .setOffset(log.size())
                .setTimestampMs(log.size())
                .setKey(ByteString.copyFromUtf8(key));
        if (!json.isEmpty()) record.setValue(ByteString.copyFromUtf8(json.replace('\'', '"')));
        log.add(record.build());
    }

    void run(TableJob.Kind kind) {
        calls = 0;
        job.setKind(kind)
                .setNowMs(System.currentTimeMillis())
                .clearLogs()
                .addLogsBuilder()
                .setStart(logStart)
                .setLastStable(log.size())
                .setHighWatermark(log.size());
        try (DuckSession duck = DATABASE.session("", () -> {})) {
            TableJobs.run(duck, link(), SETUP, job.build());
        } finally {
            failingCall = Integer.MAX_VALUE;
        }
    }

    /** Returns the expression's text for each row, by offset. */
    List<String> select(String expression) throws IOException {
        Map<Long, String> rows = new TreeMap<>();
        try (DuckSession duck = DATABASE.session("", () -> {});
                TableFiles files = new TableFiles(link(), SETUP, "", 0)) {
            TableDraft draft = TableDraft.forReading(files, job.getBase());
            OpenTable table = new OpenTable(
                    job.build(), duck, files, draft, new Columns(draft.columns(), 0), TableCommit.newBuilder());
            for (LiveFile file : draft.liveFiles()) {
                String live =
                        "FROM " + ParquetSql.numbered(files.read(file.data().location()))
                                + " WHERE file_row_number NOT IN (" + new DeletedRows(table).query(file) + ")";
                duck.query(
                        "SELECT _offset, CAST(" + expression + " AS VARCHAR) FROM ("
                                + ParquetSql.widened(table.columns().storedSchema(), List.of(live)) + ")",
                        row -> assertThat(rows.put(row.getLong(1), String.valueOf(row.getString(2))))
                                .as("a doubled row")
                                .isNull());
            }
        }
        return List.copyOf(rows.values());
    }

    private SessionLink link() {
        SessionLink[] link = new SessionLink[1];
        link[0] = new SessionLink(
                1,
                message -> link[0].received(ToEngine.newBuilder()
                        .setResult(answer(message.getCall()))
                        .build()));
        return link[0];
    }

    private synchronized CallResult.Builder answer(NodeCall call) {
        CallResult.Builder result = CallResult.newBuilder().setId(call.getId()).setMessage(ByteString.EMPTY);
        if (call.hasFetch()) {
            int from = (int) call.getFetch().getPartitions(0).getStart().getOffset();
            result.setMessage(FetchResponse.newBuilder()
                    .addPartitions(PartitionRecords.newBuilder()
                            .addAllRecords(log.subList(from, log.size()))
                            .setNextOffset(log.size()))
                    .build()
                    .toByteString());
        }
        try {
            if (++calls <= failingCall) execute(call.getTable());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return calls < failingCall
                ? result
                : result.setFailure(Failure.newBuilder().setMessage("the writer is gone"));
    }

    private void execute(TableCall call) throws IOException {
        if (call.hasDownload()) Files.write(Path.of(call.getPath()), store.get(call.getDownload()));
        if (call.hasUpload()) store.put(call.getUpload(), Files.readAllBytes(Path.of(call.getPath())));
        if (call.hasCopy()) store.put(call.getCopy(), store.get(call.getPath()));
        if (call.hasCommit()) job.setBase(call.getCommit()).clearOrigin();
        if (call.hasSweep()) {
            List<String> used = Files.readAllLines(Path.of(call.getPath()));
            store.keySet().removeIf(uri -> !used.contains(TableFileNames.nameOf(uri)));
        }
    }
}
