package akkord.protocol.security.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.config.ListenerConfig;
import akkord.protocol.security.ScramMechanism;
import com.google.common.collect.ImmutableListMultimap;
import com.typesafe.config.Config;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node as a client of an OpenID Connect provider: the code flow with PKCE (RFC 7636) and the device flow (RFC 8628). The user's
 * browser or command holds all state of a sign-on, so any node can finish one. A stage fails with {@link AuthenticationException}, or
 * with {@link RejectedExecutionException} if the provider does not answer. Any thread.
 */
public final class OpenIdProvider {
    private static final String BLOCK = "akkord.authentication.oidc.";
    public static final String ISSUER = BLOCK + "issuer";

    /** All of Google's customers share this issuer, and any service account gets a token for the audience of its choice. */
    private static final String GOOGLE = "https://accounts.google.com";

    private static final Logger LOG = LoggerFactory.getLogger(OpenIdProvider.class);
    private static final int THREADS = 4;
    private static final int WAITING_MAX = 100;
    private static final int POLL_SECONDS = 5;
    private static final int DEVICE_CODE_SECONDS = 600;

    /** The browser goes to {@code url}, and keeps the other values until it returns. */
    public record Redirect(String url, String state, String nonce, String verifier) {}

    public record DeviceCode(
            String deviceCode, String userCode, String url, long intervalSeconds, long lifetimeSeconds) {}

    /**
     * @param token the ID token, which nodes accept as a bearer token
     * @param refreshToken empty if the provider gives none
     */
    public record Tokens(String token, String refreshToken, long lifetimeMillis) {}

    /** @param tokens null while the user has not signed in */
    public record Poll(@Nullable Tokens tokens, boolean slowDown) {}

    @FunctionalInterface
    private interface Call<T> {
        T run() throws IOException;
    }

    /** The server has answered, and is not the provider that the settings name. */
    private static final class WrongIssuerException extends IOException {
        private static final long serialVersionUID = 1;

        WrongIssuerException(String message) {
            super(message);
        }
    }

    private final String issuer;
    private final OpenIdClient console;
    private final OpenIdClient device;
    private final Map<String, String> authorizationParameters = new HashMap<>();
    private final String scope;
    private final List<String> audiences;
    private final JsonHttp http;
    private final BearerTokens tokens;
    private final CheckingThread threads = new CheckingThread("akkord-sign-on", THREADS, WAITING_MAX);
    private final AtomicBoolean isFailing = new AtomicBoolean();
    private volatile JsonHttp.@Nullable Response discovered;

    /**
     * @param own the block {@code akkord.authentication.oidc}
     * @param secrets returns the secret of a setting in that block
     */
    public OpenIdProvider(
            Config own,
            UnaryOperator<String> secrets,
            String groupsClaim,
            JsonHttp http,
            ListenerConfig node,
            AuthenticationBounds bounds) {
        issuer = own.getString("issuer");
        String clientId = own.getString("client-id");
        if (clientId.isEmpty()) throw new IllegalArgumentException(ISSUER + " needs " + BLOCK + "client-id");
        console = OpenIdClient.withSecretInHeader(clientId, secrets.apply("client-secret"));
        String deviceId = own.getString("device-client-id");
        String deviceSecret = secrets.apply("device-client-secret");
        if (deviceId.isEmpty() && !deviceSecret.isEmpty())
            throw new IllegalArgumentException(BLOCK + "device-client-secret needs " + BLOCK + "device-client-id");
        // A device request has the client's id in its body, and Okta refuses a header with credentials beside that.
        device = deviceId.isEmpty() ? console : OpenIdClient.withSecretInBody(deviceId, deviceSecret);
        pairs(own, "authorization-parameters").forEach(authorizationParameters::put);
        RequiredClaims required = new RequiredClaims(pairs(own, "required-claims"));
        if (issuer.replaceFirst("/$", "").equals(GOOGLE)
                && Stream.of("hd", "email", "sub").noneMatch(required::has))
            throw new IllegalArgumentException(
                    "anyone can get a token from " + GOOGLE + ": set " + RequiredClaims.SETTING
                            + " to your domain, such as [\"hd=example.com\"], or to values of email or sub");
        this.http = http;
        scope = Stream.concat(Stream.of("openid"), own.getStringList("scopes").stream())
                .distinct()
                .collect(Collectors.joining(" "));
        audiences = Stream.concat(Stream.of(clientId, device.id()), own.getStringList("audiences").stream())
                .toList();
        tokens = new BearerTokens(
                new BearerTokens.Issuer(
                        UserSource.OIDC,
                        issuer,
                        audiences,
                        own.getString("user-claim"),
                        groupsClaim,
                        required,
                        issuer,
                        this::keys),
                node,
                bounds);
    }

