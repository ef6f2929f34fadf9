package akkord.system.security;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/** Signs bearer tokens with a key of its own. */
public final class TokenIssuer {

    public static final String NAME = "issuer-of-the-tests";
    public static final String AUDIENCE = "akkord";

    /** Matches the header or the claims of a token. A random id may contain {@code eyJ} too, but is shorter. */
    public static final String TOKEN_PATTERN = "eyJ[\\w-]{30}";

    private final PublicJsonWebKey key;

    public TokenIssuer() throws JoseException {
        key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        key.setKeyId(UUID.randomUUID().toString());
    }

    /** The public key, as a JWKS. */
    public String keys() {
        return new JsonWebKeySet(key).toJson();
    }

    public String token(String user) throws JoseException {
        return token(user, claims -> {});
    }

    /** @param change of claims that are good for an hour */
    public String token(String user, Consumer<JwtClaims> change) throws JoseException {
        JwtClaims claims = new JwtClaims();
        claims.setIssuer(NAME);
        claims.setAudience(AUDIENCE);
        claims.setSubject(user);
        claims.setExpirationTimeMinutesInTheFuture(60);
        change.accept(claims);
        JsonWebSignature signed = new JsonWebSignature();
        signed.setPayload(claims.toJson());
        signed.setAlgorithmHeaderValue("ES256");
        signed.setKeyIdHeaderValue(key.getKeyId());
        signed.setKey(key.getPrivateKey());
        return signed.getCompactSerialization();
    }

    /** Has kafka-clients send the option {@code password} of its JAAS entry as the token, whatever is wrong with it. */
    public static final class GivenToken implements AuthenticateCallbackHandler {

        private String token;

        @Override
        public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> entries) {
            token = (String) entries.get(0).getOptions().get("password");
        }

        @Override
        public void handle(Callback[] callbacks) {
            long now = System.currentTimeMillis();
            for (Callback callback : callbacks)
                if (callback instanceof OAuthBearerTokenCallback asked)
                    asked.token(new BasicOAuthBearerToken(token, Set.of(), now + 3_600_000, "somebody", now));
        }

        @Override
        public void close() {}
    }
}
