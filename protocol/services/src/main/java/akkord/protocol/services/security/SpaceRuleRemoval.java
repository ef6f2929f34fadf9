package akkord.protocol.services.security;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.config.TopicName;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.ListMqttRulesRequest;
import akkord.protocol.grpc.v1.Mqtt;
import akkord.protocol.grpc.v1.MqttRule;
import akkord.protocol.grpc.v1.RemoveMqttRuleRequest;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Principals;
import akkord.protocol.time.Stages;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Removes a user's rules for topic filters, which are kept in MQTT's state topic and not by the controller.
 *
 * @param mqtt the service with the node's own rights
 */
public record SpaceRuleRemoval(MetadataCache metadata, Supplier<Mqtt> mqtt) {

    CompletionStage<?> remove(String user) {
        return remove(user, rule -> true, "the user is removed");
    }

    /** The rules that allow may stand for imported topic permissions, which grant nothing without a permission. */
    CompletionStage<?> removeAllowing(String user) {
        return remove(user, rule -> !rule.getDeny(), "the user's permissions are removed");
    }

    /** @param done what a failure has not undone */
    private CompletionStage<?> remove(String user, Predicate<MqttRule> chosen, String done) {
        return completedFuture(user)
                .thenCompose(this::find)
                .thenCompose(rules -> remove(rules.stream().filter(chosen).toList()))
                .exceptionally(failure -> {
                    throw new RefusedException(
                            ErrorCode.UNKNOWN_SERVER_ERROR,
                            done + ", but its rules for topic filters may remain ("
                                    + Stages.cause(failure).getMessage()
                                    + "): remove them with `akkord space rule remove`");
                });
    }

    private CompletionStage<List<MqttRule>> find(String user) {
        String principal = Caller.USER_PREFIX + user;
        if (Principals.isShared(principal)
                || metadata.image().topic(TopicName.MQTT_STATE).isEmpty()) return completedFuture(List.of());
        return mqtt.get()
                .listRules(ListMqttRulesRequest.getDefaultInstance())
                .thenApply(all -> all.getRulesList().stream()
                        .filter(rule -> rule.getPrincipal().equals(principal))
                        .toList());
    }

    private CompletionStage<?> remove(List<MqttRule> rules) {
        CompletionStage<?> removed = completedFuture(rules);
        for (MqttRule rule : rules)
            removed = removed.thenCompose(before -> mqtt.get()
                    .removeRule(RemoveMqttRuleRequest.newBuilder()
                            .setPrincipal(rule.getPrincipal())
                            .setFilter(rule.getFilter())
                            .build()));
        return removed;
    }
}
