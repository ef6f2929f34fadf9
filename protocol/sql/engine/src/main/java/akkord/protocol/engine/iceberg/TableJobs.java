package akkord.protocol.engine.iceberg;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.iceberg.columns.Columns;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.engine.EngineSetup;
import akkord.protocol.grpc.engine.TableCall;
import akkord.protocol.grpc.engine.TableJob;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Set;

/** Runs one step of writing a table, which ends with at most one commit. The engine keeps no state between steps but cached files. */
public final class TableJobs {

    private TableJobs() {}

    public static void run(DuckSession duck, SessionLink link, EngineSetup setup, TableJob job) {
        try (TableFiles files = new TableFiles(link, setup, job.getBase().getTopic(), job.getCacheBytesMax())) {
            TableDraft draft = TableDraft.forWriting(files, job);
            Columns columns = new Columns(
                    (job.hasOrigin() ? TableDraft.forReading(files, job.getOrigin()) : draft).columns(),
                    setup.getColumnsMax());
            OpenTable table = new OpenTable(job, duck, files, draft, columns, job.getBase().toBuilder());
            if (job.getKind() == TableJob.Kind.APPEND) new Append(table, link).run();
            else new Upkeep(table).run();
            draft.expireBefore(job.getNowMs() - job.getSnapshotRetentionMs());
            draft.save(table.next());
            if (!table.next().build().equals(job.getBase()))
                files.call(TableCall.newBuilder().setCommit(table.next()));
            if (job.getKind() == TableJob.Kind.SWEEP) sweep(table);
        } catch (IOException | UncheckedIOException | DuckSession.Failed failed) {
            throw new SqlFailure(SqlState.SYSTEM_ERROR, "the engine cannot write the table: " + failed.getMessage());
        }
    }

    private static void sweep(OpenTable table) throws IOException {
        Set<String> used = table.draft().usedNames(table.next().getMetadataLocation());
        table.files()
                .call(TableCall.newBuilder()
                        .setSweep(true)
                        .setPath(Files.write(table.files().temporary(), used).toString()));
    }
}
