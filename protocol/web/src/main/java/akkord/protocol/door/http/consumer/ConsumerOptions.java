package akkord.protocol.door.http.consumer;

import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.format.RecordFormat;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/** The options with which a client creates an instance. */
record ConsumerOptions(
        String group,
        String name,
        RecordFormat format,
        OffsetReset reset,
        boolean commitsItself,
        long pollTimeoutMillis,
        long pollBytesMin) {

    static final Schema SCHEMA = Schema.OBJECT
            .optional("name", Schema.TEXT.meaning("a random one if absent"))
            .optional("format", Schema.TEXT.meaning(RecordFormat.NAMES + "; binary if absent"))
            .optional("auto.offset.reset", Schema.TEXT.meaning(OffsetReset.NAMES + "; latest if absent"))
            .optional("auto.commit.enable", Schema.ANY.meaning("true or false, also as a string; true if absent"))
            .optional("consumer.request.timeout.ms", Schema.ANY.meaning("of requests for records that name none"))
            .optional(
                    "fetch.min.bytes",
                    Schema.ANY.meaning("a request for records waits for so many bytes, or for its timeout"));

    private static final Pattern NAME = Pattern.compile("(?!\\.\\.?$)[^\\p{Cc}\\p{Cs}]{1,255}");

    /** An unknown option is refused: a misspelt one could have records committed that the client has not dealt with. */
    static ConsumerOptions parse(String group, JsonNode json, ConsumerSettings settings) {
        String name = "rest-consumer-" + UUID.randomUUID();
        RecordFormat format = RecordFormat.BINARY;
        OffsetReset reset = OffsetReset.LATEST;
        long bytesMin = 0;
        boolean commitsItself = true;
        long timeoutMillis = settings.pollTimeoutDefault().toMillis();
        for (Map.Entry<String, JsonNode> option : json.properties()) {
            if (option.getValue().isNull()) continue;
            String key = option.getKey();
            String value = option.getValue().asText();
            switch (key) {
                case "name", "id" ->
                    name = json.hasNonNull("id") ? json.get("id").asText() : value;
                case "format" -> format = RecordFormat.named(value);
                case "auto.offset.reset" -> reset = OffsetReset.parse(value);
                case "auto.commit.enable", "enable.auto.commit" -> commitsItself = flag(key, value.strip());
                case "consumer.request.timeout.ms", "requestWaitMs" -> timeoutMillis = atLeastZero(key, value);
                case "fetch.min.bytes", "responseMinBytes" -> bytesMin = atLeastZero(key, value);
                default ->
                    throw new HttpError(
                            42204, "a consumer has no option \"" + key + "\"; /openapi.json lists those that it has");
            }
        }
        if (!NAME.matcher(name).matches())
            throw new HttpError(42204, "the name must be a line of 1 to 255 characters, and not \".\" or \"..\"");
        return new ConsumerOptions(group, name, format, reset, commitsItself, timeoutMillis, bytesMin);
    }

    private static boolean flag(String key, String value) {
        if (value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false")) return Boolean.parseBoolean(value);
        throw new HttpError(42204, key + " must be true or false, not \"" + value + "\"");
    }

    private static long atLeastZero(String key, String value) {
        return value.isBlank() ? 0 : Math.max(0, ConsumerMessages.signed(key, value));
    }
}
