package akkord.protocol.security.authentication;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jose4j.http.Get;
import org.jose4j.http.Response;
import org.jose4j.http.SimpleGet;
import org.jose4j.http.SimpleResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches the key set (RFC 7517) of a tokens' issuer, from a file or a server; after a failure it leaves that alone for a while. */
final class SigningKeys implements SimpleGet {

    private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);
    private static final int OK = 200;

    private final Duration timeout;
    private final Duration backoff;
    private final Supplier<List<X509Certificate>> authorities;
    private long retryAtNanos = System.nanoTime();

    SigningKeys(Duration timeout, Duration backoff, Supplier<List<X509Certificate>> authorities) {
        this.timeout = timeout;
        this.backoff = backoff;
        this.authorities = authorities;
    }

    @Override
    public synchronized SimpleResponse get(String address) throws IOException {
        if (System.nanoTime() - retryAtNanos < 0) throw new IOException("it has failed a moment ago");
        try {
            return fetch(URI.create(address));
        } catch (IOException failed) {
            retryAtNanos = System.nanoTime() + backoff.toNanos();
            LOG.warn("cannot get the keys for tokens from {}: {}", address, failed.toString());
            throw failed;
        }
    }

    private SimpleResponse fetch(URI address) throws IOException {
        if (address.getScheme().equals("file"))
            return new Response(OK, "OK", Map.of(), Files.readString(Path.of(address)));
        Get get = new Get();
        get.setConnectTimeout((int) timeout.toMillis());
        get.setReadTimeout((int) timeout.toMillis());
        get.setRetries(0);
        if (address.getScheme().equals("https")) get.setTrustedCertificates(authorities.get());
        return get.get(address.toString());
    }
}
