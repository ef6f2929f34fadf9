package akkord.protocol.security.tls;

import akkord.protocol.security.pem.KeyPairs;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Keys and trusted authorities as they were at one moment.
 *
 * @param context of the JDK, made of both
 * @param certificates one for each private key
 */
public record TlsMaterial(
        KeyManagerFactory keys, TrustManagerFactory trust, SSLContext context, List<X509Certificate> certificates) {

    /** @param trustStore null for the JVM's default trust store */
    static TlsMaterial of(KeyStore keyStore, char[] keyPassword, @Nullable KeyStore trustStore)
            throws GeneralSecurityException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (String alias : Collections.list(keyStore.aliases()))
            if (keyStore.getKey(alias, keyPassword) instanceof PrivateKey key
                    && keyStore.getCertificate(alias) instanceof X509Certificate certificate) {
                KeyPairs.check(key, certificate);
                certificates.add(certificate);
            }
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(keyStore, keyPassword);
        TrustManagerFactory trust = trusting(trustStore);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return new TlsMaterial(keys, trust, context, List.copyOf(certificates));
    }

    /** The certificate authorities in the trust store. */
    public List<X509Certificate> authorities() {
        return List.of(((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers());
    }

    private static TrustManagerFactory trusting(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return trust;
    }
}
