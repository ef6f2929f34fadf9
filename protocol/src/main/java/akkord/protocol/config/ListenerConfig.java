package akkord.protocol.config;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node's settings as one listener sees them: what has its prefix {@code listener.name.NAME.} comes before what has none. */
public final class ListenerConfig {

    private final BrokerSettings node;
    private final List<String> names;
    private final List<String> prefixes;

    private ListenerConfig(BrokerSettings node, List<String> names, List<String> prefixes) {
        this.node = node;
        this.names = names;
        this.prefixes = prefixes;
    }

    /** @param names of the listener, and then of one whose settings it takes where it has none */
    public static ListenerConfig of(BrokerSettings node, String... names) {
        return new ListenerConfig(
                node,
                List.of(names),
                Stream.of(names).map(name -> "listener.name." + name + ".").toList());
    }

    /** Before those comes what names the mechanism, too: {@code listener.name.NAME.plain.}. */
    public ListenerConfig ofMechanism(String mechanism) {
        return new ListenerConfig(
                node,
                names,
                prefixes.stream()
                        .flatMap(prefix -> Stream.of(prefix + mechanism + ".", prefix))
                        .toList());
    }

    /** Of the listener, and then of one whose settings it takes where it has none. */
    public List<String> names() {
        return names;
    }

    /** Only what is set with a prefix. */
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

    /** Of a setting that has a default. */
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
