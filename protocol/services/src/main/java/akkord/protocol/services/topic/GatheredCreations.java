package akkord.protocol.services.topic;

import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.controller.ControllerCommand.TopicResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Sends the controller one request at a time, with the topics that were asked for meanwhile. Each request makes a new metadata image,
 * which costs every node time in proportion to the number of all topics. Any thread.
 */
final class GatheredCreations {

    /** A request ends with the topic that reaches this size, and then still fits a message between nodes. */
    private static final int REQUEST_CHARS = 32_000;

    private record Call(NewTopic topic, CompletableFuture<TopicResult> result) {}

    private final Function<List<NewTopic>, CompletionStage<List<TopicResult>>> controller;

    // Guarded by this.
    private final Deque<Call> waiting = new ArrayDeque<>(0);
    private boolean isSending;

    /** @param controller gives a result for each topic, in order */
    GatheredCreations(Function<List<NewTopic>, CompletionStage<List<TopicResult>>> controller) {
        this.controller = controller;
    }

    CompletionStage<TopicResult> create(NewTopic topic) {
        Call call = new Call(topic, new CompletableFuture<>());
        if (enqueue(call)) sendNext();
        return call.result;
    }

    /** True if no request is under way. */
    private synchronized boolean enqueue(Call call) {
        waiting.add(call);
        boolean isFirst = !isSending;
        isSending = true;
        return isFirst;
    }

    /** A failed request fails the waiting calls too, or each would wait for the timeouts of all requests before its own. */
    private void sendNext() {
        List<Call> calls = takeRequest();
        if (calls.isEmpty()) return;
        CompletableFuture.completedFuture(calls.stream().map(Call::topic).toList())
                .thenCompose(controller)
                .whenComplete((results, failure) -> {
                    if (failure != null) calls.addAll(takeAll());
                    sendNext();
                    for (int index = 0; index < calls.size(); index++) {
                        if (failure == null) calls.get(index).result.complete(results.get(index));
                        else calls.get(index).result.completeExceptionally(failure);
                    }
                });
    }

    /** Ends before a repeated name, which the controller refuses within one request. */
    private synchronized List<Call> takeRequest() {
        List<Call> calls = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (int chars = 0; !waiting.isEmpty() && chars < REQUEST_CHARS; ) {
            NewTopic next = waiting.element().topic;
            if (!names.add(next.name())) break;
            chars += next.name().length() + next.config().toString().length();
            calls.add(waiting.remove());
        }
        isSending = !calls.isEmpty();
        return calls;
    }

    private synchronized List<Call> takeAll() {
        List<Call> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }
}
