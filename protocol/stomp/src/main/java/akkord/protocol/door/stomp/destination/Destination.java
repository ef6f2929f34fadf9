package akkord.protocol.door.stomp.destination;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.services.fanout.core.FilterSyntax;
import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** The value of a {@code destination} header. */
public sealed interface Destination {

    String TEMP_QUEUE = "/temp-queue/";
    String REPLY_QUEUE = "/reply-queue/";

    /** The topic behind {@code /topic/}, which has the name of RabbitMQ's exchange. */
    String DEFAULT_TOPIC = "amq.topic";

    String DIRECT_TOPIC = "amq.direct";
    int KEY_BYTES_MAX = 255;

    /** The behaviour if the queue does not exist. */
    enum IfMissing {
        DECLARE,
        REFUSE,
        /** The requester of a reply has disconnected. */
        DISCARD
    }

    /** {@code /queue/NAME}, {@code /amq/queue/NAME} and {@code /reply-queue/NAME}. */
    record Queue(String name, IfMissing ifMissing) implements Destination {}

    /** {@code /exchange/NAME/KEY}, for any exchange that has no topic of its own. */
    record InExchange(String exchange, String key) implements Destination {

        /** Returns the destination of a MESSAGE frame, which has the message's routing key in place of the subscription's pattern. */
        public String withKey(@Nullable ByteString routingKey, String subscribed) {
            if (routingKey == null || routingKey.size() > KEY_BYTES_MAX || !HeaderMapping.isText(routingKey))
                return subscribed;
            String path = subscribed.startsWith("/topic/") ? "/topic" : "/exchange/" + exchange.replace("/", "%2F");
            return routingKey.isEmpty()
                    ? path
                    : path + "/" + routingKey.toStringUtf8().replace("/", "%2F");
        }
    }

    /** A destination whose messages are records of a topic. */
    sealed interface InTopic extends Destination {
        String topic();

        /** The keys that a subscription receives, as a pattern of {@link FilterSyntax#AMQP}. */
        String filter();
    }

    /**
     * {@code /topic/KEY} and its relatives: the records with a routing key in a topic that the door creates at first use.
     *
     * @param prefix the destination without its key
     */
    record Routed(String prefix, String topic, String key) implements InTopic {

        @Override
        public String filter() {
            return key;
        }
    }

    /** {@code /log/TOPIC}: all records of a plain topic. */
    record Log(String topic) implements InTopic {

        @Override
        public String filter() {
            return FilterSyntax.AMQP.many();
        }
    }

    /** @throws StompException if the text names no destination */
    static Destination parse(String text) {
        if (text.startsWith("/queue/")) return new Queue(rest(text, "/queue/"), IfMissing.DECLARE);
        if (text.startsWith("/topic/")) return routed(text, "/topic/", DEFAULT_TOPIC);
        if (text.startsWith("/log/")) return new Log(rest(text, "/log/"));
        if (text.startsWith("/amq/queue/")) return new Queue(rest(text, "/amq/queue/"), IfMissing.REFUSE);
        if (text.startsWith(REPLY_QUEUE)) return new Queue(rest(text, REPLY_QUEUE), IfMissing.DISCARD);
        if (text.startsWith("/exchange/amq.topic/")) return routed(text, "/exchange/amq.topic/", DEFAULT_TOPIC);
        if (text.startsWith("/exchange/amq.direct/")) return routed(text, "/exchange/amq.direct/", DIRECT_TOPIC);
        if (text.startsWith("/exchange/")) return inExchange(text.substring("/exchange/".length()));
        if (text.startsWith(TEMP_QUEUE))
            throw StompException.invalid(TEMP_QUEUE + " is only for the header reply-to, which also subscribes to it");
        throw StompException.invalid("unknown destination " + StompException.quoted(text)
                + "; use /queue/NAME, /topic/KEY, /log/TOPIC, /amq/queue/NAME or /exchange/NAME/KEY");
    }

    private static InExchange inExchange(String path) {
        int slash = path.indexOf('/');
        String key = slash < 0 ? "" : path.substring(slash + 1).replace("%2F", "/");
        checkKey(key);
        return new InExchange((slash < 0 ? path : path.substring(0, slash)).replace("%2F", "/"), key);
    }

    private static void checkKey(String key) {
        if (key.getBytes(UTF_8).length > KEY_BYTES_MAX)
            throw StompException.invalid("a routing key has at most " + KEY_BYTES_MAX + " bytes");
    }

    private static Routed routed(String text, String prefix, String topic) {
        String key = rest(text, prefix);
        checkKey(key);
        if (topic.equals(DIRECT_TOPIC)
                && FilterSyntax.AMQP.levels(key).stream().anyMatch(word -> word.equals("*") || word.equals("#")))
            throw StompException.invalid(DIRECT_TOPIC + " has no wildcards; use /topic/");
        return new Routed(prefix, topic, key);
    }

    /** RabbitMQ's clients write a slash in a name as %2F. */
    private static String rest(String text, String prefix) {
        if (text.length() == prefix.length())
            throw StompException.invalid("the destination " + prefix + " lacks a name");
        return text.substring(prefix.length()).replace("%2F", "/");
    }
}
