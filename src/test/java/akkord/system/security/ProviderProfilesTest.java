package akkord.system.security;

import static akkord.system.security.ListenerChecks.outcome;
import static akkord.system.security.ListenerChecks.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.ListenerConfig;
import akkord.protocol.security.authentication.AuthenticationBounds;
import akkord.protocol.security.authentication.Authenticator;
import akkord.protocol.security.authentication.JsonHttp;
import akkord.protocol.security.authentication.OpenIdProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Single sign-on with the manual's settings, under the profile of each major provider. */
class ProviderProfilesTest {
    private static final String CONSOLE = "https://console.example/";

    @ParameterizedTest
    @EnumSource
    void theConsoleSignsOnAndRenewsItsToken(ProviderProfile profile) throws Exception {
        try (ProfiledProvider provider = new ProfiledProvider(profile)) {
            Authenticator checks = ListenerChecks.of(provider.settings());
            OpenIdProvider node = checks.sources().openId();

            OpenIdProvider.Redirect begun = result(node.begin(CONSOLE));
            OpenIdProvider.Tokens first =
                    result(node.finish(provider.signIn(begun.url()), CONSOLE, begun.verifier(), begun.nonce()));
            OpenIdProvider.Tokens renewed = result(node.refresh(first.refreshToken()));

            assertThat(outcome(checks.bearer(renewed.token()))).startsWith("oidc:ann ");
        }
    }

    @ParameterizedTest
    @EnumSource
    void theCommandLineSignsOnAndRenewsItsToken(ProviderProfile profile) throws Exception {
        try (ProfiledProvider provider = new ProfiledProvider(profile)) {
            Authenticator checks = ListenerChecks.of(provider.settings());
            OpenIdProvider node = checks.sources().openId();

            String code = result(node.beginOnDevice()).deviceCode();
            assertThat(result(node.poll(code)).tokens()).isNull();
            provider.approveDevice();
            OpenIdProvider.Tokens first = result(node.poll(code)).tokens();
            OpenIdProvider.Tokens renewed = result(node.refreshOnDevice(first.refreshToken()));

            assertThat(outcome(checks.bearer(renewed.token()))).startsWith("oidc:ann ");
        }
    }

    @Test
    void aStrangersTokenFromGoogleIsRefused() throws Exception {
        try (ProfiledProvider google = new ProfiledProvider(ProviderProfile.GOOGLE)) {
            Authenticator checks = ListenerChecks.of(google.settings());

            for (Map<String, String> claims : List.of(
                    Map.of("aud", ProviderProfile.WEB_CLIENT, "azp", "a-service-account"),
                    Map.of("aud", ProviderProfile.DEVICE_CLIENT, "hd", "elsewhere.example")))
                assertThat(outcome(checks.bearer(google.server.token("stranger", claims))))
                        .contains("claim hd", "required-claims");
        }
    }

    @Test
    void aTokenNeedsOneValueOfEachRequiredClaim() throws Exception {
        try (MockProvider provider = new MockProvider()) {
            Authenticator checks = ListenerChecks.of(
                    provider.settings(),
                    "oidc.required-claims.0=email=ann@example.com",
                    "oidc.required-claims.1=email=bob@example.com",
                    "oidc.required-claims.2=roles=staff");
            Map<Map<String, ?>, String> outcomes = Map.of(
                    Map.of("email", "bob@example.com", "roles", List.of("guest", "staff")), "oidc:user",
                    Map.of("email", "bob@example.com", "roles", List.of("guest")), "claim roles",
                    Map.of("email", "eve@example.com", "roles", "staff"), "claim email",
                    Map.of("email", "ann@example.com", "roles", "staff", "email_verified", false), "not verified");

            for (var each : outcomes.entrySet())
                assertThat(outcome(checks.bearer(provider.token("user", each.getKey()))))
                        .contains(each.getValue());
            assertThatThrownBy(() -> ListenerChecks.of(provider.settings(), "oidc.required-claims.0=hd"))
                    .hasMessageContainingAll("akkord.authentication.oidc.required-claims", "NAME=VALUE");
        }
    }

    /** The constructor calls no provider. */
    @Test
    void googleAsTheIssuerNeedsARequiredClaimThatNamesItsUsers() {
        for (String claims : List.of("[]", "[\"email_verified=true\"]")) {
            Config config = ConfigFactory.parseString(
                            "issuer = \"https://accounts.google.com\", client-id = web, required-claims = " + claims)
                    .atPath("akkord.authentication.oidc")
                    .withFallback(ConfigFactory.defaultReference());
            JsonHttp noCalls = new JsonHttp(
                    () -> {
                        throw new AssertionError("a call to the provider");
                    },
                    Duration.ofSeconds(1));

            assertThatThrownBy(() -> new OpenIdProvider(
                            config.getConfig("akkord.authentication.oidc"),
                            secret -> "",
                            "groups",
                            noCalls,
                            ListenerConfig.of(BrokerSettings.of(Map.of())),
                            AuthenticationBounds.of(config)))
                    .hasMessageContainingAll("akkord.authentication.oidc.required-claims", "hd=example.com");
        }
    }

    @Test
    void anApplicationsAccessTokenFromEntraIdMustBeOfVersion2() throws Exception {
        try (ProfiledProvider entra = new ProfiledProvider(ProviderProfile.ENTRA_ID)) {
            Authenticator checks = ListenerChecks.of(entra.settings(), "oidc.audiences.0=api");

            assertThat(outcome(checks.bearer(entra.server.token("app", Map.of("aud", "api")))))
                    .startsWith("oidc:app ");
            assertThat(outcome(checks.bearer(
                            entra.server.token("app", Map.of("aud", "api", "iss", "https://sts.windows.net/tenant/")))))
                    .contains("another issuer");
        }
    }
}
