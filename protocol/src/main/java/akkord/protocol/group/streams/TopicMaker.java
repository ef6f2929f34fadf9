package akkord.protocol.group.streams;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Creates the internal topics of Kafka Streams applications. */
@FunctionalInterface
public interface TopicMaker {

    /** Creates nothing and reports success. */
    TopicMaker NONE = topics -> CompletableFuture.completedFuture(Map.of());

    /**
     * Completes with the error for each topic that could not be created; an existing topic counts as created. Never
     * fails.
     */
    CompletionStage<Map<String, String>> make(List<InternalTopic> topics);
}
