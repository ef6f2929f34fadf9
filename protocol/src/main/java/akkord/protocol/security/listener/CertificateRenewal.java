package akkord.protocol.security.listener;

import akkord.protocol.security.tls.TlsContexts;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Each run reloads the key and trust stores of all listeners. Logs each change, and each distinct error once. */
public final class CertificateRenewal implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewal.class);

    private final NodeSecurity security;
    private final Map<String, String> troubles = new ConcurrentHashMap<>();

    public CertificateRenewal(NodeSecurity security) {
        this.security = security;
    }

    @Override
    public void run() {
        for (ListenerSecurity listener : security.all()) listener.tls().ifPresent(tls -> reload(listener.name(), tls));
    }

    private void reload(String listener, TlsContexts tls) {
        try {
            if (tls.reload(Instant.now()))
                LOG.info(
                        "listener {} has read its changed stores, and shows {}",
                        listener,
                        TlsContexts.describe(tls.current().certificates().get(0)));
            troubles.remove(listener);
        } catch (RuntimeException unusable) {
            String why = String.valueOf(unusable.getMessage());
            if (!why.equals(troubles.put(listener, why)))
                LOG.warn("listener {} keeps its former certificates: {}", listener, why);
        }
    }
}
