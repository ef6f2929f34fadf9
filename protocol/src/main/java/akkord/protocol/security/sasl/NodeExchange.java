package akkord.protocol.security.sasl;

import akkord.protocol.security.authentication.AuthenticationException;
import akkord.protocol.security.authentication.ClusterSecret;
import akkord.protocol.security.authentication.Identity;
import akkord.protocol.security.authentication.Nonces;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * How two nodes show each other that they have the cluster's secret, without sending it. The client sends a nonce and gets one; then
 * each, the client first, sends a proof of its role and both nonces.
 */
public final class NodeExchange implements SaslExchange {

    /** Every listener accepts this mechanism, but none advertises it. */
    public static final String MECHANISM = "AKKORD-NODE";

    private final ClusterSecret secret;
    private final String serverNonce = Nonces.next();
    private @Nullable String clientNonce;

    /** The server's side. */
    public NodeExchange(ClusterSecret secret) {
        this.secret = secret;
    }

    public static String clientStatement(String clientNonce, String serverNonce) {
        return "client " + clientNonce + " " + serverNonce;
    }

    public static String serverStatement(String clientNonce, String serverNonce) {
        return "server " + serverNonce + " " + clientNonce;
    }

    @Override
    public CompletionStage<SaslExchange.Reply> next(String message) {
        if (clientNonce == null) {
            clientNonce = message;
            return CompletableFuture.completedFuture(new SaslExchange.Reply(serverNonce, null));
        }
        if (!secret.isProof(message, clientStatement(clientNonce, serverNonce)))
            throw new AuthenticationException("that is not this cluster's secret (akkord.cluster.secret)");
        return CompletableFuture.completedFuture(
                new SaslExchange.Reply(secret.proof(serverStatement(clientNonce, serverNonce)), Identity.NODE));
    }
}
