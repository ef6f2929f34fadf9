package akkord.protocol.door.kafka.cluster;

import akkord.protocol.controller.FeatureUpgrade;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Failures;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData.UpdatableFeatureResult;

/** Raises the cluster's feature level to what the named features need: all of them, or none. */
final class UpdateFeaturesHandler implements RequestHandler<UpdateFeaturesRequestData> {

    private static final byte UPGRADE = 1;
    private static final int ONE_RESULT_FROM = 2;

    private final ClusterContext context;

    UpdateFeaturesHandler(ClusterContext context) {
        this.context = context;
    }

    @Override
    public void handle(Call call, UpdateFeaturesRequestData request) {
        CompletableFuture.completedFuture(request)
                .thenApply(this::wantedLevel)
                .thenCompose(level ->
                        FeatureUpgrade.to(level, request.validateOnly(), context.metadata(), context.controller()))
                .whenComplete((shown, fault) ->
                        call.answer(fault == null ? done(request, call.version()) : refused(Failures.refusal(fault))));
    }

    private int wantedLevel(UpdateFeaturesRequestData request) {
        int present = context.metadata().image().featureLevel();
        int wanted = present;
        for (FeatureUpdateKey update : request.featureUpdates()) {
            int level = FeatureLevels.levelFor(update.feature(), update.maxVersionLevel(), present);
            // A downgrade: the upgrade refuses it, and with it the whole request.
            if (level < present) return level;
            if (level > present && update.upgradeType() != UPGRADE)
                throw new RefusedException(
                        ErrorCode.INVALID_UPDATE_VERSION, "a downgrade cannot raise " + update.feature());
            wanted = Math.max(wanted, level);
        }
        return wanted;
    }

    private static UpdateFeaturesResponseData done(UpdateFeaturesRequestData request, int version) {
        UpdateFeaturesResponseData response = new UpdateFeaturesResponseData().setErrorMessage(null);
        if (version < ONE_RESULT_FROM)
            for (FeatureUpdateKey update : request.featureUpdates())
                response.results()
                        .add(new UpdatableFeatureResult()
                                .setFeature(update.feature())
                                .setErrorMessage(null));
        return response;
    }

    private static UpdateFeaturesResponseData refused(Refusal why) {
        return new UpdateFeaturesResponseData()
                .setErrorCode(why.code().number())
                .setErrorMessage(why.message());
    }
}
