package akkord.protocol.door.kafka.setting;

import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.kafka.handler.NodeLoggers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Changes to this node's log levels, validated when added and applied together. */
final class LoggerChanges {

    /** Kafka has the level FATAL; Akkord's highest is ERROR. */
    private static final Map<String, String> OTHER_NAMES = Map.of("FATAL", "ERROR");

    private static final List<String> LEVELS = List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR");

    private record Change(String logger, @Nullable String level) {}

    private final NodeLoggers loggers;
    private final List<Change> changes = new ArrayList<>();

    LoggerChanges(NodeLoggers loggers) {
        this.loggers = loggers;
    }

    /** All of {@code ops} or none. */
    void add(List<ConfigOp> ops) {
        Set<String> known = loggers.levels().keySet();
        List<Change> checked = new ArrayList<>();
        for (ConfigOp op : ops) {
            if (!known.contains(op.name()))
                throw new RefusedException(ErrorCode.INVALID_CONFIG, "there is no logger " + op.name());
            checked.add(new Change(op.name(), level(op)));
        }
        changes.addAll(checked);
    }

    private static @Nullable String level(ConfigOp op) {
        return switch (op.kind()) {
            case SET -> level(op.name(), String.valueOf(op.value()));
            case DELETE -> {
                if (op.name().equals(NodeLoggers.ROOT))
                    throw new RefusedException(
                            ErrorCode.INVALID_REQUEST, "the root logger must have a level: set it to another");
                yield null;
            }
            case APPEND, SUBTRACT ->
                throw new RefusedException(
                        ErrorCode.INVALID_REQUEST, "the level of " + op.name() + " is no list: set or delete it");
        };
    }

    private static String level(String logger, String text) {
        String upper = text.toUpperCase(Locale.ROOT);
        String level = OTHER_NAMES.getOrDefault(upper, upper);
        if (!LEVELS.contains(level))
            throw new RefusedException(
                    ErrorCode.INVALID_CONFIG,
                    logger + " is \"" + text + "\", expected one of " + String.join(", ", LEVELS));
        return level;
    }

    void make() {
        changes.forEach(change -> loggers.set(change.logger(), change.level()));
    }
}
