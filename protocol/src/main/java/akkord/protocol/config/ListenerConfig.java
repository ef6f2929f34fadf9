package akkord.protocol.config;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's settings as one listener sees them: those with its prefix {@code listener.name.NAME.} override the others.
 */
public final class ListenerConfig {

    private final BrokerSettings node;
    private final List<String> names;
    private final List<String> prefixes;

    private ListenerConfig(BrokerSettings node, List<String> names, List<String> prefixes) {
        this.node = node;
        this.names = names;
        this.prefixes = prefixes;
    }

    /** @param names the listener's name, then that of a listener whose settings it falls back to */
    public static ListenerConfig of(BrokerSettings node, String... names) {
        return new ListenerConfig(
                node,
                List.of(names),
                Stream.of(names).map(name -> "listener.name." + name + ".").toList());
    }

    /** A view that also honours the mechanism's prefix, with precedence: {@code listener.name.NAME.plain.}. */
    public ListenerConfig ofMechanism(String mechanism) {
        return new ListenerConfig(
                node,
                names,
                prefixes.stream()
                        .flatMap(prefix -> Stream.of(prefix + mechanism + ".", prefix))
                        .toList());
    }

    /** The listener's name, then that of a listener whose settings it falls back to. */
    public List<String> names() {
        return names;
    }

    /** The value that is set with a listener prefix; null if there is none. */
    public @Nullable String own(String name) {
        List<String> given = node.prefixedNames();
        for (String prefix : prefixes)
            for (String one : given) if (one.equalsIgnoreCase(prefix + name)) return node.text(one);
        return null;
    }

    /** The default where it is not set, null where there is none. */
    public @Nullable String text(String name) {
        String own = own(name);
        String text = own != null ? own : node.text(name);
        return text == null ? null : text.strip();
    }

    /** The value of a setting that has a default. */
    public String required(String name) {
        return Objects.requireNonNull(text(name), name);
    }

    public long number(String name) {
        return Long.parseLong(required(name));
    }

    public List<String> list(String name) {
        return Stream.of(required(name).split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
