package akkord.protocol.services.sql;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.config.TopicName;
import akkord.protocol.grpc.engine.RunStatementOrBuilder;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.sql.live.NamedQueries;
import java.util.concurrent.CompletionStage;

/**
 * Says which topics for errors a statement reads with the node's rights. A named query reads its own. Another statement at rest
 * may read one that a query has created for itself, if its caller may read all topics that this query has read.
 */
record ErrorsAccess(NamedQueries queries, RunStatementOrBuilder statement, Rights rights) {

    /** Whether the statement may need the node's rights for the topic. */
    boolean applies(String topic) {
        if (statement.hasLive()) return isOwn(topic);
        return topic.startsWith(TopicName.LIVE_ERRORS_PREFIX) && !rights.allows(Operation.READ, Resource.topic(topic));
    }

    /**
     * Fails unless the statement may read the topic, to which this {@link #applies}. Call it after the topic's end is known, so that no
     * record of a later text of the query is read.
     */
    CompletionStage<?> check(String topic) {
        if (isOwn(topic)) return completedFuture(topic);
        return queries.topicsShownIn(topic).thenAccept(shown -> {
            if (shown.filter(topics ->
                            topics.stream().allMatch(source -> rights.allows(Operation.READ, Resource.topic(source))))
                    .isEmpty()) rights.require(Operation.READ, Resource.topic(topic));
        });
    }

    private boolean isOwn(String topic) {
        return statement.getTarget().hasErrors()
                && statement.getTarget().getErrors().getName().equals(topic)
                && !statement.getRequest().getDescribeOnly();
    }
}
