package akkord.protocol.address;

import akkord.protocol.security.Hosts;
import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses the HTTP requests that a page of another site may have sent, with its visitor's network access and credentials. Every HTTP port
 * asks it before it routes a request. It relies on headers that a page cannot set, so programs need no CSRF token.
 *
 * @param hosts the names by which a browser may reach the port; see {@code akkord.http.allowed-hosts}
 * @param origins see {@code akkord.http.allowed-origins}
 */
public record SitePolicy(List<String> hosts, List<String> origins) {

    /** Any scheme: some WebSocket clients that are not browsers send the port's own URL as their origin. */
    private static final Pattern ORIGIN = Pattern.compile("^\\w+://([^/?#]*)");

    private static final Pattern PORT_OR_BRACKETS = Pattern.compile(":\\d+$|[\\[\\]]");

    /** The User-Agent of every browser has this word. PowerShell's, which also begins with "Mozilla", does not. */
    private static final String BROWSER_MARK = "Gecko";

    /** @param status the HTTP status of the response */
    public record Rejection(int status, String message) {}

    /**
     * @param http the block {@code akkord.http}
     * @param isSecured whether the port has TLS or logins. It then takes any host name, because under a foreign name a browser rejects the
     *     node's certificate and does not send the user's credentials
     */
    public static SitePolicy of(Config http, boolean isSecured, String advertisedHost) {
        List<String> hosts = new ArrayList<>(http.getStringList("allowed-hosts"));
        hosts.add(advertisedHost);
        hosts.add(host(authority(http.getString("advertised-url"))));
        hosts.replaceAll(host -> host.toLowerCase(Locale.ROOT));
        return new SitePolicy(isSecured ? List.of("*") : List.copyOf(hosts), http.getStringList("allowed-origins"));
    }

    /**
     * Returns why the request is refused, if it is.
     *
     * @param authority the host and port that the request names
     * @param header returns the value of a header, or an empty string
     */
    public Optional<Rejection> check(String authority, UnaryOperator<String> header) {
        String origin = header.apply("Origin");
        String page = origin.isEmpty() ? header.apply("Referer") : origin;
        if (!page.isEmpty() && origins.contains(origin(page))) return Optional.empty();
        if (!isOwnName(host(authority)))
            return Optional.of(new Rejection(
                    421,
                    "this node is not known as " + host(authority)
                            + "; use its address, or add the name to akkord.http.allowed-hosts"));
        // Browsers send Sec-Fetch-Site only over TLS and to localhost.
        String site = header.apply("Sec-Fetch-Site");
        if (!site.isEmpty()) return foreignUnless(site.equals("same-origin") || site.equals("none"));
        // The scheme is not compared, because a proxy in front of the node may terminate TLS.
        if (!page.isEmpty())
            return foreignUnless(!page.equals("null") && authority(page).equalsIgnoreCase(authority));
        // A page can make a browser send a GET without any of these headers, as with <img
        // referrerpolicy="no-referrer">.
        return header.apply("User-Agent").contains(BROWSER_MARK)
                ? Optional.of(
                        new Rejection(
                                403,
                                "the browser does not say which site this request comes from; use the console, TLS, or a program such as curl"))
                : Optional.empty();
    }

    /** Another site can point its own name at the node (DNS rebinding), and a browser then treats the two as one origin. */
    private boolean isOwnName(String host) {
        String name = host.toLowerCase(Locale.ROOT);
        return !name.contains(".")
                || hosts.stream()
                        .anyMatch(one ->
                                one.equals("*") || one.equals(name) || (one.startsWith(".") && name.endsWith(one)))
                || Hosts.address(name) != null;
    }

    private static Optional<Rejection> foreignUnless(boolean isOwnSite) {
        return isOwnSite
                ? Optional.empty()
                : Optional.of(new Rejection(
                        403,
                        "pages of other sites may not use this node, unless akkord.http.allowed-origins names them"));
    }

    /** Returns the URL's scheme, host and port, or the whole text if it is not a URL. */
    private static String origin(String url) {
        Matcher origin = ORIGIN.matcher(url);
        return origin.find() ? origin.group() : url;
    }

    /** Returns the URL's host and port, or the whole text if it is not a URL. */
    private static String authority(String url) {
        Matcher origin = ORIGIN.matcher(url);
        return origin.find() ? origin.group(1) : url;
    }

    private static String host(String authority) {
        return PORT_OR_BRACKETS.matcher(authority).replaceAll("");
    }
}
