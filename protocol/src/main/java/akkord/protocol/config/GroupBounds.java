package akkord.protocol.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Checks group settings against the node's bounds and against each other. The group setting {@code
 * share.delivery.count.limit} corresponds to the node setting {@code group.share.delivery.count.limit}, whose bounds
 * are {@code group.share.min.delivery.count.limit} and {@code ...max...}. Some settings have only one bound.
 */
final class GroupBounds {

    private static final List<String> KINDS = List.of("consumer", "share", "streams");

    private static final Map<String, List<String>> BOUNDED = Map.of(
            "consumer",
            List.of("session.timeout.ms", "heartbeat.interval.ms", "assignment.interval.ms"),
            "share",
            List.of(
                    "session.timeout.ms",
                    "heartbeat.interval.ms",
                    "assignment.interval.ms",
                    "record.lock.duration.ms",
                    "delivery.count.limit",
                    "partition.max.record.locks"),
            "streams",
            List.of(
                    "session.timeout.ms",
                    "heartbeat.interval.ms",
                    "assignment.interval.ms",
                    "task.offset.interval.ms",
                    "num.standby.replicas"));

    private static final String COUNT = "num.";

    private GroupBounds() {}

    /**
     * Checks a node's settings.
     *
     * @param settings each must be valid on its own
     */
    static List<String> problems(Map<String, String> settings) {
        return problems("group.", name -> {
            ConfigKey key = BrokerConfigSchema.key(name).orElseThrow();
            return settings.getOrDefault(name, String.valueOf(key.defaultText()));
        });
    }

    /**
     * Checks a group's own settings, which override the node's.
     *
     * @param own each must be valid on its own
     */
    static List<String> problems(Map<String, String> own, BrokerSettings node) {
        return problems("", name -> {
            String set = own.get(name);
            if (set != null) return set;
            return String.valueOf(node.text(name.startsWith("group.") ? name : "group." + name));
        });
    }

    /** @param prefix the prefix of the settings to check; the bounds are always the node's */
    private static List<String> problems(String prefix, UnaryOperator<String> text) {
        List<String> problems = new ArrayList<>();
        for (String kind : KINDS) {
            for (String what : BOUNDED.getOrDefault(kind, List.of())) {
                String name = prefix + kind + "." + what;
                int value = value(text, name);
                String least = bound(kind, "min", what);
                String most = bound(kind, "max", what);
                boolean tooLittle = isBound(least) && value < value(text, least);
                boolean tooMuch = isBound(most) && value > value(text, most);
                if (tooLittle || tooMuch)
                    problems.add(name + " is " + value + ", expected " + expected(text, least, most));
            }
            heartbeatsComeInTime(prefix + kind, text, problems);
        }
        return problems;
    }

    private static String expected(UnaryOperator<String> text, String least, String most) {
        if (!isBound(least)) return "at most " + most + " (" + value(text, most) + ")";
        if (!isBound(most)) return "at least " + least + " (" + value(text, least) + ")";
        return "one between " + least + " (" + value(text, least) + ") and " + most + " (" + value(text, most) + ")";
    }

    private static void heartbeatsComeInTime(String prefix, UnaryOperator<String> text, List<String> problems) {
        int session = value(text, prefix + ".session.timeout.ms");
        int heartbeat = value(text, prefix + ".heartbeat.interval.ms");
        if (heartbeat >= session)
            problems.add(prefix + ".heartbeat.interval.ms is " + heartbeat + ", expected one below " + prefix
                    + ".session.timeout.ms (" + session + ")");
    }

    /** {@code value} of the group's setting {@code name}, or the bound it lies beyond. */
    static int clamped(String name, int value, BrokerSettings node) {
        int dot = name.indexOf('.');
        String kind = name.substring(0, dot);
        String what = name.substring(dot + 1);
        if (!BOUNDED.getOrDefault(kind, List.of()).contains(what)) return value;
        String least = bound(kind, "min", what);
        String most = bound(kind, "max", what);
        int clamped = isBound(most) ? Math.min(node.integer(most), value) : value;
        return isBound(least) ? Math.max(node.integer(least), clamped) : clamped;
    }

    /** Like {@link #clamped}, for any node setting. */
    static String clampedOfNode(String name, String text, BrokerSettings node) {
        for (String kind : KINDS)
            for (String what : BOUNDED.getOrDefault(kind, List.of()))
                if (name.equals("group." + kind + "." + what))
                    return Integer.toString(clamped(kind + "." + what, Integer.parseInt(text.trim()), node));
        return text;
    }

    /**
     * The name of a bound. It drops {@code num.}: {@code num.standby.replicas} is bounded by {@code
     * max.standby.replicas}.
     */
    private static String bound(String kind, String which, String what) {
        String bounded = what.startsWith(COUNT) ? what.substring(COUNT.length()) : what;
        return "group." + kind + "." + which + "." + bounded;
    }

    private static boolean isBound(String name) {
        return BrokerConfigSchema.key(name).isPresent();
    }

    private static int value(UnaryOperator<String> text, String name) {
        return Integer.parseInt(text.apply(name).trim());
    }
}
