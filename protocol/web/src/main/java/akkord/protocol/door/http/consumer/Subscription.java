package akkord.protocol.door.http.consumer;

import static akkord.protocol.door.http.consumer.ConsumerMessages.NAMES_CHARS_MAX;

import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Schema;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The topics that an instance wants, whether they exist or not.
 *
 * @param named none if it is by a pattern
 */
record Subscription(List<String> named, Predicate<String> includes) {

    /** An empty list of topics, which unsubscribes. */
    static final Subscription NONE = new Subscription(List.of(), name -> false);

    static final Schema SCHEMA = Schema.OBJECT
            .optional("topics", Schema.arrayOf(Schema.TEXT))
            .optional("topic_pattern", Schema.TEXT.meaning("instead of topics: an expression of RE2 for whole names"));

    /** As in the REST Proxy, {@code topics} win over a pattern. Empty: the body has no field, and changes nothing. */
    static Optional<Subscription> parse(JsonNode json, Function<String, Predicate<String>> patterns) {
        if (json.isEmpty()) return Optional.empty();
        if (!json.hasNonNull("topics") && json.hasNonNull("topic_pattern"))
            return Optional.of(new Subscription(List.of(), patterns.apply(Json.text(json, "topic_pattern"))));
        List<JsonNode> topics = Json.list(json, "topics");
        if (!topics.stream().allMatch(JsonNode::isTextual)) throw Json.wrongField("topics", "an array of names");
        List<String> named = topics.stream().map(JsonNode::textValue).distinct().toList();
        if (named.stream().mapToLong(String::length).sum() > NAMES_CHARS_MAX)
            throw new HttpError(
                    413,
                    "the names of the topics have more than " + NAMES_CHARS_MAX + " characters; use a topic_pattern");
        return Optional.of(named.isEmpty() ? NONE : new Subscription(named, new HashSet<>(named)::contains));
    }
}
