package akkord.protocol.door.http.consumer;

import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.door.http.topic.TopicCalls;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/** What a client says of an instance as it makes it. */
record ConsumerOptions(
        String group,
        String name,
        RecordFormat format,
        boolean fromEarliest,
        boolean commitsItself,
        long pollTimeoutMillis) {

    static final Schema SCHEMA = Schema.OBJECT
            .optional("name", Schema.TEXT.meaning("a random one if absent"))
            .optional("format", Schema.TEXT.meaning(RecordFormat.NAMES + "; binary if absent"))
            .optional("auto.offset.reset", Schema.TEXT.meaning("earliest or latest; latest if absent"))
            .optional("auto.commit.enable", Schema.ANY.meaning("true or false, also as a string; true if absent"))
            .optional("consumer.request.timeout.ms", Schema.ANY.meaning("of requests for records that name none"))
            .optional(
                    "fetch.min.bytes",
                    Schema.ANY.meaning("without effect: records are given as soon as there are any"));

    private static final Pattern NAME = Pattern.compile("(?!\\.\\.?$)[^\\p{Cc}\\p{Cs}]{1,255}");

    /** An unknown option is refused: a misspelt one could have records committed that the client has not dealt with. */
    static ConsumerOptions parse(String group, JsonNode json, ConsumerSettings settings) {
        String name = "rest-consumer-" + UUID.randomUUID();
        RecordFormat format = RecordFormat.BINARY;
        boolean fromEarliest = false;
        boolean commitsItself = true;
        long timeoutMillis = settings.pollTimeoutDefault().toMillis();
        for (Map.Entry<String, JsonNode> option : json.properties()) {
            if (option.getValue().isNull()) continue;
            String key = option.getKey();
            String value = option.getValue().asText();
            switch (key) {
                case "name", "id" -> name = value;
                case "format" -> format = RecordFormat.named(value);
                case "auto.offset.reset" -> fromEarliest = isFirst(key, value, "earliest", "latest");
                case "auto.commit.enable", "enable.auto.commit" -> commitsItself = isFirst(key, value, "true", "false");
                case "consumer.request.timeout.ms" -> timeoutMillis = HttpCall.number(key, value, Long.MAX_VALUE);
                case "fetch.min.bytes" -> {}
                default ->
                    throw new HttpError(
                            42204, "a consumer has no option \"" + key + "\"; /openapi.json lists those that it has");
            }
        }
        if (!NAME.matcher(name).matches())
            throw new HttpError(42204, "the name must be a line of 1 to 255 characters, and not \".\" or \"..\"");
        return new ConsumerOptions(group, name, format, fromEarliest, commitsItself, timeoutMillis);
    }

    /** Where to read a log of which nothing is committed, or that does not have the position. */
    long resetIn(TopicCalls.Bounds bounds) {
        return fromEarliest ? bounds.start() : bounds.end();
    }

    private static boolean isFirst(String key, String value, String first, String second) {
        if (value.equalsIgnoreCase(first) || value.equalsIgnoreCase(second)) return value.equalsIgnoreCase(first);
        throw new HttpError(42204, key + " must be " + first + " or " + second + ", not \"" + value + "\"");
    }
}
