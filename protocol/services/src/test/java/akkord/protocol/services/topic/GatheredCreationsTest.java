package akkord.protocol.services.topic;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.controller.ControllerCommand.TopicResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GatheredCreationsTest {

    private final List<List<String>> requests = new ArrayList<>();
    private final List<CompletableFuture<List<TopicResult>>> responses = new ArrayList<>();
    private final GatheredCreations creations = new GatheredCreations(topics -> {
        requests.add(topics.stream().map(NewTopic::name).toList());
        responses.add(new CompletableFuture<>());
        return responses.get(responses.size() - 1);
    });

    @Test
    void topicsThatComeDuringARequestShareTheNextUpToARepeatedName() {
        List<String> names = List.of("a", "b", "c", "b", "d");
        List<CompletableFuture<TopicResult>> results =
                names.stream().map(name -> create(name, "")).toList();

        answerAll();

        assertThat(requests).containsExactly(List.of("a"), List.of("b", "c"), List.of("b", "d"));
        assertThat(results).allMatch(CompletableFuture::isDone);
        assertThat(results).map(result -> result.join().name()).isEqualTo(names);
    }

    @Test
    void largeDefinitionsAreSpreadOverRequests() {
        Stream.of("a", "b", "c", "d").forEach(name -> create(name, "x".repeat(20_000)));

        answerAll();

        assertThat(requests).containsExactly(List.of("a"), List.of("b", "c"), List.of("d"));
    }

    @Test
    void aFailedRequestFailsTheWaitingCallsAndNoLaterOne() {
        List<CompletableFuture<TopicResult>> results = List.of(create("a", ""), create("b", ""));

        responses.get(0).completeExceptionally(new IllegalStateException("no controller"));
        create("c", "");

        assertThat(results).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(requests).containsExactly(List.of("a"), List.of("c"));
    }

    private CompletableFuture<TopicResult> create(String name, String setting) {
        return creations
                .create(new NewTopic(name, 1, -1, List.of(), Map.of("key", setting), false))
                .toCompletableFuture();
    }

    private void answerAll() {
        for (int index = 0; index < requests.size(); index++)
            responses
                    .get(index)
                    .complete(requests.get(index).stream()
                            .map(name -> new TopicResult(name, null, 1, 1, 1, null))
                            .toList());
    }
}
