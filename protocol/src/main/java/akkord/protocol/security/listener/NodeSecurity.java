package akkord.protocol.security.listener;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.DeclaredListeners;
import akkord.protocol.config.ListenerConfig;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.authentication.AuthenticationBounds;
import akkord.protocol.security.authentication.ClusterSecret;
import akkord.protocol.security.tls.TlsEngine;
import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The security settings of a node's ports.
 *
 * @param kafka the listeners of Kafka's protocol, the inter-broker listener first
 */
public record NodeSecurity(List<ListenerSecurity> kafka, ListenerSecurity grpc) {

    public static final NodeSecurity OPEN = new NodeSecurity(List.of(ListenerSecurity.OPEN), ListenerSecurity.OPEN);

    /**
     * Reads every key store.
     *
     * @param config the whole configuration of the node
     * @param users supplies the current users
     * @throws IllegalArgumentException the settings cannot be used
     */
    public static NodeSecurity of(
            BrokerSettings broker, Config config, Optional<ClusterSecret> secret, Supplier<SecurityImage> users) {
        TlsEngine engine = TlsEngine.named(config.getString("akkord.tls.engine"));
        SecurityReader reader = new SecurityReader(AuthenticationBounds.of(config), engine, secret, users);
        DeclaredListeners declared = new DeclaredListeners(broker::text);
        String grpc = DeclaredListeners.GRPC;
        return new NodeSecurity(
                declared.names().stream()
                        .map(name -> reader.read(name, declared.protocol(name), ListenerConfig.of(broker, name)))
                        .toList(),
                reader.read(grpc, declared.protocol(grpc), ListenerConfig.of(broker, grpc, declared.interBroker())));
    }

    public ListenerSecurity interBroker() {
        return kafka.get(0);
    }

    /** Present if nodes must authenticate as nodes. */
    public Optional<ClusterSecret> secret() {
        return grpc.secret();
    }

    public List<ListenerSecurity> all() {
        return Stream.concat(kafka.stream(), Stream.of(grpc)).toList();
    }
}
