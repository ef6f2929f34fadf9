package akkord.protocol.door.http.registry;

import static akkord.protocol.door.http.registry.RegistryRequests.error;
import static akkord.protocol.door.http.registry.RegistryRequests.flag;
import static akkord.protocol.door.http.registry.RegistryResponses.ACCEPTED;
import static akkord.protocol.door.http.registry.RegistryResponses.TYPE;
import static akkord.protocol.door.http.registry.RegistryResponses.ok;

import akka.http.javadsl.model.HttpResponse;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.grpc.v1.GetSchemaSettingsRequest;
import akkord.protocol.grpc.v1.GetSchemaSettingsResponse;
import akkord.protocol.grpc.v1.SchemaSettings;
import akkord.protocol.grpc.v1.Schemas;
import akkord.protocol.grpc.v1.UpdateSchemaSettingsRequest;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SubjectConfig;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The routes under {@code /config} and {@code /mode}, each for the whole registry and for one subject. */
final class SettingRoutes {

    private static final Schema CONFIG =
            Schema.OBJECT.with("compatibilityLevel", Schema.TEXT).optional("normalize", Schema.BOOLEAN);
    private static final Schema NEW_CONFIG =
            Schema.OBJECT.optional("compatibility", Schema.TEXT).optional("normalize", Schema.BOOLEAN);
    private static final Schema MODE = Schema.OBJECT.with("mode", Schema.TEXT);

    private static final String DEFAULT_TO_GLOBAL = "defaultToGlobal";
    private static final String INHERITED =
            "true: the inherited setting instead of an error, if a subject has none of its own";

    private SettingRoutes() {}

    static List<Route> all() {
        List<Route> routes = new ArrayList<>(of("", "the registry", call -> SubjectConfig.REGISTRY));
        routes.addAll(of("/{subject}", "a subject", RegistryRequests::subject));
        return routes;
    }

    private static List<Route> of(String suffix, String owner, Function<HttpCall, String> subject) {
        return List.of(
                Route.get("/config" + suffix, "The compatibility level of " + owner)
                        .query(DEFAULT_TO_GLOBAL, INHERITED)
                        .answers(CONFIG, TYPE)
                        .to(call -> getConfig(call, subject.apply(call))),
                Route.put("/config" + suffix, "Sets the compatibility level or the normalization of " + owner)
                        .accepts(NEW_CONFIG, ACCEPTED)
                        .answers(NEW_CONFIG, TYPE)
                        .to(call -> setConfig(call, subject.apply(call))),
                Route.delete(
                                "/config" + suffix,
                                "Removes the level and normalization of " + owner + ", and returns them")
                        .answers(CONFIG, TYPE)
                        .to(call -> clearConfig(call, subject.apply(call))),
                Route.get("/mode" + suffix, "The mode of " + owner)
                        .query(DEFAULT_TO_GLOBAL, INHERITED)
                        .answers(MODE, TYPE)
                        .to(call -> getMode(call, subject.apply(call))),
                Route.put("/mode" + suffix, "Sets the mode of " + owner)
                        .query("force", "true: enter mode IMPORT although there are versions")
                        .accepts(MODE, ACCEPTED)
                        .answers(MODE, TYPE)
                        .to(call -> setMode(call, subject.apply(call))),
                Route.delete("/mode" + suffix, "Removes the mode of " + owner + ", and returns it")
                        .answers(MODE, TYPE)
                        .to(call -> clearMode(call, subject.apply(call))));
    }

    private static CompletionStage<HttpResponse> getConfig(HttpCall call, String subject) {
        boolean inherits = subject.isEmpty() || flag(call, DEFAULT_TO_GLOBAL);
        return get(call, subject).thenApply(settings -> {
            if (!inherits && !hasConfig(settings))
                throw error(SchemaError.CONFIG_NOT_SET, lacks(subject, "compatibility level"));
            return config(settings);
        });
    }

    private static CompletionStage<HttpResponse> setConfig(HttpCall call, String subject) {
        SchemaSettings config = RegistryRequests.config(call.json());
        ObjectNode echo = Json.object();
        if (config.hasCompatibility())
            echo.put("compatibility", config.getCompatibility().toUpperCase(Locale.ROOT));
        if (config.hasNormalize()) echo.put("normalize", config.getNormalize());
        return update(call, change(subject).setSet(config)).thenApply(before -> ok(echo));
    }

    private static CompletionStage<HttpResponse> clearConfig(HttpCall call, String subject) {
        return update(call, change(subject).setClearConfig(true)).thenApply(before -> {
            if (!subject.isEmpty() && !hasConfig(before))
                throw error(SchemaError.SUBJECT_NOT_FOUND, lacks(subject, "compatibility level"));
            return config(before);
        });
    }

    private static CompletionStage<HttpResponse> getMode(HttpCall call, String subject) {
        boolean inherits = subject.isEmpty() || flag(call, DEFAULT_TO_GLOBAL);
        return get(call, subject).thenApply(settings -> {
            if (!inherits && !settings.getOwn().hasMode())
                throw error(SchemaError.MODE_NOT_SET, lacks(subject, "mode"));
            return mode(settings.getEffective().getMode());
        });
    }

    private static CompletionStage<HttpResponse> setMode(HttpCall call, String subject) {
        String mode = call.json().path("mode").asText().toUpperCase(Locale.ROOT);
        return update(
                        call,
                        change(subject)
                                .setSet(SchemaSettings.newBuilder().setMode(mode))
                                .setForce(flag(call, "force")))
                .thenApply(before -> mode(mode));
    }

    private static CompletionStage<HttpResponse> clearMode(HttpCall call, String subject) {
        return update(call, change(subject).setClearMode(true)).thenApply(before -> {
            if (!subject.isEmpty() && !before.getOwn().hasMode())
                throw error(SchemaError.SUBJECT_NOT_FOUND, lacks(subject, "mode"));
            return mode((before.getOwn().hasMode() ? before.getOwn() : before.getEffective()).getMode());
        });
    }

    private static CompletionStage<GetSchemaSettingsResponse> get(HttpCall call, String subject) {
        return call.service(Schemas.class)
                .getSettings(GetSchemaSettingsRequest.newBuilder()
                        .setSubject(subject)
                        .build());
    }

    private static UpdateSchemaSettingsRequest.Builder change(String subject) {
        return UpdateSchemaSettingsRequest.newBuilder().setSubject(subject);
    }

    private static CompletionStage<GetSchemaSettingsResponse> update(
            HttpCall call, UpdateSchemaSettingsRequest.Builder change) {
        return call.service(Schemas.class).updateSettings(change.build());
    }

    private static boolean hasConfig(GetSchemaSettingsResponse settings) {
        return settings.getOwn().hasCompatibility() || settings.getOwn().hasNormalize();
    }

    private static HttpResponse config(GetSchemaSettingsResponse settings) {
        SchemaSettings effective = settings.getEffective();
        ObjectNode json = Json.object().put("compatibilityLevel", effective.getCompatibility());
        if (settings.getOwn().hasNormalize() || effective.getNormalize())
            json.put("normalize", effective.getNormalize());
        return ok(json);
    }

    private static HttpResponse mode(String mode) {
        return ok(Map.of("mode", mode));
    }

    private static String lacks(String subject, String setting) {
        return "subject \"" + subject + "\" has no " + setting + " of its own";
    }
}
