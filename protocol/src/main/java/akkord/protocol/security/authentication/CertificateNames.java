package akkord.protocol.security.authentication;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/** Maps the subjects of certificates to user names. */
public final class CertificateNames {

    private final SslPrincipalMapper rules;

    /** @throws IllegalArgumentException {@code ssl.principal.mapping.rules} is ill-formed */
    public CertificateNames(String rules) {
        try {
            this.rules = SslPrincipalMapper.fromRules(rules);
        } catch (IllegalArgumentException illFormed) {
            throw new IllegalArgumentException("ssl.principal.mapping.rules: " + illFormed.getMessage(), illFormed);
        }
    }

    Identity of(SSLSession session) {
        X509Certificate certificate;
        try {
            certificate = (X509Certificate) session.getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException hasShownNone) {
            return Identity.ANONYMOUS;
        }
        // A resumed session skips the handshake's check of the expiry.
        if (certificate.getNotAfter().toInstant().isBefore(Instant.now()))
            throw new AuthenticationException("the certificate has expired");
        String subject = certificate.getSubjectX500Principal().getName();
        try {
            return Identity.of(rules.getName(subject));
        } catch (IOException noRule) {
            throw new AuthenticationException(
                    "no rule of ssl.principal.mapping.rules fits " + AuthenticationException.quoted(subject));
        }
    }
}
