package akkord.protocol.door.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akkord.protocol.door.grpc.port.PortConnection;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.security.User;
import akkord.protocol.security.authentication.AuthenticationException;
import akkord.protocol.security.authentication.Identity;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.protocol.services.access.DoorSecurity;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.access.PeerPorts;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out who has sent a request. As at a Kafka listener, SASL_PLAINTEXT and SASL_SSL want credentials, SSL goes by the certificate,
 * and at PLAINTEXT everybody is anonymous. Nodes show a token of the cluster's secret instead.
 */
public final class Logins {
    private static final Logger LOG = LoggerFactory.getLogger(Logins.class);
    private static final String BASIC = "Basic";
    private static final String BEARER = "Bearer";

    private final DoorSecurity security;
    private final ListenerSecurity listener;
    private final MetadataCache metadata;
    private final Executor executor;

    /** @param executor goes on with a request whose check has had to wait */
    public Logins(DoorSecurity security, MetadataCache metadata, Executor executor) {
        this.security = security;
        this.listener = security.listener();
        this.metadata = metadata;
        this.executor = executor;
    }

    public static Login anonymous(HttpRequest request) {
        return login(request, Identity.ANONYMOUS, () -> true);
    }

    public boolean isEncrypted() {
        return listener.protocol().isEncrypted();
    }

    public List<String> schemes() {
        List<String> schemes = new ArrayList<>();
        if (listener.authenticator().passwords() != null) schemes.add(BASIC);
        if (listener.authenticator().tokens() != null) schemes.add(BEARER);
        return schemes;
    }

    /** Fails with a StatusRuntimeException. */
    public CompletionStage<Login> of(HttpRequest request) {
        PortConnection connection = PortConnection.of(request);
        CompletableFuture<Login> checked =
                CompletableFuture.completedFuture(request).thenCompose(same -> check(request, connection));
        return checked.handleAsync(
                (login, failure) -> {
                    if (failure != null) throw refusal(connection, failure);
                    connection.authenticated();
                    return login;
                },
                checked.isDone() ? Runnable::run : executor);
    }

    private CompletionStage<Login> check(HttpRequest request, PortConnection connection) {
        String nodeToken = header(request, PeerPorts.NODE_HEADER);
        if (!nodeToken.isEmpty())
            return CompletableFuture.completedFuture(login(request, node(nodeToken, request), () -> true));
        if (!listener.protocol().hasSasl()) {
            Identity identity =
                    connection.tls().map(listener.authenticator()::certificate).orElse(Identity.ANONYMOUS);
            return CompletableFuture.completedFuture(login(request, identity, () -> true));
        }
        String[] words = header(request, "authorization").strip().split(" +", 2);
        if (words.length < 2 || schemes().stream().noneMatch(words[0]::equalsIgnoreCase))
            throw new AuthenticationException("this port needs credentials: the header \"authorization\" with "
                    + String.join(" or ", schemes()) + " (akkord takes --user or --token-file)");
        return connection.inTurn(
                executor,
                () -> slowIfRefused(
                        words[0].equalsIgnoreCase(BASIC) ? basic(request, words[1]) : bearer(request, words[1])));
    }

    /** Where nothing is guarded the word is enough. It spares what was counted at the first node from being counted again. */
    private Identity node(String token, HttpRequest request) {
        String method = String.join("/", request.getUri().pathSegments());
        boolean unguarded = !listener.authenticates() && !security.authorizer().isEnabled();
        if (listener.secret().map(secret -> secret.accepts(token, method)).orElse(unguarded)) return Identity.NODE;
        throw new AuthenticationException(
                "the caller is no node of this cluster: akkord.cluster.secret or the clocks differ");
    }

    private CompletionStage<Login> basic(HttpRequest request, String encoded) {
        String[] pair = decoded(encoded).split(":", 2);
        if (pair.length < 2) throw new AuthenticationException("basic credentials are user:password in Base64");
        String name = pair[0];
        // before the check: a change meanwhile must end the login
        User checked = user(name);
        return listener.authenticator()
                .password(name, pair[1])
                .thenApply(identity -> login(request, identity, () -> Objects.equals(checked, user(name))));
    }

    private static String decoded(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), UTF_8);
        } catch (IllegalArgumentException illFormed) {
            return "";
        }
    }

    private @Nullable User user(String name) {
        return metadata.image().security().users().get(name);
    }

    private CompletionStage<Login> bearer(HttpRequest request, String token) {
        return listener.authenticator().bearer(token).thenApply(identity -> {
            if (identity.hasExpired()) throw new AuthenticationException("the token has expired");
            return login(request, identity, () -> !identity.hasExpired());
        });
    }

    private CompletionStage<Login> slowIfRefused(CompletionStage<Login> check) {
        return check.exceptionallyCompose(refused -> {
            long millis = listener.settings().number("connection.failed.authentication.delay.ms");
            return check.whenCompleteAsync(
                    (none, same) -> {}, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, executor));
        });
    }

    private static RuntimeException refusal(PortConnection connection, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof RejectedExecutionException)
            return Status.UNAVAILABLE.withDescription(cause.getMessage()).asRuntimeException();
        if (!(cause instanceof AuthenticationException refused)) return new CompletionException(cause);
        if (connection.isNewRefusal(refused.reason()))
            LOG.info(
                    "refusing a call of {} at the gRPC port: {}",
                    connection.address().getHostAddress(),
                    refused.reason());
        return Status.UNAUTHENTICATED.withDescription(refused.getMessage()).asRuntimeException();
    }

    private static Login login(HttpRequest request, Identity identity, BooleanSupplier holds) {
        return new Login(identity.caller(PortConnection.of(request).address()), header(request, "client-id"), holds);
    }

    private static String header(HttpRequest request, String name) {
        return request.getHeader(name).map(HttpHeader::value).orElse("");
    }
}
