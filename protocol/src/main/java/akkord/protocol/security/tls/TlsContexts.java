package akkord.protocol.security.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** The newest keys and authorities of one listener or client. Connections keep those they began with. Any thread. */
public final class TlsContexts {

    private final TlsSettings settings;
    private StoreContents contents;
    private volatile TlsMaterial current;

    private TlsContexts(TlsSettings settings) {
        this.settings = settings;
        this.contents = StoreContents.read(settings);
        this.current = contents.open(settings);
    }

    /** @throws IllegalArgumentException if a store or a setting cannot be used */
    public static TlsContexts of(TlsSettings settings) {
        if (settings.protocols().isEmpty())
            throw new IllegalArgumentException("ssl.enabled.protocols must name TLSv1.2 or TLSv1.3");
        TlsContexts contexts = new TlsContexts(settings);
        // Names of cipher suites are checked when an engine is made.
        contexts.serverEngine();
        return contexts;
    }

    public TlsSettings settings() {
        return settings;
    }

    /** The same object until the stores have changed. */
    public TlsMaterial current() {
        return current;
    }

    /**
     * Reads the stores again, and returns whether they have changed.
     *
     * @throws IllegalArgumentException if the new contents cannot be used; the previous keys stay
     */
    public synchronized boolean reload(Instant now) {
        StoreContents found = StoreContents.read(settings);
        if (found.equals(contents)) return false;
        TlsMaterial renewed = found.open(settings);
        if (renewed.certificates().isEmpty() && !current.certificates().isEmpty())
            throw new IllegalArgumentException("the key store has no private key any more");
        for (X509Certificate certificate : renewed.certificates())
            if (!current.certificates().contains(certificate) && !isValid(certificate, now))
                throw new IllegalArgumentException(describe(certificate) + " is not valid now");
        contents = found;
        current = renewed;
        return true;
    }

    public static boolean isValid(X509Certificate certificate, Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    /** The certificate's subject and validity period, for messages. */
    public static String describe(X509Certificate certificate) {
        return "the certificate " + certificate.getSubjectX500Principal().getName() + " ("
                + certificate.getNotBefore().toInstant() + " to "
                + certificate.getNotAfter().toInstant() + ")";
    }

    public SSLEngine serverEngine() {
        SSLEngine engine = current.context().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(parameters(engine));
        switch (settings.clientCertificate()) {
            case REQUIRED -> engine.setNeedClientAuth(true);
            case REQUESTED -> engine.setWantClientAuth(true);
            case NONE -> {}
        }
        return engine;
    }

    public SSLEngine clientEngine(String host, int port) {
        SSLEngine engine = current.context().createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = parameters(engine);
        parameters.setEndpointIdentificationAlgorithm(settings.hostNameCheck());
        engine.setSSLParameters(parameters);
        return engine;
    }

    private SSLParameters parameters(SSLEngine engine) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(settings.protocols().toArray(String[]::new));
        if (!settings.cipherSuites().isEmpty())
            parameters.setCipherSuites(settings.cipherSuites().toArray(String[]::new));
        return parameters;
    }
}
