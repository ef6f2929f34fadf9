package akkord.protocol.door.kafka.handler;

import akkord.protocol.controller.ControllerCommand.TopicResult;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Holds back the answer to a change until this node's metadata shows it: the controller's answer and its news come
 * by different ways, and a client that asks the same node next must not be shown what was before.
 */
public final class ShownChanges {

    private final NodeState context;
    private final Duration atMost;

    /** @param atMost how long a client is kept waiting for the news; then it is answered all the same */
    public ShownChanges(NodeState context, Duration atMost) {
        this.context = context;
        this.atMost = atMost;
    }

    /** Completes with {@code results}, never exceptionally. */
    public CompletionStage<TopicResults> shown(TopicResults results) {
        long version =
                results.results().stream().mapToLong(TopicResult::version).max().orElse(0);
        return context.metadata()
                .await(image -> image.version() >= version, atMost)
                .handle((image, tooLong) -> results);
    }
}
