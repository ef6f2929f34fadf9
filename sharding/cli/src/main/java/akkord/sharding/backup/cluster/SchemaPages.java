package akkord.sharding.backup.cluster;

import akkord.protocol.grpc.v1.BackupSchemas;
import akkord.protocol.grpc.v1.ExportSchemasRequest;
import akkord.protocol.grpc.v1.ExportSchemasResponse;
import akkord.protocol.grpc.v1.SchemasMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads the pages of {@code Schemas/Export}. */
public final class SchemaPages {

    private SchemaPages() {}

    /** Returns the pages, each with its length in front, and counts them in the summary. Empty if the registry was never used. */
    public static ByteString read(AkkordClient node, BackupSchemas.Builder summary)
            throws IOException, InterruptedException {
        ByteString.Output out = ByteString.newOutput();
        boolean hasSettings = false;
        try (AnswerStream<ExportSchemasRequest, ExportSchemasResponse> pages =
                node.stream(SchemasMethods.EXPORT, ExportSchemasRequest.getDefaultInstance())) {
            for (ExportSchemasResponse page = next(pages); page != null; page = next(pages)) {
                page.writeDelimitedTo(out);
                summary.setVersions(summary.getVersions() + page.getVersionsCount())
                        .setNextId(page.getNextId());
                hasSettings |= page.getSettingsCount() > 0;
            }
        }
        return summary.getNextId() > 1 || hasSettings ? out.toByteString() : ByteString.EMPTY;
    }

    /** Gives up on a frozen node, so that the export is retried at another. */
    public static @Nullable ExportSchemasResponse next(AnswerStream<?, ExportSchemasResponse> pages)
            throws InterruptedException {
        if (!pages.awaitNext(Duration.ofMinutes(1).toNanos()))
            throw new Retries.NotNowException("the node has sent no schemas for a minute");
        return pages.next();
    }
}