    /** Reads a list of NAME=VALUE. */
    private static ImmutableListMultimap<String, String> pairs(Config own, String key) {
        ImmutableListMultimap.Builder<String, String> pairs = ImmutableListMultimap.builder();
        for (String pair : own.getStringList(key)) {
            if (!pair.matches("[^=\\s]+=.+"))
                throw new IllegalArgumentException(BLOCK + key + " has \"" + pair + "\", expected NAME=VALUE");
            String[] parts = pair.split("=", 2);
            pairs.put(parts[0], parts[1]);
        }
        return pairs.build();
    }

    /**
     * Checks the issuer when the node starts. A provider that is down causes only a warning.
     *
     * @throws IllegalArgumentException if the issuer is wrong
     */
    public void probe() {
        try {
            metadata();
        } catch (WrongIssuerException wrong) {
            throw new IllegalArgumentException(ISSUER + ": " + wrong.getMessage(), wrong);
        } catch (IOException failed) {
            if (failed instanceof SSLHandshakeException && failed.getCause() instanceof CertificateException)
                throw new IllegalArgumentException(
                        ISSUER + ": its certificate is not trusted (akkord.authentication.oidc.ca-file): "
                                + failed.getMessage(),
                        failed);
            LOG.warn("{} does not answer, and single sign-on waits for it: {}", ISSUER, failed.toString());
        }
    }

    private JsonHttp.Response metadata() throws IOException {
        JsonHttp.Response known = discovered;
        if (known != null) return known;
        String url = issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration";
        JsonHttp.Response found = http.get(url);
        if (found.isRetriable()) throw new IOException(url + " has the status " + found.status());
        if (!found.isOk() || found.text("jwks_uri").isEmpty())
            throw new WrongIssuerException(
                    url + " describes no OpenID Connect provider (status " + found.status() + ")");
        if (!found.text("issuer").equals(issuer))
            throw new WrongIssuerException("the provider calls itself "
                    + AuthenticationException.quoted(found.text("issuer")) + ", not " + issuer);
        discovered = found;
        return found;
    }

    private String endpoint(String name) throws IOException {
        String url = metadata().text(name);
        if (!JsonHttp.isUrl(url)) throw new AuthenticationException("the identity provider has no " + name);
        return url;
    }

    private String keys() throws IOException {
        JsonHttp.Response keys = http.get(metadata().text("jwks_uri"));
        if (!keys.isOk()) throw new IOException("the status is " + keys.status());
        return keys.body();
    }

    /** Whether the token names this issuer and audience. That only chooses the rules by which it is then checked. */
    boolean isAddressedBy(String token) {
        Map<?, ?> claims = unverifiedClaims(token);
        Object audience = claims.get("aud");
        return issuer.equals(claims.get("iss"))
                && audiences.stream()
                        .anyMatch(own -> audience instanceof List<?> all ? all.contains(own) : own.equals(audience));
    }

    private static Map<?, ?> unverifiedClaims(String token) {
        String[] parts = token.split("\\.", 3);
        try {
            return parts.length < 3
                    ? Map.of()
                    : JsonHttp.fields(new String(Base64.getUrlDecoder().decode(parts[1]), UTF_8));
        } catch (IllegalArgumentException malformed) {
            return Map.of();
        }
    }

    CompletionStage<Identity> check(String token) {
        return tokens.check(token);
    }

    /** Begins the code flow. The provider checks {@code redirectUri} against those of the client. */
    public CompletionStage<Redirect> begin(String redirectUri) {
        return call(() -> {
            String state = Nonces.next();
            String nonce = Nonces.next();
            String verifier = Nonces.next();
            Map<String, String> query = new HashMap<>(authorizationParameters);
            query.putAll(authorizationRequest(console, verifier));
            query.putAll(Map.of("response_type", "code", "redirect_uri", redirectUri, "state", state, "nonce", nonce));
            String url = endpoint("authorization_endpoint");
            return new Redirect(url + (url.contains("?") ? "&" : "?") + JsonHttp.form(query), state, nonce, verifier);
        });
    }

    private Map<String, String> authorizationRequest(OpenIdClient client, String verifier) {
        String challenge = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(ScramMechanism.SCRAM_SHA_256.hash(verifier.getBytes(UTF_8)));
        return Map.of(
                "client_id", client.id(), "scope", scope, "code_challenge", challenge, "code_challenge_method", "S256");
    }

