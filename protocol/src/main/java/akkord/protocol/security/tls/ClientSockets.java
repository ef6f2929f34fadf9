package akkord.protocol.security.tls;

import akkord.protocol.security.pem.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;

/** TLS sockets for calls to other services. */
public final class ClientSockets {

    private ClientSockets() {}

    /** Returns sockets that trust the JVM's default authorities and those in the PEM text, which may be empty. */
    public static SSLSocketFactory alsoTrusting(String pem) throws IOException {
        try {
            KeyStore noKeys = StoreContents.emptyStore();
            List<Certificate> authorities =
                    new ArrayList<>(TlsMaterial.of(noKeys, new char[0], null).authorities());
            if (!pem.isBlank()) authorities.addAll(Pem.certificates(pem));
            KeyStore trusted = StoreContents.emptyStore();
            for (Certificate authority : authorities)
                trusted.setCertificateEntry("authority-" + trusted.size(), authority);
            return TlsMaterial.of(noKeys, new char[0], trusted).context().getSocketFactory();
        } catch (GeneralSecurityException unusable) {
            throw new IOException("cannot read the certificate authorities: " + unusable.getMessage(), unusable);
        }
    }
}
