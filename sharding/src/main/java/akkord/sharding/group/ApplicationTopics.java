package akkord.sharding.group;

import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand.CreateTopics;
import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.controller.ControllerCommand.TopicResult;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.group.streams.InternalTopic;
import akkord.protocol.group.streams.TopicMaker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Creates the internal topics of Kafka Streams applications through the controller, as their clients would. */
public final class ApplicationTopics implements TopicMaker {

    private static final int DEFAULT = -1;

    private final ControllerAccess controller;

    public ApplicationTopics(ControllerAccess controller) {
        this.controller = controller;
    }

    @Override
    public CompletionStage<Map<String, String>> make(List<InternalTopic> topics) {
        List<NewTopic> wanted =
                topics.stream().map(ApplicationTopics::described).toList();
        return controller
                .<TopicResults>ask(replyTo -> new CreateTopics(wanted, false, replyTo))
                .handle((results, failure) -> failure == null ? refused(topics, results) : allRefused(topics, failure));
    }

    private static NewTopic described(InternalTopic topic) {
        int replicas = topic.replicationFactor() == 0 ? DEFAULT : topic.replicationFactor();
        return new NewTopic(topic.name(), topic.partitions(), replicas, List.of(), topic.config(), false);
    }

    private static Map<String, String> refused(List<InternalTopic> topics, TopicResults results) {
        Map<String, String> refused = new TreeMap<>();
        for (int i = 0; i < results.results().size(); i++) {
            TopicResult result = results.results().get(i);
            Refusal why = result.why();
            if (why != null && why.code() != ErrorCode.TOPIC_ALREADY_EXISTS)
                refused.put(topics.get(i).name(), why.message());
        }
        return refused;
    }

    private static Map<String, String> allRefused(List<InternalTopic> topics, Throwable failure) {
        Map<String, String> refused = new TreeMap<>();
        topics.forEach(topic -> refused.put(topic.name(), "the controller did not answer: " + failure));
        return refused;
    }
}
