package akkord.sharding.backup;

import akkord.protocol.grpc.v1.BackupSchemas;
import akkord.protocol.grpc.v1.ExportSchemasRequest;
import akkord.protocol.grpc.v1.ExportSchemasResponse;
import akkord.protocol.grpc.v1.SchemasMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/** Copies the schema registry into a backup's file: the pages of {@code Schemas/Export}, each with its length in front. */
final class SchemaBackup {

    private SchemaBackup() {}

    /**
     * Call it after the records' ends are fixed, so that it has the schema of every record.
     *
     * @return empty, and no file, if the registry was never used or the cluster has none
     */
    static Optional<BackupSchemas> take(NodeClients cluster, Path file) throws IOException, InterruptedException {
        Optional<BackupSchemas> taken = Retries.of(() -> {
            try {
                return write(cluster.running().get(0), file);
            } catch (ServerRefusedException refused) {
                if (meansNoRegistry(refused)) return Optional.empty();
                throw refused;
            }
        });
        if (taken.isEmpty()) Files.deleteIfExists(file);
        return taken;
    }

    /** The node is older than the registry, or the cluster's feature level is. Only for calls that cannot conflict. */
    static boolean meansNoRegistry(ServerRefusedException refused) {
        return refused.code() == Status.Code.UNIMPLEMENTED || refused.code() == Status.Code.FAILED_PRECONDITION;
    }

    private static Optional<BackupSchemas> write(AkkordClient node, Path file)
            throws IOException, InterruptedException {
        BackupSchemas.Builder summary = BackupSchemas.newBuilder();
        boolean hasSettings = false;
        try (FileOutputStream bytes = new FileOutputStream(file.toFile());
                CheckedOutputStream out = new CheckedOutputStream(bytes, new CRC32C());
                AnswerStream<ExportSchemasRequest, ExportSchemasResponse> pages =
                        node.stream(SchemasMethods.EXPORT, ExportSchemasRequest.getDefaultInstance())) {
            for (ExportSchemasResponse page = next(pages); page != null; page = next(pages)) {
                page.writeDelimitedTo(out);
                summary.setVersions(summary.getVersions() + page.getVersionsCount())
                        .setNextId(page.getNextId());
                hasSettings |= page.getSettingsCount() > 0;
            }
            bytes.getChannel().force(true);
            summary.setBytes(bytes.getChannel().size())
                    .setCrc32C((int) out.getChecksum().getValue());
        }
        return summary.getNextId() > 1 || hasSettings ? Optional.of(summary.build()) : Optional.empty();
    }

    /** Gives up on a frozen node, so that the export is retried at another. */
    static @Nullable ExportSchemasResponse next(AnswerStream<?, ExportSchemasResponse> pages)
            throws InterruptedException {
        if (!pages.awaitNext(Duration.ofMinutes(1).toNanos()))
            throw new Retries.NotNowException("the node has sent no schemas for a minute");
        return pages.next();
    }
}
