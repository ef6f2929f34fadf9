package akkord.actors.controller;

import akkord.actors.controller.ControllerEvent.PartitionsChanged;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.controller.ControllerCommand.UnpinTopic;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.TopicImage;

/** Unpins a topic's partitions, whose replicas an operator had chosen. A running reassignment continues. */
final class UnpinTopicHandler implements CommandHandler<UnpinTopic, TopicResults> {
    private final ControllerRules rules;
    private final ReplicaRules replicaRules;

    UnpinTopicHandler(ControllerRules rules, ReplicaRules replicaRules) {
        this.rules = rules;
        this.replicaRules = replicaRules;
    }

    @Override
    public Decision<TopicResults> decide(ControllerState state, UnpinTopic command) {
        ChangedPartitions changed = new ChangedPartitions(state);
        Outcomes outcomes = new Outcomes(state);
        outcomes.attempt(command.topic(), null, () -> unpin(command.topic(), changed));
        PartitionsChanged event =
                changed.isEmpty() ? null : new PartitionsChanged(changed.changes(), "the topic was unpinned");
        return new Decision<>(event, outcomes.results(event));
    }

    private TopicImage unpin(String name, ChangedPartitions changed) {
        TopicImage topic = changed.state().topics().get(name);
        if (topic == null)
            throw new RefusedException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic " + name);
        Leadership leadership = Leadership.now(changed.state(), rules, replicaRules);
        for (int number = 0; number < topic.partitions().size(); number++)
            changed.put(
                    topic,
                    number,
                    leadership
                            .change(topic, topic.partitions().get(number))
                            .unpin()
                            .result());
        return topic;
    }
}
