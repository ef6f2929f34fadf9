package akkord.protocol.security.authentication;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The checks of one listener. None blocks. A stage fails with {@link AuthenticationException}, or with {@link
 * java.util.concurrent.RejectedExecutionException} when too many wait.
 *
 * @param passwords null where neither PLAIN nor SCRAM is enabled
 * @param tokens null where OAUTHBEARER is not
 * @param certificates null without TLS
 */
public record Authenticator(
        List<Mechanism> mechanisms,
        @Nullable Passwords passwords,
        @Nullable BearerTokens tokens,
        @Nullable CertificateNames certificates) {

    /** It knows nobody. */
    public static final Authenticator NONE = new Authenticator(List.of(), null, null, null);

    public CompletionStage<Identity> password(String user, String password) {
        return passwords == null ? notTaken("passwords") : passwords.check(user, password);
    }

    public CompletionStage<Identity> bearer(String token) {
        return tokens == null ? notTaken("bearer tokens") : tokens.check(token);
    }

    /**
     * Anonymous where the client has shown none.
     *
     * @throws AuthenticationException no rule makes a user of its subject
     */
    public Identity certificate(SSLSession session) {
        return certificates == null ? Identity.ANONYMOUS : certificates.of(session);
    }

    private static CompletionStage<Identity> notTaken(String what) {
        return CompletableFuture.failedFuture(
                new AuthenticationException("this listener takes no " + what + " (sasl.enabled.mechanisms)"));
    }
}
