package akkord.protocol.security.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.config.ListenerConfig;
import akkord.protocol.security.ScramMechanism;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.HttpsJwks;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.HttpsJwksVerificationKeyResolver;
import org.jose4j.lang.UnresolvableKeyException;
import org.jspecify.annotations.Nullable;

/** Signed JSON web tokens (RFC 7519), of one issuer. Any thread. */
public final class BearerTokens {

    public static final String KEYS = "sasl.oauthbearer.jwks.endpoint.url";

    /**
     * How long a verified token is cached, since every gRPC call carries one. A refresh of the keys ends the caching
     * earlier.
     */
    private static final long CONFIRMED_MILLIS = 60_000;

    private static final int CONFIRMED_MAX = 10_000;

    /** Replaces the library's messages, which quote the token. */
    private static final Map<Integer, String> SENTENCES = Map.of(
            ErrorCodes.EXPIRED, "the token has expired",
            ErrorCodes.EXPIRATION_MISSING, "the token does not say when it expires",
            ErrorCodes.NOT_YET_VALID, "the token is not valid yet",
            ErrorCodes.ISSUER_INVALID, "the token is of another issuer than %1$s",
            ErrorCodes.ISSUER_MISSING, "the token names no issuer",
            ErrorCodes.AUDIENCE_INVALID, "the token is for another audience than %2$s",
            ErrorCodes.AUDIENCE_MISSING, "the token names no audience");

    private final JwtConsumer rules;
    private final Issuer issuer;
    private final SigningKeys signingKeys;
    private final CheckingThread thread;
    private final Map<String, Confirmed> confirmed = new ConcurrentHashMap<>();

    /** @param name the expected {@code iss}; null for any */
    record Issuer(
            UserSource source,
            @Nullable String name,
            List<String> audiences,
            String userClaim,
            String groupsClaim,
            RequiredClaims requiredClaims,
            String keysAddress,
            SigningKeys.Download keys) {}

    private record Confirmed(Identity identity, long untilMillis) {}

    /**
     * Checks tokens by Kafka's settings {@code sasl.oauthbearer.*}.
     *
     * @param authorities the certificate authorities that are trusted for the key set's server
     * @throws IllegalArgumentException if the settings have no usable address of the key set
     */
    public static BearerTokens of(
            ListenerConfig settings,
            String groupsClaim,
            AuthenticationBounds bounds,
            Supplier<List<X509Certificate>> authorities) {
        String address = address(settings);
        Issuer issuer = new Issuer(
                UserSource.TOKEN,
                settings.text("sasl.oauthbearer.expected.issuer"),
                settings.list("sasl.oauthbearer.expected.audience"),
                settings.required("sasl.oauthbearer.sub.claim.name"),
                groupsClaim,
                RequiredClaims.NONE,
                address,
                () -> SigningKeys.fetch(URI.create(address), bounds.jwksTimeout(), authorities));
        return new BearerTokens(issuer, settings, bounds);
    }

    /** @param settings for the clock skew and the refresh of the keys */
    BearerTokens(Issuer issuer, ListenerConfig settings, AuthenticationBounds bounds) {
        this.issuer = issuer;
        Duration refresh = Duration.ofMillis(settings.number("sasl.oauthbearer.jwks.endpoint.refresh.ms"));
        Duration backoff = Duration.ofMillis(settings.number("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms"));
        signingKeys = new SigningKeys(issuer.keys(), refresh, backoff);
        HttpsJwks keys = new HttpsJwks(issuer.keysAddress());
        keys.setSimpleHttpGet(signingKeys);
        keys.setDefaultCacheDuration(refresh.toSeconds());
        // The library skips every fetch within this time after the last one, also one that is due.
        keys.setRefreshReprieveThreshold(Math.min(backoff.toMillis(), TimeUnit.SECONDS.toMillis(refresh.toSeconds())));
        keys.setRetainCacheOnErrorDuration(Math.max(1, backoff.toSeconds()));
        thread = new CheckingThread("akkord-tokens", bounds.waitingMax());
        JwtConsumerBuilder builder = new JwtConsumerBuilder()
                .setJwsAlgorithmConstraints(AlgorithmConstraints.DISALLOW_NONE)
                .setVerificationKeyResolver(new HttpsJwksVerificationKeyResolver(keys))
                .setRequireExpirationTime()
                .setAllowedClockSkewInSeconds((int) settings.number("sasl.oauthbearer.clock.skew.seconds"));
        if (issuer.name() != null) builder.setExpectedIssuer(issuer.name());
        List<String> audience = issuer.audiences();
        if (!audience.isEmpty()) builder.setExpectedAudience(audience.toArray(String[]::new));
        rules = builder.build();
    }

