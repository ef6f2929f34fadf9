package akkord.actors.controller;

import akkord.actors.controller.ControllerEvent.FeatureLevelRaised;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.config.TieredTopics;
import akkord.protocol.controller.ControllerCommand.FeatureLevelResult;
import akkord.protocol.controller.ControllerCommand.RaiseFeatureLevel;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.TopicImage;
import java.util.Comparator;
import java.util.Optional;

/** Finishes a rolling upgrade. The cluster then uses formats that older nodes cannot read, and refuses such nodes. */
final class RaiseFeatureLevelHandler implements CommandHandler<RaiseFeatureLevel, FeatureLevelResult> {

    private final ControllerRules rules;

    RaiseFeatureLevelHandler(ControllerRules rules) {
        this.rules = rules;
    }

    @Override
    public Decision<FeatureLevelResult> decide(ControllerState state, RaiseFeatureLevel command) {
        Refusal why = FeatureLevel.upgradeRefusal(state.nodes().values(), command.level())
                .or(() -> endsCompaction(state, command.level()))
                .orElse(null);
        boolean changes = why == null && command.level() > state.featureLevel();
        return new Decision<>(changes ? new FeatureLevelRaised(command.level()) : null, new FeatureLevelResult(why));
    }

    /** Earlier versions accepted {@code remote.storage.enable} and ignored it. A tiered topic is not compacted. */
    private Optional<Refusal> endsCompaction(ControllerState state, int level) {
        if (Feature.TIERED_STORAGE.isAllowedAt(state.featureLevel()) || !Feature.TIERED_STORAGE.isAllowedAt(level))
            return Optional.empty();
        return state.nodes().keySet().stream()
                .map(node -> settingsOf(node, state))
                .flatMap(settings -> state.topics().values().stream()
                        .filter(topic -> TieredTopics.overridesCompaction(topic.config(), settings)))
                .map(TopicImage::name)
                .min(Comparator.naturalOrder())
                .map(name -> new Refusal(
                        ErrorCode.INVALID_UPDATE_VERSION,
                        "feature level " + level + " would tier topic " + name
                                + ", which log.cleanup.policy compacts: keep it compacted with"
                                + " remote.storage.enable=false and remote.log.delete.on.disable=true,"
                                + " or tier it with cleanup.policy=delete"));
    }

    /** The controller's file stands in for that of the other node. */
    private BrokerSettings settingsOf(int node, ControllerState state) {
        LiveSettings settings = new LiveSettings(node, rules.settings());
        settings.update(state.nodeConfig());
        return settings.now();
    }
}
