package akkord.protocol.security.listener;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.ListenerConfig;
import akkord.protocol.config.SecurityProtocol;
import akkord.protocol.security.authentication.AuthenticationBounds;
import akkord.protocol.security.authentication.Authenticator;
import akkord.protocol.security.authentication.ClusterSecret;
import akkord.protocol.security.tls.TlsContexts;
import akkord.protocol.security.tls.TlsEngine;
import akkord.protocol.security.tls.TlsSettings;
import java.util.Optional;

/**
 * What one listener asks of connections.
 *
 * @param name in capitals
 * @param tls present where the protocol is encrypted
 * @param secret present where nodes have to show that they are nodes
 */
public record ListenerSecurity(
        String name,
        SecurityProtocol protocol,
        Optional<TlsContexts> tls,
        TlsEngine engine,
        Authenticator authenticator,
        Optional<ClusterSecret> secret,
        ListenerConfig settings,
        AuthenticationBounds bounds) {

    /** Everybody may come in, as nobody in particular. */
    public static final ListenerSecurity OPEN = new ListenerSecurity(
            "PLAINTEXT",
            SecurityProtocol.PLAINTEXT,
            Optional.empty(),
            TlsEngine.JDK,
            Authenticator.NONE,
            Optional.empty(),
            ListenerConfig.of(BrokerSettings.DEFAULTS),
            AuthenticationBounds.UNUSED);

    /** Whether nobody comes in without a login or a certificate. */
    public boolean authenticates() {
        return protocol.hasSasl()
                || tls.filter(keys -> keys.settings().clientCertificate() == TlsSettings.ClientCertificate.REQUIRED)
                        .isPresent();
    }
}
