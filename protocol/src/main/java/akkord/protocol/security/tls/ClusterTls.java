package akkord.protocol.security.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.security.pem.Der;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * Mutual TLS 1.3 between peers that have the same seed. The seed is an Ed25519 private key (RFC 8032), and each side
 * accepts only its public key from the other: no certificate authority, no names, no expiry.
 */
public final class ClusterTls {

    private static final String ALGORITHM = "Ed25519";
    private static final char[] NO_PASSWORD = {};

    private final SSLContext context;

    /**
     * @param seeds 32 bytes each; the first is presented, all are accepted
     * @param onStranger runs when a peer presents another key
     */
    public ClusterTls(List<byte[]> seeds, Runnable onStranger) {
        try {
            List<KeyPair> pairs = new ArrayList<>();
            for (byte[] seed : seeds) pairs.add(keyPair(seed));
            KeyStore store = StoreContents.emptyStore();
            store.setKeyEntry(
                    "node", pairs.get(0).getPrivate(), NO_PASSWORD, new Certificate[] {selfSigned(pairs.get(0))});
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, NO_PASSWORD);
            TrustManager trust =
                    new PinnedKeys(pairs.stream().map(KeyPair::getPublic).toList(), onStranger);
            context = SSLContext.getInstance("TLSv1.3");
            context.init(keys.getKeyManagers(), new TrustManager[] {trust}, null);
        } catch (GeneralSecurityException | IOException missing) {
            throw new IllegalStateException("this JVM has no TLS 1.3 with " + ALGORITHM, missing);
        }
    }

    public SSLEngine serverEngine() {
        SSLEngine engine = engine(false);
        engine.setNeedClientAuth(true);
        return engine;
    }

    public SSLEngine clientEngine() {
        return engine(true);
    }

    private SSLEngine engine(boolean isClient) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(isClient);
        engine.setEnabledProtocols(new String[] {"TLSv1.3"});
        return engine;
    }

    /**
     * The JDK derives a public key only while generating a pair, so the seed is passed as the generator's randomness.
     */
    private static KeyPair keyPair(byte[] seed) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
        generator.initialize(NamedParameterSpec.ED25519, new SecureRandom() {
            private static final long serialVersionUID = 1;

            @Override
            public void nextBytes(byte[] bytes) {
                System.arraycopy(seed, 0, bytes, 0, bytes.length);
            }
        });
        KeyPair pair = generator.generateKeyPair();
        if (!Arrays.equals(seed, ((EdECPrivateKey) pair.getPrivate()).getBytes().orElse(null)))
            throw new KeyException("the generator has not taken the seed as the private key");
        return pair;
    }

    /** X.509 version 1, with RFC 5280's date for "no end": only an envelope for the key. */
    private static Certificate selfSigned(KeyPair pair) throws GeneralSecurityException {
        byte[] algorithm = Der.algorithmOf(pair.getPublic());
        byte[] name = new X500Principal("CN=Akkord node").getEncoded();
        byte[] validity = Der.of(
                Der.SEQUENCE,
                Der.of(Der.UTC_TIME, "700101000000Z".getBytes(UTF_8)),
                Der.of(Der.GENERALIZED_TIME, "99991231235959Z".getBytes(UTF_8)));
        byte[] serial = Der.of(Der.INTEGER, new byte[] {1});
        byte[] body = Der.of(
                Der.SEQUENCE,
                serial,
                algorithm,
                name,
                validity,
                name,
                pair.getPublic().getEncoded());
        Signature signature = Signature.getInstance(ALGORITHM);
        signature.initSign(pair.getPrivate());
        signature.update(body);
        byte[] whole = Der.of(Der.SEQUENCE, body, algorithm, Der.of(Der.BIT_STRING, new byte[] {0}, signature.sign()));
        return CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(whole));
    }

    /** The handshake itself shows that the other side has the private half. */
    private record PinnedKeys(List<PublicKey> accepted, Runnable onStranger) implements X509TrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (accepted.contains(chain[0].getPublicKey())) return;
            onStranger.run();
            throw new CertificateException("the other side does not have this cluster's secret");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
