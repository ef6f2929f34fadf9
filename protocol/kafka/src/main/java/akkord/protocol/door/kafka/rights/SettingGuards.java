package akkord.protocol.door.kafka.rights;

import static akkord.protocol.door.kafka.rights.Inspection.only;
import static akkord.protocol.door.kafka.rights.Inspection.take;
import static akkord.protocol.door.kafka.rights.Inspection.with;
import static akkord.protocol.security.Operation.CREATE;
import static akkord.protocol.security.Operation.WRITE;

import akkord.protocol.domain.Refusal;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.jspecify.annotations.Nullable;

/**
 * Guards for configuration requests. Topic and group settings need rights on that resource, all others on the cluster.
 */
final class SettingGuards {

    private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";

    private SettingGuards() {}

    static void describe(Inspection inspection, Operation needed, DescribeConfigsRequestData request) {
        var denied = take(
                request.resources(),
                part -> inspection.refusal(needed, resource(part.resourceType(), part.resourceName())));
        inspection.amend(DescribeConfigsResponseData.class, response -> {
            response.results().forEach(result -> hideDeadLetterTopic(inspection, result));
            response.setResults(with(response.results(), denied, each -> new DescribeConfigsResult()
                    .setResourceType(each.part().resourceType())
                    .setResourceName(each.part().resourceName())
                    .setErrorCode(each.code())
                    .setErrorMessage(each.message())));
        });
    }

    private static void hideDeadLetterTopic(Inspection inspection, DescribeConfigsResult result) {
        for (var config : result.configs())
            if (config.name().equals(DEAD_LETTER_TOPIC)
                    && isSet(config.value())
                    && !inspection.seesTopic(config.value()))
                config.setValue(null).setIsSensitive(true).setSynonyms(List.of());
    }

    static void replace(Inspection inspection, Operation needed, AlterConfigsRequestData request) {
        var denied = take(
                request.resources(),
                part -> changeRefusal(
                        inspection,
                        needed,
                        resource(part.resourceType(), part.resourceName()),
                        part.configs(),
                        config -> config.name(),
                        config -> config.value()));
        inspection.amend(
                AlterConfigsResponseData.class,
                response -> response.setResponses(with(
                        response.responses(),
                        denied,
                        each -> new AlterConfigsResponseData.AlterConfigsResourceResponse()
                                .setResourceType(each.part().resourceType())
                                .setResourceName(each.part().resourceName())
                                .setErrorCode(each.code())
                                .setErrorMessage(each.message()))));
    }

    static void change(Inspection inspection, Operation needed, IncrementalAlterConfigsRequestData request) {
        var denied = take(
                request.resources(),
                part -> changeRefusal(
                        inspection,
                        needed,
                        resource(part.resourceType(), part.resourceName()),
                        part.configs(),
                        config -> config.name(),
                        config -> config.value()));
        inspection.amend(
                IncrementalAlterConfigsResponseData.class,
                response -> response.setResponses(with(
                        response.responses(),
                        denied,
                        each -> new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                                .setResourceType(each.part().resourceType())
                                .setResourceName(each.part().resourceName())
                                .setErrorCode(each.code())
                                .setErrorMessage(each.message()))));
    }

    static void list(Inspection inspection, Operation needed, ListConfigResourcesRequestData request) {
        inspection.amend(
                ListConfigResourcesResponseData.class,
                response -> response.setConfigResources(only(response.configResources(), listed -> {
                    Resource resource = resource(listed.resourceType(), listed.resourceName());
                    return inspection.rights().allows(needed, resource)
                            || inspection.rights().sees(resource);
                })));
    }

    /**
     * Setting a dead-letter topic also needs the rights to write and create it, because nodes do so on the caller's
     * behalf.
     */
    private static <S> @Nullable Refusal changeRefusal(
            Inspection inspection,
            Operation needed,
            Resource resource,
            Collection<S> settings,
            Function<S, String> key,
            Function<S, String> value) {
        Refusal why = inspection.refusal(needed, resource);
        if (why == null) why = inspection.deadLetterQueueRefusal(settings, key, value);
        if (why != null) return why;
        Stream<String> deadLetterTopics = settings.stream()
                .filter(setting -> key.apply(setting).equals(DEAD_LETTER_TOPIC))
                .map(value);
        for (String name : deadLetterTopics.filter(SettingGuards::isSet).toList()) {
            // as ConfigType reads it: strip() would keep control characters, and so check another name
            Resource topic = Resource.topic(name.trim());
            if (!inspection.rights().authorize(WRITE, topic)) return Rights.refusal(WRITE, topic);
            if (inspection.image().topic(topic.name()).isEmpty()
                    && !inspection.rights().authorizeCreation(topic.name())) return Rights.refusal(CREATE, topic);
        }
        return null;
    }

    private static boolean isSet(@Nullable String value) {
        return value != null && !value.isBlank();
    }

    private static Resource resource(byte type, String name) {
        return switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> Resource.topic(name);
            case GROUP -> Resource.group(name);
            default -> Resource.CLUSTER;
        };
    }
}
