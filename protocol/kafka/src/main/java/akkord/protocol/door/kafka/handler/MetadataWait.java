package akkord.protocol.door.kafka.handler;

import akkord.protocol.controller.ControllerCommand.TopicResult;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Delays the response to a change until this node's metadata includes it. The controller's reply and the metadata
 * update arrive separately, and the client's next request to this node must not see the old state.
 */
public final class MetadataWait {

    private final NodeState context;
    private final Duration atMost;

    /** @param atMost how long to wait for the metadata update before responding anyway */
    public MetadataWait(NodeState context, Duration atMost) {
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
