package akkord.protocol.door.kafka.cluster;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.NodeImage;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;

/** The cluster's {@link FeatureLevel} in the words of KIP-584. Each of Kafka's own features has one version here. */
final class FeatureLevels {

    /** The request kinds and versions of Apache Kafka 4.3. */
    private static final int METADATA = 30;

    private static final Map<String, Integer> OFFERED = Map.of(
            "metadata.version", METADATA,
            "group.version", 1,
            "share.version", 1,
            "streams.version", 1,
            "transaction.version", NodeImage.TRANSACTION_VERSION);

    /** Of no concern to clients and always in effect, but {@code kafka-features upgrade --release-version} asks for them. */
    private static final Map<String, Integer> IMPLIED =
            Map.of("kraft.version", 1, "eligible.leader.replicas.version", 1);

    private FeatureLevels() {}

    static void tell(ApiVersionsResponseData response, int level) {
        supported(response, FeatureLevel.NAME, FeatureLevel.FIRST, FeatureLevel.NEWEST);
        finalized(response, FeatureLevel.NAME, level);
        OFFERED.forEach((name, version) -> {
            supported(response, name, version, version);
            finalized(response, name, version);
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
        Integer offered = OFFERED.getOrDefault(name, IMPLIED.get(name));
        if (offered == null)
            throw new RefusedException(
                    ErrorCode.INVALID_UPDATE_VERSION,
                    "there is no feature " + name + ": Akkord is upgraded by " + FeatureLevel.NAME);
        if (version != offered)
            throw new RefusedException(
                    ErrorCode.INVALID_UPDATE_VERSION, "Akkord has only version " + offered + " of " + name);
        return present;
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
