package akkord.sharding.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.Done;
import akka.actor.BootstrapSetup;
import akka.actor.Cancellable;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.DeclaredListeners;
import akkord.protocol.config.SecurityProtocol;
import akkord.protocol.config.TextFile;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.net.ListenerUrl;
import akkord.protocol.security.authentication.ClusterSecret;
import akkord.protocol.security.listener.CertificateRenewal;
import akkord.protocol.security.listener.NodeSecurity;
import akkord.sharding.node.NodeStop.Step;
import akkord.sharding.settings.NodeSettings;
import akkord.sharding.settings.SettingsException;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Determines the security of a starting node's ports before any of them is opened. */
final class PortSecurity {

    private static final Logger LOG = LoggerFactory.getLogger(PortSecurity.class);
    private static final String SECRET = "akkord.cluster.secret";
    private static final String SECRET_FILE = "akkord.cluster.secret-file";
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private PortSecurity() {}

    /**
     * @param isAlone whether the node knows of no other one
     * @throws SettingsException if a store or a setting cannot be used, or the cluster's secret is missing
     */
    static NodeSecurity read(
            NodeSettings settings,
            BrokerSettings broker,
            Config effective,
            boolean isAlone,
            MetadataCache metadata,
            Clock clock) {
        try {
            Optional<ClusterSecret> secret = givenSecret(effective)
                    .map(text -> ClusterSecret.of(text, clock))
                    .or(() -> drawnSecret(broker, isAlone, clock));
            String[] optional = settings.optionalPorts().values().stream()
                    .flatMap(List::stream)
                    .map(ListenerUrl::name)
                    .toArray(String[]::new);
            return NodeSecurity.of(
                    broker, effective, secret, () -> metadata.image().security(), optional);
        } catch (IllegalArgumentException unusable) {
            throw new SettingsException(String.valueOf(unusable.getMessage()), unusable);
        }
    }

    static Optional<String> givenSecret(Config effective) {
        String text = effective.getString(SECRET);
        String file = effective.getString(SECRET_FILE).strip();
        if (file.isEmpty()) return text.isEmpty() ? Optional.empty() : Optional.of(text);
        if (!text.isEmpty())
            throw new SettingsException(SECRET + " and " + SECRET_FILE + " are both set: leave one out");
        try {
            byte[] bytes = Files.readAllBytes(Path.of(file));
            // Up to 0.4.0 this mark was part of the secret, so dropping it would lock the node out of its cluster.
            if (new String(bytes, UTF_8).startsWith(BYTE_ORDER_MARK))
                throw new SettingsException(SECRET_FILE + ": " + file
                        + " begins with a byte-order mark: save it as UTF-8 without one. If nodes have run with this file,"
                        + " the mark is part of their secret: keep it with `(echo; cat OLD) > NEW`");
            return Optional.of(TextFile.decode(file, bytes));
        } catch (IOException unreadable) {
            throw new SettingsException(SECRET_FILE + ": cannot read " + file + ": " + unreadable, unreadable);
        }
    }

    /**
     * Generates a random secret for a single secured node. The cluster port grants full access, so it must never be
     * more open than the client ports.
     */
    private static Optional<ClusterSecret> drawnSecret(BrokerSettings broker, boolean isAlone, Clock clock) {
        DeclaredListeners declared = new DeclaredListeners(broker::text);
        boolean isOpen = declared.protocol(declared.interBroker()) == SecurityProtocol.PLAINTEXT
                && declared.protocol(DeclaredListeners.GRPC) == SecurityProtocol.PLAINTEXT
                && !broker.isSet("authorizer.class.name");
        if (isOpen) return Optional.empty();
        if (!isAlone)
            throw new SettingsException("nodes with TLS, SASL or ACLs know each other by a secret: make one with"
                    + " `openssl rand -hex 32 > cluster.secret`, and name that file in " + SECRET_FILE
                    + " on every node");
        LOG.info("no other node can join this one until both are given the same {}", SECRET_FILE);
        return Optional.of(ClusterSecret.temporary(clock));
    }

    /** With a secret, all that Akka sends among nodes goes by mutual TLS: membership, the journal, the controller, groups, pulses. */
    static ActorSystemSetup akkaSetup(NodeSecurity security, BootstrapSetup bootstrap, Config akka) {
        if (security.secret().isEmpty()) return ActorSystemSetup.create(bootstrap.withConfig(akka));
        Config encrypted = akka.withValue("akka.remote.artery.transport", ConfigValueFactory.fromAnyRef("tls-tcp"));
        ClusterPortTls engines =
                new ClusterPortTls(security.secret().orElseThrow(), akka.getInt("akkord.cluster.handshakes-max"));
        return ActorSystemSetup.create(
                bootstrap.withConfig(encrypted), SSLEngineProviderSetup.create(system -> engines));
    }

    static void renewCertificates(ActorSystem<?> system, NodeSecurity security, Config effective) {
        if (security.all().stream().allMatch(listener -> listener.tls().isEmpty())) return;
        Duration interval = effective.getDuration("akkord.tls.reload-interval");
        Cancellable renewal = system.scheduler()
                .scheduleWithFixedDelay(
                        interval,
                        interval,
                        new CertificateRenewal(security),
                        system.dispatchers().lookup(DispatcherSelector.blocking()));
        NodeStop.at(system, Step.CLOSE_DOORS, "renewal of certificates", () -> {
            renewal.cancel();
            return CompletableFuture.completedFuture(Done.getInstance());
        });
    }
}
