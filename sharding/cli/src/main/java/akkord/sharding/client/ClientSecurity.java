package akkord.sharding.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.security.pem.Pem;
import io.grpc.CallCredentials;
import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * How a client encrypts its connections and says who it is. Immutable; files are read whenever a client is made.
 *
 * <pre>{@code ClientSecurity.NONE.withAuthorities(Path.of("ca.pem")).withPassword("alice", password)}</pre>
 */
public final class ClientSecurity {
    /** No TLS and no credentials. */
    public static final ClientSecurity NONE = new ClientSecurity(List.of(), Map.of());

    private static final String AUTHORIZATION = "authorization";

    private final List<TlsStep> tls;
    private final Map<String, Supplier<String>> headers;

    private interface TlsStep {
        void apply(ClientTls tls) throws IOException, GeneralSecurityException;
    }

    private ClientSecurity(List<TlsStep> tls, Map<String, Supplier<String>> headers) {
        this.tls = tls;
        this.headers = headers;
    }

    /** TLS, trusting the authorities that Java trusts. The node's certificate must have the host's name or address. */
    public ClientSecurity withTls() {
        return with(keys -> {});
    }

    /** TLS, trusting only the certificates in a PEM file. */
    public ClientSecurity withAuthorities(Path pem) {
        return with(keys -> keys.trustPem(pem));
    }

    /** TLS, trusting only the certificates in a PKCS12 or JKS file. */
    public ClientSecurity withTrustStore(Path store, String password) {
        return with(keys -> keys.trustStore(store, password));
    }

    /** Mutual TLS, by PEM files, which may be the same one; the key is PKCS#8, PKCS#1 or SEC 1. */
    public ClientSecurity withCertificate(Path chain, Path key) {
        return withCertificate(chain, key, "");
    }

    /** Mutual TLS with PEM files and a key that may be encrypted. */
    public ClientSecurity withCertificate(Path chain, Path key, String password) {
        return with(keys -> keys.identifyByPem(chain, key, password));
    }

    /** Mutual TLS, by a PKCS12 or JKS file. */
    public ClientSecurity withKeyStore(Path store, String password) {
        return with(keys -> keys.identifyByStore(store, password));
    }

    /** As {@link #withAuthorities}, with the text of the file. */
    public ClientSecurity withAuthoritiesText(String pem) {
        return with(keys -> keys.trust(Pem.certificates(pem)));
    }

    /** As {@link #withCertificate(Path, Path, String)}, with the texts of the files. */
    public ClientSecurity withCertificateText(String chainPem, String keyPem, String password) {
        return with(keys -> {
            List<X509Certificate> chain = Pem.certificates(chainPem);
            keys.identify(chain, Pem.privateKey(keyPem, chain.get(0).getPublicKey(), password.toCharArray()));
        });
    }

    /** Sends basic credentials with every call. Without TLS they travel unencrypted. */
    public ClientSecurity withPassword(String user, String password) {
        if (user.contains(":")) throw new IllegalArgumentException("basic credentials cannot name a user with a colon");
        String basic = "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
        return with(AUTHORIZATION, () -> basic);
    }

    /** A bearer token with every call. {@code token} is asked each time, so that it can be renewed, and should not block. */
    public ClientSecurity withToken(Supplier<String> token) {
        return with(AUTHORIZATION, () -> "Bearer " + token.get());
    }

    /** Sets the client id that quotas apply to. It must be ASCII. */
    public ClientSecurity withClientId(String clientId) {
        return with("client-id", () -> clientId);
    }

    public boolean isEncrypted() {
        return !tls.isEmpty();
    }

    /**
     * For a channel of grpc-java.
     *
     * @throws IllegalArgumentException if a file cannot be used
     */
    public ChannelCredentials credentials() {
        ChannelCredentials channel = isEncrypted() ? encrypted() : InsecureChannelCredentials.create();
        return headers.isEmpty() ? channel : CompositeChannelCredentials.create(channel, new Headers());
    }

    private ChannelCredentials encrypted() {
        ClientTls keys = new ClientTls();
        try {
            for (TlsStep step : tls) step.apply(keys);
            return keys.credentials();
        } catch (IOException | GeneralSecurityException unfit) {
            throw new IllegalArgumentException(unfit.getMessage(), unfit);
        }
    }

    private ClientSecurity with(TlsStep step) {
        return new ClientSecurity(Stream.concat(tls.stream(), Stream.of(step)).toList(), headers);
    }

    private ClientSecurity with(String header, Supplier<String> value) {
        Map<String, Supplier<String>> more = new HashMap<>(headers);
        more.put(header, value);
        return new ClientSecurity(tls, more);
    }

    private final class Headers extends CallCredentials {
        @Override
        public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
            Metadata metadata = new Metadata();
            try {
                headers.forEach((name, value) ->
                        metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value.get()));
            } catch (RuntimeException noToken) {
                applier.fail(Status.UNAUTHENTICATED.withDescription("There is no token: " + noToken.getMessage()));
                return;
            }
            applier.apply(metadata);
        }
    }
}
