package akkord.sharding.node.snapshot;

import akkord.persistence.store.FolderStore;
import akkord.protocol.grpc.v1.DescribeFeaturesRequest;
import akkord.protocol.grpc.v1.FeaturesMethods;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.services.mirror.MirroredSite;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ClientSecurity;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.snapshot.PeriodicSnapshot;
import akkord.sharding.snapshot.SnapshotStorage;
import akkord.sharding.snapshot.SnapshotWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;

/** This node's snapshot of the site that a mirror covers, in its data folder. */
record SiteSnapshot(SnapshotContext context, String mirror, String sourceClusterId)
        implements PeriodicSnapshot.Cluster {

    static final String FOLDER = "mirror-sites";

    /** So many nodes each keep a snapshot, so that one of them may be lost. */
    private static final int COPIES = 2;

    private static final Duration PROBE_WITHIN = Duration.ofSeconds(10);

    /** A later mirror of the same name may have another source. */
    String folderName() {
        return mirror + "@" + sourceClusterId.replaceAll("[^\\w-]", "_");
    }

    SnapshotStorage files() {
        return new StoredFiles(new FolderStore(context.dataFolder(), FOLDER + "/"), folderName() + "/", () -> {});
    }

    /** The mirror may have begun to copy a topic before it covered the site. */
    private boolean isMirrored(String topic) {
        return !MirroredSite.isInSnapshot(topic)
                || context.metadata()
                        .image()
                        .topic(topic)
                        .filter(here -> here.isOfMirror(mirror))
                        .isPresent();
    }

    PeriodicSnapshot periodic() {
        SnapshotWriter.Rules rules = new SnapshotWriter.Rules(
                sourceClusterId, topic -> isMirrored(topic.getName()), Long.MAX_VALUE, Duration.ofMinutes(1));
        return new PeriodicSnapshot(
                new SnapshotWriter(files(), rules),
                this,
                problem -> context.warn("the snapshot of the site of mirror " + mirror + " " + problem));
    }

    @Override
    public boolean isDue() {
        MetadataImage image = context.metadata().image();
        MirrorImage now = image.mirrors().get(mirror);
        return now != null
                && now.state() == MirrorImage.State.RUNNING
                && image.nodes().values().stream()
                                .filter(node -> node.status() != NodeStatus.DOWN && node.id() < context.nodeId())
                                .count()
                        < COPIES;
    }

    @Override
    public AkkordClient connect() throws IOException, InterruptedException {
        MirrorImage now = context.metadata().image().mirrors().get(mirror);
        MirroredSite site = now == null ? null : context.mirrors().site(now).orElse(null);
        if (site == null) throw new IOException("mirror " + mirror + " covers no site");
        String problem = "";
        for (String server : site.servers().split(",", -1)) {
            try (AkkordClient probe = new AkkordClient(
                    ServerAddress.parse(server.trim()), SnapshotContext.ANSWER_WITHIN, security(site))) {
                int level = probe.call(
                                FeaturesMethods.DESCRIBE, DescribeFeaturesRequest.getDefaultInstance(), PROBE_WITHIN)
                        .getLevel();
                if (level < FeatureLevel.SERVED_MIN)
                    throw new IOException(
                            "the source needs feature level " + FeatureLevel.SERVED_MIN + ", and is at " + level);
                return probe.at(probe.server());
            } catch (ServerRefusedException refused) {
                problem = refused.getMessage();
            }
        }
        throw new IOException(problem);
    }

    /** The gRPC port gets the same TLS and login as the Kafka port. */
    private static ClientSecurity security(MirroredSite site) {
        Map<String, String> login = site.login();
        ClientSecurity security = login.isEmpty()
                ? ClientSecurity.NONE
                : ClientSecurity.NONE.withPassword(
                        login.getOrDefault("username", ""), login.getOrDefault("password", ""));
        security = site.tokens().map(security::withToken).orElse(security);
        UnaryOperator<String> property = name -> site.properties().getOrDefault(name, "");
        if (!property.apply("security.protocol").trim().toUpperCase(Locale.ROOT).endsWith("SSL")) return security;
        String authorities = property.apply("ssl.truststore.certificates");
        security = authorities.isEmpty() ? security.withTls() : security.withAuthoritiesText(authorities);
        String key = property.apply("ssl.keystore.key");
        return key.isEmpty()
                ? security
                : security.withCertificateText(
                        property.apply("ssl.keystore.certificate.chain"), key, property.apply("ssl.key.password"));
    }
}
