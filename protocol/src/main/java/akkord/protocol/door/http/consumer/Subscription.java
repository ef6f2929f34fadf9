package akkord.protocol.door.http.consumer;

import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Schema;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The topics that an instance wants, whether they exist or not.
 *
 * @param named none if it is by a pattern
 */
record Subscription(List<String> named, Predicate<String> includes) {

    static final Schema SCHEMA = Schema.OBJECT
            .optional("topics", Schema.arrayOf(Schema.TEXT))
            .optional("topic_pattern", Schema.TEXT.meaning("instead of topics: an expression of RE2 for whole names"));

    /** An instance keeps the names for as long as it lives. */
    private static final int NAMES_CHARS_MAX = 64 << 10;

    static Subscription parse(JsonNode json, Function<String, Predicate<String>> patterns) {
        if (json.hasNonNull("topic_pattern")) {
            if (json.hasNonNull("topics"))
                throw new HttpError(40903, "a subscription has topics or a topic_pattern, not both");
            return new Subscription(List.of(), patterns.apply(Json.text(json, "topic_pattern")));
        }
        List<JsonNode> topics = Json.list(json, "topics");
        if (!topics.stream().allMatch(JsonNode::isTextual)) throw Json.wrongField("topics", "an array of names");
        List<String> named = topics.stream().map(JsonNode::textValue).distinct().toList();
        if (named.stream().mapToLong(String::length).sum() > NAMES_CHARS_MAX)
            throw new HttpError(
                    413,
                    "the names of the topics have more than " + NAMES_CHARS_MAX + " characters; use a topic_pattern");
        return new Subscription(named, new HashSet<>(named)::contains);
    }
}
