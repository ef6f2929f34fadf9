package akkord.sharding.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.grpc.v1.ImportSchemasRequest;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.grpc.v1.SubjectSettings;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.SchemaMethods;
import akkord.sharding.client.ServerRefusedException;
import com.google.common.collect.Lists;
import io.grpc.Status;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code akkord schema import}. */
@Command(
        name = "import",
        description = "Copy another schema registry with its ids, versions and compatibility levels.",
        footer = {
            "",
            "Versions that this registry already has are skipped, so the command can be run",
            "again. Versions that cannot be copied are named, and the exit code is then 1.",
            "",
            "Example:",
            "  akkord schema import http://registry.example.org:8081"
        })
final class SchemaImportCommand implements Callable<Integer> {

    private static final int BATCH_BYTES_MAX = 256 << 10;
    private static final int SETTINGS_PER_BATCH = 500;

    @Parameters(paramLabel = "URL", description = "A registry with Confluent's REST API.")
    private String url = "";

    @Option(
            names = "--source-user",
            paramLabel = "NAME",
            description = "Log in at the other registry with this name or API key.")
    private @Nullable String user;

    @Option(
            names = "--source-secret-file",
            paramLabel = "FILE",
            description = "Has the password of --source-user; without that option, a bearer token.")
    private @Nullable Path secretFile;

    @Option(
            names = "--drop-contracts",
            description = "Copy schemas that have metadata or rules without them, instead of leaving them out.")
    private boolean dropContracts;

    @Mixin
    private final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

    private int copied;
    private int leftOut;

    @Override
    public Integer call() throws IOException, InterruptedException {
        OtherRegistry source = new OtherRegistry(checkedUrl(), authorization());
        try (AkkordClient node = connection.open()) {
            // fails early if the node cannot be reached, or the user lacks the right
            send(node, ImportSchemasRequest.newBuilder());
            copy(source, node);
        }
        Invocation.out(spec).println("Imported " + Quantities.count(copied, "version") + ".");
        if (leftOut > 0)
            throw new CommandFailedException(
                    "The import has left out " + leftOut + " of the versions and subjects; see above.");
        return 0;
    }

    private void copy(OtherRegistry source, AkkordClient node) throws IOException, InterruptedException {
        List<SubjectSettings> settings = new ArrayList<>();
        source.settings("").ifPresent(settings::add);
        List<SchemaVersion> versions = new ArrayList<>();
        int highestId = 0;
        for (String subject : source.subjects()) {
            if (subject.startsWith(":.")) {
                leaveOut("subject " + subject
                        + " is in a schema context, and this registry has only the default context");
                continue;
            }
            source.settings(subject).ifPresent(settings::add);
            for (OtherRegistry.Version found : source.versions(subject)) {
                SchemaVersion version = found.version();
                highestId = Math.max(highestId, version.getId());
                if (!found.hasContract() || dropContracts) versions.add(version);
                else leaveOut(describe(version) + " has metadata or rules; --drop-contracts copies it without them");
            }
        }
        if (highestId > 0) send(node, ImportSchemasRequest.newBuilder().setNextId(source.highestId(highestId) + 1));
        List<SchemaVersion> batch = new ArrayList<>();
        int bytes = 0;
        for (SchemaVersion version : ImportOrder.of(versions)) {
            if (bytes + version.getSerializedSize() > BATCH_BYTES_MAX) {
                sendVersions(node, batch);
                batch.clear();
                bytes = 0;
            }
            batch.add(version);
            bytes += version.getSerializedSize();
        }
        sendVersions(node, batch);
        for (List<SubjectSettings> some : Lists.partition(settings, SETTINGS_PER_BATCH))
            send(node, ImportSchemasRequest.newBuilder().addAllSettings(some));
    }

    /** After a refusal the versions are sent one by one, so that only the faulty ones are left out. */
    private void sendVersions(AkkordClient node, List<SchemaVersion> versions) throws InterruptedException {
        try {
            send(node, ImportSchemasRequest.newBuilder().addAllVersions(versions));
            copied += versions.size();
        } catch (ServerRefusedException refused) {
            if (refused.code() != Status.Code.INVALID_ARGUMENT && refused.code() != Status.Code.FAILED_PRECONDITION)
                throw refused;
            if (versions.size() == 1) leaveOut(String.valueOf(refused.getMessage()));
            else for (SchemaVersion version : versions) sendVersions(node, List.of(version));
        }
    }

    private static void send(AkkordClient node, ImportSchemasRequest.Builder request) throws InterruptedException {
        node.call(SchemaMethods.IMPORT, request.build());
    }

    private void leaveOut(String reason) {
        leftOut++;
        Invocation.err(spec).println("akkord: left out: " + reason);
    }

    private static String describe(SchemaVersion version) {
        return "version " + version.getVersion() + " of subject " + version.getSubject();
    }

    private String checkedUrl() {
        try {
            URI uri = new URI(url);
            if (uri.getRawUserInfo() != null)
                throw Invocation.misuse(
                        spec, "Give the credentials with --source-user and --source-secret-file, not in the URL.");
            if (url.matches("https?://[^/?#]+[^?#]*")) return url;
        } catch (URISyntaxException wrong) {
            throw Invocation.misuse(spec, "The URL is malformed: " + wrong.getReason() + ".");
        }
        throw Invocation.misuse(spec, "The URL must begin with http:// or https:// and a host, and have no query.");
    }

    private @Nullable String authorization() throws IOException {
        if (secretFile == null && user != null)
            throw Invocation.misuse(spec, "--source-user needs --source-secret-file.");
        if (secretFile == null) return null;
        String secret = Files.readString(secretFile).lines().findFirst().orElse("");
        return user == null
                ? "Bearer " + secret
                : "Basic " + Base64.getEncoder().encodeToString((user + ":" + secret).getBytes(UTF_8));
    }
}
