package akkord.sharding.client;

import akkord.protocol.config.TextFile;
import akkord.protocol.security.pem.Http2Suites;
import akkord.protocol.security.pem.KeyPairs;
import akkord.protocol.security.pem.Pem;
import io.grpc.ChannelCredentials;
import io.grpc.ChoiceChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/** Collects the key and the trusted authorities of one channel. */
final class ClientTls {

    /** The JDK's engine: the BoringSSL that grpc-java would choose refuses keys of P-521, EdDSA, RSA-PSS and DSA. */
    private final SslContextBuilder netty = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
            .ciphers(Http2Suites.ALL, SupportedCipherSuiteFilter.INSTANCE);

    private final TlsChannelCredentials.Builder otherTransports = TlsChannelCredentials.newBuilder();

    private interface PemParser<T> {
        T parse(String text) throws IOException, GeneralSecurityException;
    }

    ChannelCredentials credentials() throws IOException {
        return ChoiceChannelCredentials.create(
                NettySslContextChannelCredentials.create(netty.build()), otherTransports.build());
    }

    void trustPem(Path file) throws IOException, GeneralSecurityException {
        trust(read(file, Pem::certificates));
    }

    void trust(List<X509Certificate> authorities) throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        for (X509Certificate authority : authorities) store.setCertificateEntry("authority-" + store.size(), authority);
        trust(store);
    }

    void trustStore(Path file, String password) throws IOException, GeneralSecurityException {
        trust(KeyStore.getInstance(file.toFile(), password.toCharArray()));
    }

    void identifyByPem(Path chainFile, Path keyFile, String password) throws IOException, GeneralSecurityException {
        List<X509Certificate> chain = read(chainFile, Pem::certificates);
        PrivateKey key = read(keyFile, text -> {
            PrivateKey parsed = Pem.privateKey(text, chain.get(0).getPublicKey(), password.toCharArray());
            KeyPairs.check(parsed, chain.get(0));
            return parsed;
        });
        identify(chain, key);
    }

    void identify(List<X509Certificate> chain, PrivateKey key) throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        store.setKeyEntry("key", key, new char[0], chain.toArray(Certificate[]::new));
        identify(store, "");
    }

    void identifyByStore(Path file, String password) throws IOException, GeneralSecurityException {
        identify(KeyStore.getInstance(file.toFile(), password.toCharArray()), password);
    }

    private void trust(KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        netty.trustManager(trust);
        otherTransports.trustManager(trust.getTrustManagers());
    }

    private void identify(KeyStore store, String password) throws GeneralSecurityException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, password.toCharArray());
        netty.keyManager(keys);
        otherTransports.keyManager(keys.getKeyManagers());
    }

    private static <T> T read(Path file, PemParser<T> parser) throws IOException, GeneralSecurityException {
        // The message of this stream's exception says why a file cannot be opened; that of Files has only the name.
        try (InputStream in = new FileInputStream(file.toFile())) {
            return parser.parse(TextFile.decode(file.toString(), in.readAllBytes()));
        } catch (GeneralSecurityException unusable) {
            throw new GeneralSecurityException("cannot use " + file + ": " + unusable.getMessage(), unusable);
        }
    }

    /** JKS, since it stays in memory: PKCS12 would stretch a password at each use. */
    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
