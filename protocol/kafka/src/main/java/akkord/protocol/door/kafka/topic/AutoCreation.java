package akkord.protocol.door.kafka.topic;

import akkord.protocol.config.TopicName;
import akkord.protocol.controller.ControllerCommand.CreateTopics;
import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.controller.ControllerCommand.TopicResult;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import io.netty.util.concurrent.EventExecutor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.Errors;

/** Creates the missing topics that a Metadata request names. */
final class AutoCreation {

    private static final int DEFAULT = -1;

    /** A Metadata request has no timeout, and holds up the later requests on its connection. */
    private static final int METADATA_TIMEOUT_MILLIS = 10_000;

    private final TopicContext context;
    private final TopicReadiness readiness;

    AutoCreation(TopicContext context, TopicReadiness readiness) {
        this.context = context;
        this.readiness = readiness;
    }

    boolean isAllowed(boolean byClient) {
        return byClient && context.settings().autoCreateTopics();
    }

    /** Completes when the new topics are ready, with the errors of those that could not be created. */
    CompletionStage<Map<String, Errors>> create(List<String> names, Rights rights, EventExecutor timer) {
        Map<String, Errors> failures = new HashMap<>();
        for (String name : names)
            if (!rights.sees(Resource.topic(name)) || !rights.authorizeCreation(name))
                failures.put(name, Errors.TOPIC_AUTHORIZATION_FAILED);
        List<NewTopic> topics = names.stream()
                .distinct()
                .filter(name -> TopicName.refusal(name).isEmpty() && !failures.containsKey(name))
                .map(name -> new NewTopic(name, DEFAULT, DEFAULT, List.of(), Map.of(), false))
                .toList();
        if (topics.isEmpty()) return CompletableFuture.completedFuture(failures);
        return context.controller()
                .<TopicResults>ask(replyTo -> new CreateTopics(topics, false, replyTo))
                .thenCompose(results -> whenServing(results, failures, timer));
    }

    private CompletionStage<Map<String, Errors>> whenServing(
            TopicResults results, Map<String, Errors> failures, EventExecutor timer) {
        long version = 0;
        for (TopicResult result : results.results()) {
            version = Math.max(version, result.version());
            if (result.why() != null && result.name() != null)
                failures.put(result.name(), error(result.why().code()));
        }
        List<String> names = results.results().stream()
                .map(TopicResult::name)
                .filter(name -> name != null)
                .toList();
        return readiness.await(version, names, METADATA_TIMEOUT_MILLIS, timer).thenApply(done -> failures);
    }

    /** If the topic was created concurrently, a retriable error makes the client ask again. */
    private static Errors error(ErrorCode code) {
        return code == ErrorCode.TOPIC_ALREADY_EXISTS ? Errors.LEADER_NOT_AVAILABLE : Errors.forCode(code.number());
    }
}
