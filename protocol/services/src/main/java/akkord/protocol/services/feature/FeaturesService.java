package akkord.protocol.services.feature;

import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.FeatureUpgrade;
import akkord.protocol.grpc.v1.DescribeFeaturesRequest;
import akkord.protocol.grpc.v1.DescribeFeaturesResponse;
import akkord.protocol.grpc.v1.Features;
import akkord.protocol.grpc.v1.UpgradeFeaturesRequest;
import akkord.protocol.grpc.v1.UpgradeFeaturesResponse;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tells the cluster's feature level, and raises it. */
public final class FeaturesService implements Features {

    private final MetadataCache metadata;
    private final ControllerAccess controller;

    public FeaturesService(MetadataCache metadata, ControllerAccess controller) {
        this.metadata = metadata;
        this.controller = controller;
    }

    @Override
    public CompletionStage<DescribeFeaturesResponse> describe(DescribeFeaturesRequest in) {
        MetadataImage image = metadata.image();
        DescribeFeaturesResponse.Builder response = DescribeFeaturesResponse.newBuilder()
                .setLevel(image.featureLevel())
                .setNewestLevel(FeatureLevel.NEWEST);
        for (Feature feature : Feature.values())
            response.addFeaturesBuilder().setDescription(feature.description()).setLevel(feature.level());
        for (NodeImage node : new TreeMap<>(image.nodes()).values())
            response.addNodesBuilder()
                    .setId(node.id())
                    .setStatus(node.status().name().toLowerCase(Locale.ROOT))
                    .setNewestLevel(node.featureLevelMax());
        return CompletableFuture.completedFuture(response.build());
    }

    @Override
    public CompletionStage<UpgradeFeaturesResponse> upgrade(UpgradeFeaturesRequest in) {
        return FeatureUpgrade.to(in.getLevel(), in.getValidateOnly(), metadata, controller)
                .thenApply(shown -> UpgradeFeaturesResponse.getDefaultInstance());
    }
}
