package akkord.protocol.door.kafka.rights;

import static akkord.protocol.door.kafka.rights.Inspection.TOPIC_DENIED;
import static akkord.protocol.door.kafka.rights.Inspection.take;
import static akkord.protocol.door.kafka.rights.Inspection.with;

import akkord.protocol.config.TopicName;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.door.kafka.rights.Inspection.Denied;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import java.util.List;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Guards for requests that create, grow and delete topics. */
final class TopicGuards {

    private static final short UNSAID = -1;

    private TopicGuards() {}

    static void create(Inspection inspection, Operation needed, CreateTopicsRequestData request) {
        refuseCreation(inspection, inspection.takeTopics(needed, request.topics(), CreatableTopic::name));
    }

    private static void refuseCreation(Inspection inspection, List<Inspection.Denied<CreatableTopic>> denied) {
        inspection.amend(CreateTopicsResponseData.class, response -> {
            for (var topic : denied)
                response.topics()
                        .add(new CreatableTopicResult()
                                .setName(topic.part().name())
                                .setErrorCode(topic.code())
                                .setErrorMessage(topic.message()));
        });
    }

    /** A queue with a dead-letter queue needs the right to write there, even for a caller who may create every topic. */
    static void deadLetterQueues(Inspection inspection, Operation needed, CreateTopicsRequestData request) {
        refuseCreation(
                inspection,
                take(
                        request.topics(),
                        topic -> inspection.deadLetterQueueRefusal(
                                topic.configs(), CreatableTopicConfig::name, CreatableTopicConfig::value)));
    }

    /** Hides details that the caller may not see: a new topic's settings, and the topic that a name collides with. */
    static void created(Inspection inspection, Operation needed, CreateTopicsRequestData request) {
        inspection.amend(CreateTopicsResponseData.class, response -> {
            for (CreatableTopicResult topic : response.topics()) {
                if (topic.errorCode() == Errors.INVALID_TOPIC_EXCEPTION.code()
                        && TopicName.refusal(topic.name()).isEmpty())
                    topic.setErrorMessage("this name is reserved, or differs from another topic's only in '.' and '_'");
                if (topic.errorCode() == Errors.NONE.code()
                        && !inspection.rights().allows(needed, Resource.topic(topic.name())))
                    topic.setTopicConfigErrorCode(TOPIC_DENIED)
                            .setConfigs(List.of())
                            .setNumPartitions(UNSAID)
                            .setReplicationFactor(UNSAID);
            }
        });
    }

    static void grow(Inspection inspection, Operation needed, CreatePartitionsRequestData request) {
        var denied = inspection.takeTopics(needed, request.topics(), CreatePartitionsTopic::name);
        inspection.amend(
                CreatePartitionsResponseData.class,
                response ->
                        response.setResults(with(response.results(), denied, topic -> new CreatePartitionsTopicResult()
                                .setName(topic.part().name())
                                .setErrorCode(topic.code())
                                .setErrorMessage(topic.message()))));
    }

    static void delete(Inspection inspection, Operation needed, DeleteTopicsRequestData request) {
        var names = take(request.topicNames(), name -> deletionRefusal(inspection, needed, name));
        var states = take(
                request.topics(),
                topic -> topic.name() == null
                        ? inspection.topicRefusal(needed, "", topic.topicId())
                        : deletionRefusal(inspection, needed, topic.name()));
        inspection.amend(DeleteTopicsResponseData.class, response -> {
            for (var topic : names) response.responses().add(notDeleted(topic).setName(topic.part()));
            for (var topic : states)
                response.responses()
                        .add(notDeleted(topic)
                                .setName(shownName(inspection, topic.part()))
                                .setTopicId(topic.part().topicId()));
        });
    }

    /** As in Kafka, a caller that may describe a missing topic gets UNKNOWN_TOPIC_OR_PARTITION instead of a denial. */
    private static @Nullable Refusal deletionRefusal(Inspection inspection, Operation needed, String name) {
        Refusal why = inspection.refusal(needed, Resource.topic(name));
        if (why == null
                || !inspection.seesTopic(name)
                || inspection.image().topic(name).isPresent()) return why;
        return new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic " + name);
    }

    private static @Nullable String shownName(Inspection inspection, DeleteTopicState topic) {
        if (topic.name() != null) return topic.name();
        String name = inspection.topicName("", topic.topicId());
        return inspection.seesTopic(name) ? name : null;
    }

    private static DeletableTopicResult notDeleted(Denied<?> topic) {
        return new DeletableTopicResult().setErrorCode(topic.code()).setErrorMessage(topic.message());
    }
}
