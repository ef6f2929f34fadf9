package akkord.protocol.config;

import akkord.protocol.domain.ListenerAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The listeners in a node's settings, except Kafka's controller listeners, which the cluster port replaces. Every
 * method throws {@link IllegalArgumentException} if the settings are inconsistent.
 */
public final class DeclaredListeners {

    /** Under this name the gRPC port has a protocol and settings of its own. */
    public static final String GRPC = "GRPC";

    private static final String PROTOCOLS = "listener.security.protocol.map";

    private final Function<String, @Nullable String> settings;

    /** @param settings the text by Kafka's name; null where it is not set */
    public DeclaredListeners(Function<String, @Nullable String> settings) {
        this.settings = settings;
    }

    /** Empty where {@code listeners} is not set: there is the inter-broker listener alone then. */
    public List<ListenerAddress> bound() {
        return addresses("listeners");
    }

    public Optional<ListenerAddress> bound(String name) {
        return named(bound(), name);
    }

    public Optional<ListenerAddress> advertised(String name) {
        return named(addresses("advertised.listeners"), name);
    }

    /** The names of all listeners, the inter-broker listener first. */
    public List<String> names() {
        return Stream.concat(Stream.of(interBroker()), bound().stream().map(ListenerAddress::name))
                .distinct()
                .toList();
    }

    /** The name of the listener that followers fetch from: the one that is named so, or the first without security, or the first. */
    public String interBroker() {
        List<ListenerAddress> written = bound().isEmpty() ? addresses("advertised.listeners") : bound();
        List<String> names = written.stream().map(ListenerAddress::name).toList();
        Optional<String> chosen = words("inter.broker.listener.name")
                .findFirst()
                .or(() -> words("security.inter.broker.protocol")
                        .filter(word -> !word.equals("PLAINTEXT"))
                        .findFirst());
        if (chosen.isPresent() && !names.isEmpty() && !names.contains(chosen.get()))
            throw new IllegalArgumentException("the inter-broker listener " + chosen.get()
                    + " is not among the listeners " + names + ": name one of them in inter.broker.listener.name");
        return chosen.or(() -> names.stream()
                        .filter(name -> protocol(name) == SecurityProtocol.PLAINTEXT)
                        .findFirst())
                .or(() -> names.stream().findFirst())
                .orElse("PLAINTEXT");
    }

    /** A name that the map does not have is its own protocol; {@link #GRPC} has that of the inter-broker listener. */
    public SecurityProtocol protocol(String name) {
        Optional<String> mapped = words(PROTOCOLS)
                .map(pair -> pair.replaceAll("\\s", ""))
                .filter(pair -> pair.startsWith(name + ":"))
                .map(pair -> pair.substring(name.length() + 1))
                .findFirst();
        if (mapped.isEmpty() && name.equals(GRPC) && !interBroker().equals(GRPC)) return protocol(interBroker());
        return Stream.of(SecurityProtocol.values())
                .filter(protocol -> protocol.name().equals(mapped.orElse(name)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(PROTOCOLS + " must give the listener " + name
                        + " one of " + List.of(SecurityProtocol.values()) + ", as in " + name + ":SASL_SSL"));
    }

    private List<ListenerAddress> addresses(String setting) {
        List<String> named = words("controller.listener.names").toList();
        List<String> controllers = named.isEmpty() ? List.of("CONTROLLER") : named;
        List<ListenerAddress> all = items(setting).map(ListenerAddress::parse).toList();
        List<ListenerAddress> ofClients =
                all.stream().filter(one -> !controllers.contains(one.name())).toList();
        if (ofClients.isEmpty() && !all.isEmpty())
            throw new IllegalArgumentException(setting + " has no listener for clients: " + all);
        if (all.stream().map(ListenerAddress::name).distinct().count() < all.size())
            throw new IllegalArgumentException(setting + " has a name twice: " + all);
        if (named(all, GRPC).isPresent())
            throw new IllegalArgumentException(
                    setting + " cannot have " + GRPC + ": that is the gRPC port, which --grpc-port sets");
        return ofClients;
    }

    private static Optional<ListenerAddress> named(List<ListenerAddress> addresses, String name) {
        return addresses.stream().filter(address -> address.name().equals(name)).findFirst();
    }

    private Stream<String> words(String setting) {
        return items(setting).map(item -> item.toUpperCase(Locale.ROOT));
    }

    private Stream<String> items(String setting) {
        return Stream.ofNullable(settings.apply(setting))
                .flatMap(text -> Stream.of(text.split(",")))
                .map(String::strip)
                .filter(item -> !item.isEmpty());
    }
}
