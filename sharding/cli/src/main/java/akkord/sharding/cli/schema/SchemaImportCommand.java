package akkord.sharding.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.config.TextFile;
import akkord.protocol.grpc.v1.ImportSchemasRequest;
import akkord.protocol.grpc.v1.SchemasMethods;
import akkord.protocol.services.registry.remote.RegistryImport;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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
            "  akkord schema import http://schemas.example.org:8081"
        })
final class SchemaImportCommand extends NodeCommand {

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

    private int leftOut;

    @Override
    public Integer call() throws IOException, InterruptedException {
        String source = checkedUrl();
        String authorization = authorization();
        int copied;
        try (AkkordClient node = connection.open()) {
            // fails early if the node cannot be reached, or the user lacks the right
            node.call(SchemasMethods.IMPORT_SCHEMAS, ImportSchemasRequest.getDefaultInstance());
            copied = new RegistryImport(source, authorization, "", request -> send(node, request), this::leaveOut)
                    .run(dropContracts);
        }
        out().println("Imported " + Quantities.count(copied, "version") + ".");
        if (leftOut > 0)
            throw new CommandFailedException(
                    "The import has left out " + leftOut + " of the versions and subjects; see above.");
        return 0;
    }

    private static @Nullable String send(AkkordClient node, ImportSchemasRequest request) throws InterruptedException {
        try {
            node.call(SchemasMethods.IMPORT_SCHEMAS, request);
            return null;
        } catch (ServerRefusedException refused) {
            if (refused.code() != Status.Code.INVALID_ARGUMENT && refused.code() != Status.Code.FAILED_PRECONDITION)
                throw refused;
            return String.valueOf(refused.getMessage());
        }
    }

    private void leaveOut(String reason) {
        leftOut++;
        err().println("akkord: left out: " + reason);
    }

    private String checkedUrl() {
        try {
            URI uri = new URI(url);
            if (uri.getRawUserInfo() != null)
                throw misuse("Give the credentials with --source-user and --source-secret-file, not in the URL.");
            if (url.matches("https?://[^/?#]+[^?#]*")) return url;
        } catch (URISyntaxException wrong) {
            throw misuse("The URL is malformed: " + wrong.getReason() + ".");
        }
        throw misuse("The URL must begin with http:// or https:// and a host, and have no query.");
    }

    private @Nullable String authorization() throws IOException {
        if (secretFile == null && user != null) throw misuse("--source-user needs --source-secret-file.");
        if (secretFile == null) return null;
        String secret = TextFile.read(secretFile).lines().findFirst().orElse("");
        return user == null
                ? "Bearer " + secret
                : "Basic " + Base64.getEncoder().encodeToString((user + ":" + secret).getBytes(UTF_8));
    }
}
