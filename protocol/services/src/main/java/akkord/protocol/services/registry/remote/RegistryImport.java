package akkord.protocol.services.registry.remote;

import akkord.protocol.grpc.v1.ImportSchemasRequest;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.grpc.v1.SubjectSettings;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run that copies another registry with its ids, versions and compatibility levels. Versions that exist already are skipped. */
public final class RegistryImport {

    private static final int BATCH_BYTES_MAX = 256 << 10;
    private static final int SETTINGS_PER_BATCH = 500;

    /** This cluster's registry. */
    @FunctionalInterface
    public interface Destination {

        /** Returns the reason if the registry refuses the request's contents, or else null. Throws any other failure. */
        @Nullable
        String send(ImportSchemasRequest request) throws InterruptedException;
    }

    private final OtherRegistry source;
    private final Destination destination;
    private final Consumer<String> leftOut;
    private int copied;

    /**
     * @param authorization the value of that header
     * @param authorities as PEM; trusted beside the JVM's default ones
     * @param leftOut gets the reason for each version or subject that is not copied
     */
    public RegistryImport(
            String url,
            @Nullable String authorization,
            String authorities,
            Destination destination,
            Consumer<String> leftOut) {
        this.source = new OtherRegistry(url, authorization, authorities);
        this.destination = destination;
        this.leftOut = leftOut;
    }

    /** Throws unless the other registry answers. */
    public void checkSource() throws IOException {
        source.subjects();
    }

    /**
     * Returns the number of versions that this registry has of the other's.
     *
     * @param dropsContracts copies schemas that have metadata or rules without them, instead of leaving them out
     */
    public int run(boolean dropsContracts) throws IOException, InterruptedException {
        List<SubjectSettings> settings = new ArrayList<>();
        source.settings("").ifPresent(settings::add);
        List<SchemaVersion> versions = new ArrayList<>();
        int highestId = 0;
        for (String subject : source.subjects()) {
            if (subject.startsWith(":.")) {
                leftOut.accept("subject " + subject
                        + " is in a schema context, and this registry has only the default context");
                continue;
            }
            source.settings(subject).ifPresent(settings::add);
            for (OtherRegistry.Version found : source.versions(subject)) {
                SchemaVersion version = found.version();
                highestId = Math.max(highestId, version.getId());
                if (!found.hasContract() || dropsContracts) versions.add(version);
                else
                    leftOut.accept("version " + version.getVersion() + " of subject " + subject
                            + " has metadata or rules; --drop-contracts copies it without them");
            }
        }
        if (highestId > 0) send(ImportSchemasRequest.newBuilder().setNextId(source.highestId(highestId) + 1));
        sendInBatches(ImportOrder.of(versions));
        for (List<SubjectSettings> some : Lists.partition(settings, SETTINGS_PER_BATCH))
            send(ImportSchemasRequest.newBuilder().addAllSettings(some));
        return copied;
    }

    private void sendInBatches(List<SchemaVersion> versions) throws InterruptedException {
        List<SchemaVersion> batch = new ArrayList<>();
        int bytes = 0;
        for (SchemaVersion version : versions) {
            if (bytes + version.getSerializedSize() > BATCH_BYTES_MAX) {
                sendVersions(batch);
                batch.clear();
                bytes = 0;
            }
            batch.add(version);
            bytes += version.getSerializedSize();
        }
        sendVersions(batch);
    }

    /** After a refusal the versions are sent one by one, so that only the faulty ones are left out. */
    private void sendVersions(List<SchemaVersion> versions) throws InterruptedException {
        String why = destination.send(
                ImportSchemasRequest.newBuilder().addAllVersions(versions).build());
        if (why == null) copied += versions.size();
        else if (versions.size() == 1) leftOut.accept(why);
        else for (SchemaVersion version : versions) sendVersions(List.of(version));
    }

    private void send(ImportSchemasRequest.Builder request) throws IOException, InterruptedException {
        String why = destination.send(request.build());
        if (why != null) throw new IOException(why);
    }
}
