package akkord.protocol.door.kafka.cluster;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.NodeImage;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;

/** The cluster's {@link FeatureLevel} in the words of KIP-584. Each of Kafka's own features has one version here, which comes with a level. */
final class FeatureLevels {

    /** The request kinds and versions of Apache Kafka 4.3. */
    private static final int METADATA = 30;

    private record Offer(int version, int fromLevel) {}

    private static final Map<String, Offer> OFFERED = Map.of(
            "metadata.version", new Offer(METADATA, FeatureLevel.FIRST),
            "group.version", new Offer(1, FeatureLevel.FIRST),
            "share.version", new Offer(1, FeatureLevel.FIRST),
            "streams.version", new Offer(1, Feature.STREAMS_GROUPS.level()),
            "transaction.version", new Offer(NodeImage.TRANSACTION_VERSION, Feature.TRANSACTIONS.level()));

    /** Of no concern to clients and always in effect, but {@code kafka-features upgrade --release-version} asks for them. */
    private static final Map<String, Offer> IMPLIED = Map.of(
            "kraft.version", new Offer(1, FeatureLevel.FIRST),
            "eligible.leader.replicas.version", new Offer(1, FeatureLevel.FIRST));

    private FeatureLevels() {}

    static void tell(ApiVersionsResponseData response, int level) {
        supported(response, FeatureLevel.NAME, FeatureLevel.FIRST, FeatureLevel.NEWEST);
        finalized(response, FeatureLevel.NAME, level);
        OFFERED.forEach((name, offer) -> {
            supported(response, name, offer.version(), offer.version());
            if (level >= offer.fromLevel()) finalized(response, name, offer.version());
        });
        // Clients cache the features until they see a higher epoch.
        response.setFinalizedFeaturesEpoch(level);
    }

    /**
     * The level that a cluster at {@code present} has to go to for that version of a feature.
     *
     * @throws RefusedException if no level has that version
     */
    static int levelFor(String name, int version, int present) {
        if (name.equals(FeatureLevel.NAME)) return version;
        Offer offer = OFFERED.getOrDefault(name, IMPLIED.get(name));
        if (offer == null)
            throw new RefusedException(
                    ErrorCode.INVALID_UPDATE_VERSION,
                    "there is no feature " + name + ": Akkord is upgraded by " + FeatureLevel.NAME);
        if (version != offer.version())
            throw new RefusedException(
                    ErrorCode.INVALID_UPDATE_VERSION, "Akkord has only version " + offer.version() + " of " + name);
        return Math.max(present, offer.fromLevel());
    }

    private static void supported(ApiVersionsResponseData response, String name, int min, int max) {
        response.supportedFeatures()
                .add(new SupportedFeatureKey()
                        .setName(name)
                        .setMinVersion((short) min)
                        .setMaxVersion((short) max));
    }

    private static void finalized(ApiVersionsResponseData response, String name, int version) {
        response.finalizedFeatures()
                .add(new FinalizedFeatureKey()
                        .setName(name)
                        .setMinVersionLevel((short) version)
                        .setMaxVersionLevel((short) version));
    }
}
