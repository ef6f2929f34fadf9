package akkord.protocol.services.queue.definitions;

import static akkord.protocol.services.queue.definitions.RabbitJson.text;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.grpc.v1.HostPermission;
import akkord.protocol.grpc.v1.MqttRule;
import akkord.protocol.policy.NameRegex;
import akkord.protocol.queue.QueueName;
import akkord.protocol.security.Caller;
import akkord.protocol.services.space.SpaceRecords;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Translates the topic permissions of one user in one virtual host. An exchange whose routing keys they restrict is taken out of the user's
 * permission. For {@code amq.topic} of {@code /}, rules of the space then allow the same keys, if rules can say the same.
 */
final class TopicPermissions {
    private static final Pattern EVERY_KEY = Pattern.compile("\\^|\\^?(?:\\.\\*|\\(\\.\\*\\))\\$?");
    private static final Pattern INNERMOST_GROUP = Pattern.compile("\\((?:\\?:)?([^()]*)\\)");
    private static final Pattern PLAIN_USER = Pattern.compile("[\\w.@-]+");

    /** Escaped brackets and bars, classes, and groups that are repeated or look around. */
    private static final Pattern NOT_EXPANDABLE = Pattern.compile("\\\\[()|]|\\[|\\)[*+?{]|\\(\\?[^:]");

    /** Literal words from the key's start, and then either its end or any further words. */
    private static final Pattern WORDS =
            Pattern.compile("\\^((?:[\\w@:/ -]|%c|\\\\[./-])+?)(?:(\\$)|\\\\\\.(?:\\.\\*\\$?)?)");

    private static final int ALTERNATIVES_MAX = 100;

    private final String user;
    private final HostPermission granted;
    private final Consumer<String> leaveOut;
    private final TreeSet<String> closedToWrite = new TreeSet<>();
    private final TreeSet<String> closedToRead = new TreeSet<>();
    private final Map<String, MqttRule.Builder> rules = new LinkedHashMap<>();

    /** @param leaveOut gets the reason for each restriction that rules cannot express */
    TopicPermissions(String user, HostPermission granted, Consumer<String> leaveOut) {
        this.user = user;
        this.granted = granted;
        this.leaveOut = leaveOut;
    }

    /** @throws RefusedException INVALID_CONFIG, if the entry is malformed */
    void add(JsonNode entry) {
        String exchange = text(entry, "exchange");
        String write = text(entry, "write");
        String read = text(entry, "read");
        // The default exchange is no topic exchange, so RabbitMQ never applies such an entry.
        if (exchange.isEmpty()) return;
        if (restricts(granted.getWrite(), exchange, write)) translate(exchange, write, true);
        if (restricts(granted.getRead(), exchange, read)) translate(exchange, read, false);
    }

    /** @throws RefusedException INVALID_CONFIG, if an expression becomes too long */
    HostPermission narrowed() {
        return granted.toBuilder()
                .setWrite(without(closedToWrite, granted.getWrite()))
                .setRead(without(closedToRead, granted.getRead()))
                .build();
    }

    List<MqttRule> rules() {
        return rules.values().stream().map(MqttRule.Builder::build).toList();
    }

    /** Whether routing keys of the space are restricted. Never for the user *, whose rules would be everybody's. */
    boolean restrictsSpace() {
        return granted.getVirtualHost().equals(QueueName.DEFAULT_HOST)
                && !user.equals("*")
                && (closedToWrite.contains(Exchange.AMQ_TOPIC) || closedToRead.contains(Exchange.AMQ_TOPIC));
    }

    static boolean allowsEveryKey(JsonNode entry) {
        return EVERY_KEY.matcher(entry.path("write").asText()).matches()
                && EVERY_KEY.matcher(entry.path("read").asText()).matches();
    }

    private static boolean restricts(String permission, String exchange, String keys) {
        return !permission.isEmpty()
                && NameRegex.finds(permission, exchange)
                && !EVERY_KEY.matcher(keys).matches();
    }

    private void translate(String exchange, String keys, boolean isWrite) {
        (isWrite ? closedToWrite : closedToRead).add(exchange);
        if (keys.isEmpty() || keys.equals("^$")) return;
        boolean isSpace =
                exchange.equals(Exchange.AMQ_TOPIC) && granted.getVirtualHost().equals(QueueName.DEFAULT_HOST);
        Optional<List<String>> filters = isSpace ? filters(keys, isWrite) : Optional.empty();
        if (filters.isEmpty())
            leaveOut.accept((isSpace
                            ? "no rule of the space means '" + keys + "'"
                            : "only amq.topic of / has rules for routing keys")
                    + ", so the user may not " + (isWrite ? "write to " : "read from ") + exchange + " at all");
        for (String filter : filters.orElse(List.of())) {
            MqttRule.Builder rule = rules.computeIfAbsent(filter, first -> MqttRule.newBuilder()
                    .setPrincipal(Caller.USER_PREFIX + user)
                    .setFilter(filter));
            if (isWrite) rule.setPublish(true);
            else rule.setSubscribe(true);
        }
    }

    /** Returns the MQTT filters that allow what the expression does; empty if there are none. */
    private Optional<List<String>> filters(String keys, boolean isWrite) {
        // A rule for the user * would be one for everybody.
        if (user.equals("*")
                || keys.contains("%")
                || NOT_EXPANDABLE.matcher(keys.replaceAll("\\{\\w+}", "x")).find()) return Optional.empty();
        String regex = keys.replace("{vhost}", "/").replace("{client_id}", "%c");
        if (PLAIN_USER.matcher(user).matches()) regex = regex.replace("{username}", user.replace(".", "\\."));
        List<String> filters = new ArrayList<>();
        Deque<String> open = new ArrayDeque<>(List.of(regex));
        for (String next = open.poll(); next != null; next = open.poll()) {
            if (open.size() + filters.size() > ALTERNATIVES_MAX) return Optional.empty();
            Matcher group = INNERMOST_GROUP.matcher(next);
            if (group.find()) {
                for (String choice : Splitter.on('|').split(group.group(1)))
                    open.add(next.substring(0, group.start()) + choice + next.substring(group.end()));
                continue;
            }
            for (String alternative : Splitter.on('|').split(next)) {
                Matcher words = WORDS.matcher(alternative);
                if (!words.matches()) return Optional.empty();
                String levels = SpaceRecords.swapSeparators(words.group(1).replace("\\", ""));
                // a/# also matches a. RabbitMQ's subscriber gets that key by binding a.#, but its publisher may not use
                // it.
                filters.add(words.group(2) != null ? levels : levels + (isWrite ? "/+/#" : "/#"));
            }
        }
        return Optional.of(filters);
    }

    /** Returns an expression that finds the same names, except for those of the exchanges. */
    private static String without(TreeSet<String> exchanges, String permission) {
        if (exchanges.isEmpty()) return permission;
        String narrowed = exchanges.stream()
                .map(name -> name.replaceAll("[\\p{Punct}&&[^_-]]", "\\\\$0"))
                .collect(Collectors.joining("|", "^(?!(?:", ")$).*?(?:" + permission + ")"));
        NameRegex.check(narrowed);
        return narrowed;
    }
}
