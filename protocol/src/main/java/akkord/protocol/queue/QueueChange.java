package akkord.protocol.queue;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import com.google.common.primitives.Longs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A change of a queue's own options. The queue remembers its first options, because running programs go on declaring it with them. The
 * three dead-letter options change together: naming one resets the others, so that a change alone shows which rights it needs.
 *
 * @param set values by the stored names of {@link QueueOption}s
 * @param reset the options that return to their defaults
 */
public record QueueChange(Map<String, String> set, List<String> reset) {
    /** The argument that counts the changes, so that one of two concurrent changes is refused instead of lost. */
    static final String REVISION = "revision";

    /** The argument with the options before the first change. */
    static final String FIRST_DECLARED = "first-declared";

    private static final Set<String> DEAD_LETTERS =
            Set.of("dead-letter-queue", "dead-letter-exchange", "dead-letter-key");

    /** These have decided the order of the messages that the queue already has. */
    private static final Set<String> FIXED = Set.of("max-priority");

    public static boolean canChange(QueueOption option) {
        return !FIXED.contains(option.name());
    }

    /**
     * Returns the changed options, or {@code before} if nothing changes.
     *
     * @throws RefusedException INVALID_CONFIG, for an unknown or fixed option, or a wrong value
     */
    public QueueOptions applyTo(QueueOptions before) {
        Map<String, String> values = values(before);
        for (String name : Stream.concat(set.keySet().stream(), reset.stream()).toList()) {
            if (!canChange(option(name)))
                throw invalid(
                        name + " cannot change, because it has ordered the queue's messages: create another queue");
            if (set.containsKey(name) && reset.contains(name)) throw invalid(name + " is both set and reset");

            values.keySet().removeAll(DEAD_LETTERS.contains(name) ? DEAD_LETTERS : Set.of(name));
        }
        values.putAll(set);
        QueueOptions after = with(before, values);
        if (after.equals(before)) return before;
        return after.withArgument(REVISION, Long.toString(revision(before) + 1))
                .withArgument(
                        FIRST_DECLARED,
                        before.arguments().getOrDefault(FIRST_DECLARED, HeaderTypes.encode(values(before))));
    }

    /** Returns the options of a queue that had no owner, after a user has become its owner. */
    public static QueueOptions withOwner(QueueOptions before, String principal) {
        return before.withArgument(QueueConfig.OWNER_ARGUMENT, principal)
                .withArgument(REVISION, Long.toString(revision(before) + 1));
    }

    /** Returns whether one change leads from a definition to the other. A queue can gain an owner, but never change it. */
    public static boolean leads(QueueConfig from, QueueConfig to) {
        QueueOptions before = from.options()
                .withArgument(
                        QueueConfig.OWNER_ARGUMENT, from.owner().or(to::owner).orElse(null));
        return from.name().equals(to.name())
                && revision(to.options()) == revision(before) + 1
                && fixedPart(before).equals(fixedPart(to.options()));
    }

    public static long revision(QueueOptions options) {
        return Objects.requireNonNullElse(Longs.tryParse(options.arguments().getOrDefault(REVISION, "")), 0L);
    }

    /** Returns the options before the first change. */
    public static QueueOptions asFirstDeclared(QueueOptions options) {
        String first = options.arguments().get(FIRST_DECLARED);
        return first == null ? options : with(options, HeaderTypes.decode(first));
    }

    /** Returns the options without the arguments that record their changes. */
    public static QueueOptions withoutHistory(QueueOptions options) {
        return options.withArgument(REVISION, null).withArgument(FIRST_DECLARED, null);
    }

    private static QueueOptions fixedPart(QueueOptions options) {
        Map<String, String> fixed = values(options);
        fixed.keySet().retainAll(FIXED);
        return withoutHistory(with(options, fixed));
    }

    private static Map<String, String> values(QueueOptions options) {
        Map<String, String> values = new HashMap<>();
        for (QueueOption option : QueueOption.ALL)
            option.valueIn(options).ifPresent(value -> values.put(option.name(), value));
        return values;
    }

    private static QueueOptions with(QueueOptions base, Map<String, String> values) {
        QueueOptions.Builder options = QueueOptions.builder()
                .kind(base.kind())
                .autoDelete(base.autoDelete())
                .arguments(base.arguments());
        try {
            values.forEach((name, value) -> option(name).set(options, value));
        } catch (IllegalArgumentException wrong) {
            throw invalid(String.valueOf(wrong.getMessage()));
        }
        return options.build();
    }

    private static QueueOption option(String name) {
        return QueueOption.named(name).orElseThrow(() -> invalid("there is no queue option " + name));
    }

    private static RefusedException invalid(String why) {
        return new RefusedException(ErrorCode.INVALID_CONFIG, why);
    }
}
