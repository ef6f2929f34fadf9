package akkord.protocol.net;

import akkord.protocol.config.DeclaredListeners;
import akkord.protocol.domain.ListenerAddress;
import java.util.List;

/**
 * One port of an optional protocol, written as {@code NAME[+ws][+proxy]://host:port}.
 *
 * @param name selects TLS and logins, as the name of a Kafka listener does
 * @param isProxied whether each connection begins with a header of the PROXY protocol
 */
public record ListenerUrl(String name, String host, int port, boolean isWebSocket, boolean isProxied) {

    /** The port of a setting such as {@code akkord.mqtt.port}, which has the TLS and logins of the gRPC port. */
    public static ListenerUrl likeGrpc(String host, int port) {
        return new ListenerUrl(DeclaredListeners.GRPC, host, port, false, false);
    }

    /** @throws IllegalArgumentException if the text is not such a URL */
    public static ListenerUrl parse(String text, String defaultHost) {
        ListenerAddress address = ListenerAddress.parse(text);
        List<String> words = List.of(address.name().split("\\+", -1));
        List<String> options = words.subList(1, words.size());
        if (words.get(0).isEmpty() || !List.of("WS", "PROXY").containsAll(options))
            throw new IllegalArgumentException(
                    "\"" + text + "\" must begin with a listener's name, which only +ws and +proxy may follow");
        String host = address.host().isEmpty() ? defaultHost : address.host();
        return new ListenerUrl(words.get(0), host, address.port(), options.contains("WS"), options.contains("PROXY"));
    }

    public boolean isLikeGrpc() {
        return equals(likeGrpc(host, port));
    }

    public ListenerUrl withPort(int other) {
        return new ListenerUrl(name, host, other, isWebSocket, isProxied);
    }

    @Override
    public String toString() {
        return new ListenerAddress(name + (isWebSocket ? "+ws" : "") + (isProxied ? "+proxy" : ""), host, port)
                .toString();
    }
}
