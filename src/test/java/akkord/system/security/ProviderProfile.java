package akkord.system.security;

import java.util.List;
import java.util.Map;

/**
 * The rules of the major OpenID Connect providers, according to their documents and their users' reports, and the settings that the
 * manual names for each. Each has a web client, which has only the code flow, and a device client.
 */
enum ProviderProfile {
    GOOGLE(
            "device-secret",
            "oidc.required-claims.0=hd=example.com",
            "oidc.authorization-parameters.0=access_type=offline",
            "oidc.authorization-parameters.1=prompt=consent"),
    ENTRA_ID("", "oidc.scopes.0=offline_access"),
    OKTA("device-secret", "oidc.scopes.0=offline_access");

    static final String WEB_CLIENT = "web";
    static final String WEB_SECRET = "web-secret";
    static final String DEVICE_CLIENT = "device";

    /** Empty: the device client is public, and a secret is an error. */
    final String deviceSecret;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    final List<String> settings;

    ProviderProfile(String deviceSecret, String... settings) {
        this.deviceSecret = deviceSecret;
        this.settings = List.of(settings);
    }

    /** Whether a request may name its client both in a header and in its body. */
    boolean takesTwoKindsOfCredentials() {
        return this != OKTA;
    }

    boolean knowsScope(String scope) {
        return this != GOOGLE || List.of("openid", "profile", "email").contains(scope);
    }

    /** @param request the parameters with which the sign-on began */
    boolean givesRefreshToken(Map<String, String> request) {
        if (this != GOOGLE) return request.get("scope").contains("offline_access");
        return request.get("client_id").equals(DEVICE_CLIENT)
                || ("offline".equals(request.get("access_type")) && "consent".equals(request.get("prompt")));
    }

    String addressField() {
        return this == GOOGLE ? "verification_url" : "verification_uri";
    }

    int statusWhileTheUserDecides() {
        return this == GOOGLE ? 428 : 400;
    }

    Map<String, String> claimsOfACompanysUser() {
        return this == GOOGLE ? Map.of("hd", "example.com") : Map.of();
    }
}
