package akkord.protocol.security.authentication;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The authentication checks of one listener. None blocks. A stage fails with {@link AuthenticationException}, or with
 * {@link java.util.concurrent.RejectedExecutionException} if too many checks are queued.
 *
 * @param passwords null if neither PLAIN nor SCRAM is enabled
 * @param tokens null if OAUTHBEARER is not enabled
 * @param certificates null without TLS
 */
public record Authenticator(
        List<Mechanism> mechanisms,
        @Nullable Passwords passwords,
        @Nullable BearerTokens tokens,
        @Nullable CertificateNames certificates) {

    /** Accepts no password and no token. */
    public static final Authenticator NONE = new Authenticator(List.of(), null, null, null);

    public CompletionStage<Identity> password(String user, String password) {
        return passwords == null ? notTaken("passwords") : passwords.check(user, password);
    }

    public CompletionStage<Identity> bearer(String token) {
        return tokens == null ? notTaken("bearer tokens") : tokens.check(token);
    }

    /**
     * The identity in the client's certificate; anonymous if it sent none.
     *
     * @throws AuthenticationException if no mapping rule matches the certificate's subject
     */
    public Identity certificate(SSLSession session) {
        return certificates == null ? Identity.ANONYMOUS : certificates.of(session);
    }

    private static CompletionStage<Identity> notTaken(String what) {
        return CompletableFuture.failedFuture(
                new AuthenticationException("this listener takes no " + what + " (sasl.enabled.mechanisms)"));
    }
}
