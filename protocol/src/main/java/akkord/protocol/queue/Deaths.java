package akkord.protocol.queue;

import akkord.protocol.codec.RecordHeader;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The history of a dead letter, which its header {@link MessageHeaders#DEATHS} keeps as RabbitMQ's {@code x-death} does. */
public final class Deaths {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int DEATHS_MAX = 32;

    /** More than {@link #DEATHS_MAX} entries take. Any producer can set the header, and parsing takes about 50 times its size. */
    private static final int HEADER_CHARS_MAX = 64 << 10;

    /** A dead letter is due at once, and does not expire by the terms that it had. */
    private static final Set<String> REPLACED = Set.of(
            MessageHeaders.DEATHS,
            MessageHeaders.DELAY,
            MessageHeaders.DELIVER_AT,
            MessageHeaders.TTL,
            MessageHeaders.EXPIRES_AT);

    /** How often a message has died in one queue for one reason. The other components describe the first time.
     *
     * @param ttlMillis the message's own lifetime, which the dead letter has lost; -1 if it had none
     */
    public record Death(
            String queue,
            String reason,
            long count,
            long timeMillis,
            String exchange,
            List<String> routingKeys,
            long ttlMillis) {}

    private Deaths() {}

    /** Latest first. Empty if the header is missing, malformed or too long. */
    public static List<Death> of(List<RecordHeader> headers) {
        List<Death> deaths = new ArrayList<>();
        String json = MessageHeaders.text(headers, MessageHeaders.DEATHS)
                .filter(text -> text.length() <= HEADER_CHARS_MAX)
                .orElse("[]");
        try {
            for (JsonNode each : JSON.readTree(json))
                deaths.add(new Death(
                        each.path("queue").asText(),
                        each.path("reason").asText(),
                        each.path("count").asLong(),
                        each.path("time").asLong(),
                        "",
                        List.of(),
                        -1));
            return deaths;
        } catch (JsonProcessingException malformed) {
            return List.of();
        }
    }

    /**
     * The headers of a message's dead letter. Empty if the message must be discarded, because it would return to a queue without any
     * consumer's part in the cycle, and so circle forever.
     */
    public static Optional<List<RecordHeader>> letter(
            List<RecordHeader> headers, String queue, DeathReason reason, String target, long nowMillis) {
        List<Death> deaths = new ArrayList<>(of(headers));
        Death latest = deaths.stream()
                .filter(each -> each.queue.equals(queue) && each.reason.equals(reason.text()))
                .findFirst()
                .orElse(new Death(queue, reason.text(), 0, nowMillis, "", List.of(), -1));
        deaths.remove(latest);
        deaths.add(0, new Death(queue, latest.reason, latest.count + 1, latest.timeMillis, "", List.of(), -1));
        if (isAutomaticCycle(deaths, target)) return Optional.empty();
        List<RecordHeader> letter = new ArrayList<>(headers);
        letter.removeIf(header -> REPLACED.contains(header.name().toStringUtf8()));
        letter.add(MessageHeaders.of(MessageHeaders.DEATHS, text(deaths)));
        return Optional.of(letter);
    }

    private static boolean isAutomaticCycle(List<Death> deaths, String target) {
        for (Death death : deaths) {
            if (death.reason.equals(DeathReason.REJECTED.text())
                    || death.reason.equals(DeathReason.DELIVERY_LIMIT.text())) return false;
            if (death.queue.equals(target)) return true;
        }
        return false;
    }

    private static String text(List<Death> deaths) {
        ArrayNode array = JSON.createArrayNode();
        for (Death death : deaths.subList(0, Math.min(deaths.size(), DEATHS_MAX)))
            array.addObject()
                    .put("queue", death.queue)
                    .put("reason", death.reason)
                    .put("count", death.count)
                    .put("time", death.timeMillis);
        return array.toString();
    }
}