    public CompletionStage<Tokens> finish(String code, String redirectUri, String verifier, String nonce) {
        return grant(
                        console,
                        Map.of(
                                "grant_type",
                                "authorization_code",
                                "code",
                                code,
                                "redirect_uri",
                                redirectUri,
                                "code_verifier",
                                verifier))
                .thenCompose(this::verified)
                .thenApply(given -> {
                    if (!nonce.equals(unverifiedClaims(given.token()).get("nonce")))
                        throw new AuthenticationException("the token belongs to another sign-on");
                    return given;
                });
    }

    /** Renews the tokens of the code flow. */
    public CompletionStage<Tokens> refresh(String refreshToken) {
        return refresh(console, refreshToken);
    }

    /** Renews the tokens of the device flow. */
    public CompletionStage<Tokens> refreshOnDevice(String refreshToken) {
        return refresh(device, refreshToken);
    }

    private CompletionStage<Tokens> refresh(OpenIdClient client, String refreshToken) {
        return grant(client, Map.of("grant_type", "refresh_token", "refresh_token", refreshToken))
                .thenCompose(this::verified)
                .thenApply(given -> given.refreshToken().isEmpty()
                        ? new Tokens(given.token(), refreshToken, given.lifetimeMillis())
                        : given);
    }

    /** Begins the device flow. Keycloak requires PKCE here too if the client has it, so the returned code includes a verifier. */
    public CompletionStage<DeviceCode> beginOnDevice() {
        return call(() -> {
            String verifier = Nonces.next();
            JsonHttp.Response begun =
                    accepted(post(device, "device_authorization_endpoint", authorizationRequest(device, verifier)));
            String url = Stream.of("verification_uri_complete", "verification_uri", "verification_url")
                    .map(begun::text)
                    .filter(JsonHttp::isUrl)
                    .findFirst()
                    .orElseThrow(() -> new IOException("the response has no verification_uri"));
            return new DeviceCode(
                    verifier + "." + begun.text("device_code"),
                    begun.text("user_code"),
                    url,
                    begun.number("interval", POLL_SECONDS),
                    begun.number("expires_in", DEVICE_CODE_SECONDS));
        });
    }

    public CompletionStage<Poll> poll(String deviceCode) {
        String[] parts = deviceCode.split("\\.", 2);
        if (parts.length < 2)
            return CompletableFuture.failedFuture(new AuthenticationException("the device code is malformed"));
        return grant(
                        device,
                        Map.of(
                                "grant_type",
                                "urn:ietf:params:oauth:grant-type:device_code",
                                "code_verifier",
                                parts[0],
                                "device_code",
                                parts[1]))
                .thenCompose(response -> switch (response.text("error")) {
                    case "authorization_pending" -> completedFuture(new Poll(null, false));
                    case "slow_down" -> completedFuture(new Poll(null, true));
                    default -> verified(response).thenApply(given -> new Poll(given, false));
                });
    }

    private CompletionStage<JsonHttp.Response> grant(OpenIdClient client, Map<String, String> fields) {
        return call(() -> post(client, "token_endpoint", fields));
    }

    private JsonHttp.Response post(OpenIdClient client, String endpoint, Map<String, String> fields)
            throws IOException {
        JsonHttp.Response response = client.post(http, endpoint(endpoint), fields);
        if (response.isRetriable() && !response.text("error").equals("slow_down"))
            throw new IOException("its " + endpoint + " has the status " + response.status());
        return response;
    }

    private static JsonHttp.Response accepted(JsonHttp.Response response) {
        if (response.isOk()) return response;
        throw new AuthenticationException("the identity provider has refused the sign-on: "
                + AuthenticationException.quoted(
                        (response.text("error") + " " + response.text("error_description")).strip()));
    }

    private CompletionStage<Tokens> verified(JsonHttp.Response response) {
        String token = accepted(response).text("id_token");
        if (token.isEmpty()) throw new AuthenticationException("the identity provider has sent no ID token");
        return check(token)
                .thenApply(identity -> new Tokens(
                        token,
                        response.text("refresh_token"),
                        identity.expiresAtMillis() - System.currentTimeMillis()));
    }

    private <T> CompletionStage<T> call(Call<T> call) {
        return threads.check(() -> {
            try {
                T result = call.run();
                isFailing.set(false);
                return result;
            } catch (IOException failed) {
                if (!isFailing.getAndSet(true)) LOG.warn("{} gives no usable answer: {}", ISSUER, failed.toString());
                throw new RejectedExecutionException("the identity provider does not answer: try again", failed);
            }
        });
    }
}