    private static String address(ListenerConfig settings) {
        String address = settings.text(KEYS);
        if (address == null || !address.matches("(https?://|file:/)\\S+"))
            throw new IllegalArgumentException(
                    "OAUTHBEARER takes signed tokens only: set " + KEYS + " to an https: or file: address");
        if (address.startsWith("file:") && !Files.isReadable(Path.of(URI.create(address))))
            throw new IllegalArgumentException(KEYS + ": cannot read " + address);
        return address;
    }

    CompletionStage<Identity> check(String token) {
        String digest = HexFormat.of().formatHex(ScramMechanism.SCRAM_SHA_256.hash(token.getBytes(UTF_8)));
        Confirmed known = confirmed.get(digest);
        long now = System.currentTimeMillis();
        if (known != null && now < known.untilMillis()) return CompletableFuture.completedFuture(known.identity());
        return thread.check(() -> {
            Identity identity = verified(token);
            if (confirmed.size() >= CONFIRMED_MAX) confirmed.clear();
            long untilMillis = Math.min(signingKeys.nextFetchMillis(), now + CONFIRMED_MILLIS);
            confirmed.put(digest, new Confirmed(identity, Math.min(identity.expiresAtMillis(), untilMillis)));
            return identity;
        });
    }

    private Identity verified(String token) {
        try {
            JwtClaims claims = rules.processToClaims(token);
            if (!(claims.getClaimValue(issuer.userClaim()) instanceof String user) || user.isBlank())
                throw new AuthenticationException("the token names no user in its claim " + issuer.userClaim());
            issuer.requiredClaims().check(claims.getClaimsMap());
            // At many providers users enter their own address.
            if (issuer.source() == UserSource.OIDC
                    && (issuer.userClaim().equals("email")
                            || issuer.requiredClaims().has("email"))
                    && String.valueOf(claims.getClaimValue("email_verified")).equals("false"))
                throw new AuthenticationException("the token's email address is not verified");
            // As in Kafka, the clock skew lets a late login pass, but does not lengthen the session.
            return new Identity(
                            user,
                            TimeUnit.SECONDS.toMillis(claims.getExpirationTime().getValue()))
                    .withGroups(GroupClaims.read(issuer.source(), claims.getClaimsMap(), issuer.groupsClaim()));
        } catch (MalformedClaimException malformed) {
            throw new AuthenticationException("the token is ill-formed");
        } catch (InvalidJwtException invalid) {
            // Report this as retriable: clients give up for good on an authentication error.
            if (invalid.getCause() instanceof UnresolvableKeyException noKey
                    && noKey.getCause() instanceof IOException away)
                throw new RejectedExecutionException("this node cannot get the keys for tokens: try again", away);
            String sentence = invalid.getErrorDetails().stream()
                    .flatMap(error -> Stream.ofNullable(SENTENCES.get(error.getErrorCode())))
                    .findFirst()
                    .orElse("the token is not signed by a key that this node has from %3$s");
            throw new AuthenticationException(
                    issuer.source() == UserSource.OIDC
                            ? sentence.formatted(
                                    OpenIdProvider.ISSUER,
                                    "akkord.authentication.oidc.client-id and audiences",
                                    OpenIdProvider.ISSUER)
                            : sentence.formatted(
                                    "sasl.oauthbearer.expected.issuer", "sasl.oauthbearer.expected.audience", KEYS));
        }
    }
}
