package akkord.protocol.services.registry.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.grpc.v1.SchemaDefinition;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.grpc.v1.SubjectSettings;
import akkord.protocol.security.tls.ClientSockets;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Reads a registry that has Confluent's REST API. It uses only requests that Karapace, Redpanda and Apicurio answer too. */
final class OtherRegistry {

    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int RESPONSE_BYTES_MAX = 32 << 20;
    private static final int NOT_FOUND = 404;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String url;
    private final @Nullable String authorization;
    private final String authorities;
    private @Nullable SSLSocketFactory tls;

    /** @param hasContract whether it has metadata or rules, which {@code version} lacks */
    record Version(SchemaVersion version, boolean hasContract) {}

    /**
     * @param authorization the value of that header
     * @param authorities as PEM; trusted beside the JVM's default ones
     */
    OtherRegistry(String url, @Nullable String authorization, String authorities) {
        this.authorities = authorities;
        this.url = url.replaceFirst("/+$", "");
        this.authorization = authorization;
    }

    /** Including the soft-deleted ones. */
    List<String> subjects() throws IOException {
        JsonNode subjects = get("/subjects?deleted=true")
                .filter(JsonNode::isArray)
                .orElseThrow(
                        () -> new IOException("There is no schema registry at " + url + ": it lists no subjects."));
        List<String> names = new ArrayList<>();
        subjects.forEach(name -> names.add(name.asText()));
        return names;
    }

    /** Including the soft-deleted ones. A version that is removed in the meantime is left out. */
    List<Version> versions(String subject) throws IOException {
        String path = "/subjects/" + encoded(subject) + "/versions";
        Set<Integer> all = numbers(path + "?deleted=true");
        Set<Integer> live = numbers(path);
        List<Version> versions = new ArrayList<>();
        for (int number : all) {
            Optional<JsonNode> found = get(path + "/" + number + "?deleted=true");
            if (found.isPresent()) versions.add(version(subject, number, !live.contains(number), found.get()));
        }
        return versions;
    }

    private static Version version(String subject, int number, boolean deleted, JsonNode json) {
        SchemaVersion.Builder version = SchemaVersion.newBuilder()
                .setSubject(subject)
                .setVersion(number)
                .setId(json.path("id").asInt())
                .setGuid(json.path("guid").asText(""))
                .setDeleted(deleted);
        SchemaDefinition.Builder schema = version.getSchemaBuilder()
                .setType(json.path("schemaType").asText(""))
                .setText(json.path("schema").asText(""));
        for (JsonNode reference : json.path("references"))
            schema.addReferencesBuilder()
                    .setName(reference.path("name").asText())
                    .setSubject(reference.path("subject").asText())
                    .setVersion(reference.path("version").asInt());
        return new Version(version.build(), hasEntries(json.path("metadata")) || hasEntries(json.path("ruleSet")));
    }

    private static boolean hasEntries(JsonNode contract) {
        return Iterables.any(contract, part -> !part.isEmpty());
    }

    /** The subject's own settings; the registry's if {@code subject} is empty. Modes are not copied. */
    Optional<SubjectSettings> settings(String subject) throws IOException {
        return get(subject.isEmpty() ? "/config" : "/config/" + encoded(subject))
                .map(json -> {
                    SubjectSettings.Builder settings =
                            SubjectSettings.newBuilder().setSubject(subject);
                    if (json.hasNonNull("compatibilityLevel"))
                        settings.getSettingsBuilder()
                                .setCompatibility(json.get("compatibilityLevel").asText());
                    if (json.hasNonNull("normalize"))
                        settings.getSettingsBuilder()
                                .setNormalize(json.get("normalize").asBoolean());
                    return settings.build();
                });
    }

    /** The highest id that the registry has given, if it tells; it may belong to a permanently deleted schema. */
    int highestId(int existingId) throws IOException {
        return get("/schemas/ids/" + existingId + "?fetchMaxId=true")
                .map(json -> Math.max(existingId, json.path("maxId").asInt()))
                .orElse(existingId);
    }

    private Set<Integer> numbers(String path) throws IOException {
        Set<Integer> numbers = new TreeSet<>();
        get(path).ifPresent(array -> array.forEach(number -> numbers.add(number.asInt())));
        return numbers;
    }

    private static String encoded(String segment) {
        return URLEncoder.encode(segment, UTF_8).replace("+", "%20");
    }

    /** One factory for all requests, so that they share a connection. */
    private SSLSocketFactory tls() throws IOException {
        if (tls == null) tls = ClientSockets.alsoTrusting(authorities);
        return tls;
    }

    /** Empty for the status 404. Redirects are not followed, so the credentials go nowhere else. */
    private Optional<JsonNode> get(String path) throws IOException {
        int status;
        byte[] body;
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(url + path).toURL().openConnection();
            if (connection instanceof HttpsURLConnection secure) secure.setSSLSocketFactory(tls());
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setRequestProperty("Accept", "application/vnd.schemaregistry.v1+json, application/json");
            if (authorization != null) connection.setRequestProperty("Authorization", authorization);
            status = connection.getResponseCode();
            try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                body = in == null ? new byte[0] : in.readNBytes(RESPONSE_BYTES_MAX + 1);
            }
        } catch (IOException failed) {
            throw new IOException("The registry at " + url + " does not answer (" + failed + ").", failed);
        }
        if (status == NOT_FOUND) return Optional.empty();
        String answered = "The registry at " + url + " answered GET " + path;
        if (status != HttpURLConnection.HTTP_OK)
            throw new IOException(answered + " with the status " + status + ": "
                    + Ascii.truncate(new String(body, UTF_8).replaceAll("\\s+", " "), 200, "..."));
        if (body.length > RESPONSE_BYTES_MAX)
            throw new IOException(answered + " with more than " + RESPONSE_BYTES_MAX + " bytes.");
        try {
            return Optional.of(JSON.readTree(body));
        } catch (JsonProcessingException wrong) {
            throw new IOException(answered + " with something that is not JSON.", wrong);
        }
    }
}
