package akkord.protocol.security.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.Map;

/** A client that is registered at an OpenID Connect provider. Not a record, so that {@code toString} shows no secret. */
final class OpenIdClient {
    private final String id;
    private final String authorization;
    private final Map<String, String> credentials;

    private OpenIdClient(String id, String authorization, Map<String, String> credentials) {
        this.id = id;
        this.authorization = authorization;
        this.credentials = credentials;
    }

    /** The method {@code client_secret_basic}. @param secret empty for a public client */
    static OpenIdClient withSecretInHeader(String id, String secret) {
        if (secret.isEmpty()) return withSecretInBody(id, secret);
        return new OpenIdClient(
                id, JsonHttp.basic(URLEncoder.encode(id, UTF_8), URLEncoder.encode(secret, UTF_8)), Map.of());
    }

    /** The method {@code client_secret_post}. @param secret empty for a public client */
    static OpenIdClient withSecretInBody(String id, String secret) {
        return new OpenIdClient(
                id, "", secret.isEmpty() ? Map.of("client_id", id) : Map.of("client_id", id, "client_secret", secret));
    }

    String id() {
        return id;
    }

    /** Posts the fields with this client's credentials. */
    JsonHttp.Response post(JsonHttp http, String url, Map<String, String> fields) throws IOException {
        Map<String, String> form = new HashMap<>(fields);
        form.putAll(credentials);
        return http.postForm(url, authorization, form);
    }
}
