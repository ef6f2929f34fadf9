package akkord.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jose4j.lang.JoseException;

/** Runs the code flow, the device flow and renewals on a {@link MockProvider}, by the rules of a profile. Its one user is ann. */
final class ProfiledProvider implements AutoCloseable {
    final MockProvider server = new MockProvider();
    private final ProviderProfile profile;

    /** The first request of each sign-on, by its code and by its refresh token. */
    private final Map<String, Map<String, String>> signOns = new ConcurrentHashMap<>();

    private volatile boolean isDeviceApproved;

    ProfiledProvider(ProviderProfile profile) throws IOException, JoseException {
        this.profile = profile;
        server.answer("/device", (authorization, body) -> forClient(authorization, body, this::beginOnDevice));
        server.answer("/token", (authorization, body) -> forClient(authorization, body, this::grant));
    }

    /** Returns the settings below {@code akkord.authentication}. */
    List<String> settings() {
        List<String> settings = new ArrayList<>(profile.settings);
        settings.addAll(List.of(
                "oidc.issuer=" + server.url(),
                "oidc.client-id=" + ProviderProfile.WEB_CLIENT,
                "oidc.client-secret=" + ProviderProfile.WEB_SECRET,
                "oidc.device-client-id=" + ProviderProfile.DEVICE_CLIENT,
                "oidc.device-client-secret=" + profile.deviceSecret));
        return settings;
    }

    /** Does what ann's browser does with the address, and returns the code. */
    String signIn(String url) {
        Map<String, String> request = fields(URI.create(url).getRawQuery());
        if (!Stream.of(request.get("scope").split(" ")).allMatch(profile::knowsScope))
            throw new IllegalArgumentException("invalid_scope");
        signOns.put("web-code", request);
        return "web-code";
    }

    void approveDevice() {
        isDeviceApproved = true;
    }

    private interface Step {
        MockProvider.Response run(String client, Map<String, String> form) throws JoseException;
    }

    private MockProvider.Response forClient(String authorization, String body, Step step) throws JoseException {
        Map<String, String> form = fields(body);
        if (authorization != null && form.containsKey("client_id") && !profile.takesTwoKindsOfCredentials())
            return error(400, "invalid_request");
        String[] login = authorization == null
                ? new String[] {form.get("client_id"), form.getOrDefault("client_secret", "")}
                : new String(Base64.getDecoder().decode(authorization.substring("Basic ".length())), UTF_8)
                        .split(":", 2);
        String secret = login[0].equals(ProviderProfile.WEB_CLIENT) ? ProviderProfile.WEB_SECRET : profile.deviceSecret;
        return secret.equals(login[1]) ? step.run(login[0], form) : error(401, "invalid_client");
    }

    private MockProvider.Response beginOnDevice(String client, Map<String, String> form) {
        if (!client.equals(ProviderProfile.DEVICE_CLIENT)) return error(401, "unauthorized_client");
        signOns.put("device-code", form);
        return new MockProvider.Response(
                200,
                "{'device_code':'device-code','user_code':'ABCD','" + profile.addressField() + "':'" + server.url()
                        + "/activate'}");
    }

    private MockProvider.Response grant(String client, Map<String, String> form) throws JoseException {
        Map<String, String> begun =
                signOns.get(form.getOrDefault("code", form.getOrDefault("device_code", form.get("refresh_token"))));
        if (begun == null || !begun.get("client_id").equals(client)) return error(400, "invalid_grant");
        if (form.containsKey("device_code") && !isDeviceApproved)
            return error(profile.statusWhileTheUserDecides(), "authorization_pending");
        Map<String, Object> claims = new HashMap<>(profile.claimsOfACompanysUser());
        claims.put("aud", client);
        claims.put("nonce", begun.getOrDefault("nonce", ""));
        String refreshToken = profile.givesRefreshToken(begun) ? "refresh-" + client : "";
        signOns.put("refresh-" + client, begun);
        return new MockProvider.Response(
                200, "{'id_token':'" + server.token("ann", claims) + "','refresh_token':'" + refreshToken + "'}");
    }

    private static MockProvider.Response error(int status, String code) {
        return new MockProvider.Response(status, "{'error':'" + code + "'}");
    }

    private static Map<String, String> fields(String form) {
        Map<String, String> fields = new HashMap<>();
        for (String field : form.split("&", -1))
            fields.put(field.split("=", 2)[0], URLDecoder.decode(field.split("=", 2)[1], UTF_8));
        return fields;
    }

    @Override
    public void close() {
        server.close();
    }
}
