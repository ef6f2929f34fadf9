package akkord.sharding.cli.schema;

import akkord.protocol.config.TextFile;
import akkord.protocol.grpc.v1.SchemaDefinition;
import akkord.protocol.schema.SchemaType;
import akkord.sharding.cli.CommandFailedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name a subject and a schema for it. */
@Command
final class SchemaFile {

    /** Above the node's default limit, and below its limit for messages. */
    private static final int BYTES_MAX = 4 << 20;

    private static final Map<String, SchemaType> EXTENSIONS =
            Map.of("avsc", SchemaType.AVRO, "proto", SchemaType.PROTOBUF, "json", SchemaType.JSON);
    private static final Pattern REFERENCE = Pattern.compile("(.+?)(?::(\\d+|latest))?");

    @Parameters(index = "0", paramLabel = "SUBJECT", description = "Usually TOPIC-value or TOPIC-key.")
    private String subject = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "The schema; '-' reads standard input.")
    private String file = "";

    @Option(
            names = "--type",
            paramLabel = "avro|protobuf|json",
            description = "The schema's language (default: by the file's extension .avsc, .proto or .json).")
    private @Nullable SchemaType type;

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT[:VERSION]",
            description =
                    "Where a type, import or $$ref of the schema is registered (default version: latest). May be repeated.")
    private final Map<String, String> references = new LinkedHashMap<>();

    String subject() {
        return subject;
    }

    SchemaDefinition read(RegistryCall call) throws IOException {
        SchemaType language = type != null
                ? type
                : EXTENSIONS.get(file.substring(file.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT));
        if (language == null) throw call.misuse("Say the schema's language with --type avro, protobuf or json.");
        SchemaDefinition.Builder schema = SchemaDefinition.newBuilder().setType(language.name());
        references.forEach((name, target) -> {
            Matcher parts = REFERENCE.matcher(target);
            if (!parts.matches()) throw call.misuse("The reference " + name + " names no subject.");
            schema.addReferencesBuilder()
                    .setName(name)
                    .setSubject(parts.group(1))
                    .setVersion(call.version(Objects.requireNonNullElse(parts.group(2), "latest")));
        });
        return schema.setText(text()).build();
    }

    private String text() throws IOException {
        try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX)
                throw new CommandFailedException(
                        file + " has more than " + BYTES_MAX + " bytes, which is too large for a schema.");
            return TextFile.decode(file.equals("-") ? "standard input" : file, bytes);
        }
    }
}
