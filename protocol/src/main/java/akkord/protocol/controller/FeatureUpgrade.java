package akkord.protocol.controller;

import akkord.protocol.controller.ControllerCommand.FeatureLevelResult;
import akkord.protocol.controller.ControllerCommand.RaiseFeatureLevel;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Raises the cluster's feature level, for either door. */
public final class FeatureUpgrade {

    private static final Duration SHOWN_WITHIN = Duration.ofSeconds(10);

    private FeatureUpgrade() {}

    /**
     * Completes when this node uses that level or, with {@code validateOnly}, could. Fails with a {@link
     * RefusedException}, or like {@link ControllerAccess#ask}.
     */
    public static CompletionStage<?> to(
            int level, boolean validateOnly, MetadataCache metadata, ControllerAccess controller) {
        MetadataImage image = metadata.image();
        Optional<Refusal> refusal = FeatureLevel.upgradeRefusal(image.nodes().values(), level);
        if (refusal.isPresent()) return CompletableFuture.failedFuture(new RefusedException(refusal.get()));
        if (validateOnly || level == image.featureLevel()) return CompletableFuture.completedFuture(image);
        return controller
                .<FeatureLevelResult>ask(replyTo -> new RaiseFeatureLevel(level, replyTo))
                .thenCompose(result -> {
                    if (result.why() != null) throw new RefusedException(result.why());
                    return metadata.await(shown -> shown.featureLevel() >= level, SHOWN_WITHIN);
                });
    }
}
