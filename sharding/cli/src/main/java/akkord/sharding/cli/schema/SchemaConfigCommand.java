package akkord.sharding.cli.schema;

import akkord.protocol.grpc.v1.GetSchemaSettingsRequest;
import akkord.protocol.grpc.v1.GetSchemaSettingsResponse;
import akkord.protocol.grpc.v1.SchemaSettings;
import akkord.protocol.grpc.v1.SchemasMethods;
import akkord.protocol.grpc.v1.UpdateSchemaSettingsRequest;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord schema config}. */
@Command(
        name = "config",
        description =
                "Show or change the compatibility level, normalization and mode of a subject, or of the whole registry.",
        footer = {
            "",
            "Examples:",
            "  akkord schema config",
            "  akkord schema config orders-value --compatibility full_transitive"
        })
final class SchemaConfigCommand implements Callable<Integer> {

    @Parameters(
            arity = "0..1",
            paramLabel = "SUBJECT",
            description = "Default: the registry, whose settings its subjects inherit.")
    private String subject = "";

    @Option(
            names = "--compatibility",
            paramLabel = "LEVEL",
            description = "none, backward, forward or full; the last three also with _transitive.")
    private @Nullable String compatibility;

    @Option(
            names = "--normalize",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether every schema is normalized.")
    private @Nullable Boolean normalize;

    @Option(names = "--mode", paramLabel = "MODE", description = "readwrite, readonly, readonly_override or import.")
    private @Nullable String mode;

    @Option(names = "--force", description = "Enter mode import although there are versions.")
    private boolean force;

    @Option(
            names = "--reset",
            description = "First remove the own level and normalization, so that they are inherited.")
    private boolean reset;

    @Option(names = "--reset-mode", description = "First remove the own mode.")
    private boolean resetMode;

    @Mixin
    private final RegistryCall call = new RegistryCall();

    @Override
    public Integer call() throws InterruptedException {
        SchemaSettings.Builder set = SchemaSettings.newBuilder();
        if (compatibility != null) set.setCompatibility(compatibility);
        if (normalize != null) set.setNormalize(normalize);
        if (mode != null) set.setMode(mode);
        try (AkkordClient node = call.open()) {
            if (reset || resetMode || !set.getAllFields().isEmpty())
                node.call(
                        SchemasMethods.UPDATE_SETTINGS,
                        UpdateSchemaSettingsRequest.newBuilder()
                                .setSubject(subject)
                                .setSet(set)
                                .setClearConfig(reset)
                                .setClearMode(resetMode)
                                .setForce(force)
                                .build());
            print(node.call(
                    SchemasMethods.GET_SETTINGS,
                    GetSchemaSettingsRequest.newBuilder().setSubject(subject).build()));
        }
        return 0;
    }

    private void print(GetSchemaSettingsResponse settings) {
        SchemaSettings own = settings.getOwn();
        SchemaSettings effective = settings.getEffective();
        StringWriter text = new StringWriter();
        new Table("SETTING", "VALUE", "SOURCE")
                .row("compatibility", effective.getCompatibility(), source(own.hasCompatibility()))
                .row("normalize", effective.getNormalize(), source(own.hasNormalize()))
                .row("mode", effective.getMode(), source(own.getMode().equals(effective.getMode())))
                .print(new PrintWriter(text));
        call.say(settings, text.toString().stripTrailing());
    }

    private String source(boolean isOwn) {
        if (subject.isEmpty()) return isOwn ? "registry" : "default";
        return isOwn ? "subject" : "registry";
    }
}
