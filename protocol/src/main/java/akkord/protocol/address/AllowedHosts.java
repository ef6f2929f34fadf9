package akkord.protocol.address;

import akkord.protocol.security.Hosts;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The names by which a browser may reach a port that has neither TLS nor passwords. This prevents DNS rebinding, which makes a browser
 * treat another site and the node as one origin.
 *
 * @param patterns see {@code akkord.http.allowed-hosts}
 */
public record AllowedHosts(List<String> patterns) {

    public static final AllowedHosts ANY = new AllowedHosts(List.of("*"));

    public static AllowedHosts of(List<String> configured, String... own) {
        return new AllowedHosts(Stream.concat(configured.stream(), Stream.of(own))
                .map(host -> host.toLowerCase(Locale.ROOT))
                .toList());
    }

    /** @param host a name, or an IP address without brackets */
    public boolean allows(String host) {
        String name = host.toLowerCase(Locale.ROOT);
        return !name.contains(".")
                || patterns.stream()
                        .anyMatch(one ->
                                one.equals("*") || one.equals(name) || (one.startsWith(".") && name.endsWith(one)))
                || Hosts.address(name) != null;
    }

    public static String refusal(String host) {
        return "this node is not known as " + host + "; use its address, or add the name to akkord.http.allowed-hosts";
    }
}
