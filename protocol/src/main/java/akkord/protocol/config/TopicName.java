package akkord.protocol.config;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.util.Optional;

/** The rules for topic names. */
public final class TopicName {

    /** Leaves room, in a folder's name of at most 255, for a partition number. */
    public static final int CHARS_MAX = 249;

    /** The internal topic of named live queries. Its records say with whose rights a query runs, so no ACL opens it. */
    public static final String LIVE_QUERIES = "__live_queries";

    /** Begins the names of the topics in which live queries keep the records that they could not use. */
    public static final String LIVE_ERRORS_PREFIX = "__errors_";

    /** Begins the names of the topics that get the dead letters of the share groups that name no topic for them. */
    public static final String DEAD_LETTERS_PREFIX = "__dlq_";

    /** The audit log, if {@code akkord.security.audit-topic} is on. */
    public static final String AUDIT_LOG = "__audit_log";

    /** MQTT's sessions, routes and rules. It has one partition, whose order decides who owns a client id. */
    public static final String MQTT_STATE = "__mqtt_state";

    /** The retained messages of all MQTT topics. */
    public static final String MQTT_RETAINED = "__mqtt_retained";

    /** Begins the names of the topics that store the queues of MQTT's shared subscriptions. */
    public static final String MQTT_SHARE_PREFIX = "mqtt--share-";

    private TopicName() {}

    /** Why {@code name} is no topic name: INVALID_TOPIC_EXCEPTION. */
    public static Optional<Refusal> refusal(String name) {
        return problem(name).map(sentence -> new Refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, sentence));
    }

    private static Optional<String> problem(String name) {
        if (name.isEmpty()) return Optional.of("a topic name must not be empty");
        if (name.length() > CHARS_MAX)
            return Optional.of("a topic name has at most " + CHARS_MAX + " characters, this one has " + name.length());
        if (name.equals(".") || name.equals(".."))
            return Optional.of("a topic cannot be called \"" + name + "\", which means a folder");
        return name.chars()
                .filter(character -> !isLegal(character))
                .mapToObj(character -> illegal(name, character))
                .findFirst();
    }

    /** Topics with the same collision key cannot coexist, since metric names write both '.' and '_' as '_'. */
    public static String collisionKey(String name) {
        return name.replace('.', '_');
    }

    /** Whether another name can have the same {@link #collisionKey}. */
    public static boolean canCollide(String name) {
        return name.indexOf('.') >= 0 || name.indexOf('_') >= 0;
    }

    private static boolean isLegal(int character) {
        return (character >= 'a' && character <= 'z')
                || (character >= 'A' && character <= 'Z')
                || (character >= '0' && character <= '9')
                || character == '.'
                || character == '_'
                || character == '-';
    }

    private static String illegal(String name, int character) {
        String shown = character < 0x20 || character > 0x7e
                ? String.format("the character U+%04X", character)
                : "'" + (char) character + "'";
        return "topic name \"" + name.replaceAll("\\p{Cntrl}", "?") + "\" contains " + shown
                + "; letters, digits, '.', '_' and '-' of ASCII are allowed";
    }
}
