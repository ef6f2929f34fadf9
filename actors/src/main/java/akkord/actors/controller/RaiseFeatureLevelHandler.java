package akkord.actors.controller;

import akkord.actors.controller.ControllerEvent.FeatureLevelRaised;
import akkord.protocol.controller.ControllerCommand.FeatureLevelResult;
import akkord.protocol.controller.ControllerCommand.RaiseFeatureLevel;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.FeatureLevel;

/** Finishes a rolling upgrade. The cluster then uses formats that older nodes cannot read, and refuses such nodes. */
final class RaiseFeatureLevelHandler implements CommandHandler<RaiseFeatureLevel, FeatureLevelResult> {

    @Override
    public Decision<FeatureLevelResult> decide(ControllerState state, RaiseFeatureLevel command) {
        Refusal why = FeatureLevel.upgradeRefusal(state.nodes().values(), command.level())
                .orElse(null);
        boolean changes = why == null && command.level() > state.featureLevel();
        return new Decision<>(changes ? new FeatureLevelRaised(command.level()) : null, new FeatureLevelResult(why));
    }
}
