package akkord.protocol.door.http;

import akka.http.javadsl.model.Host;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.Uri;
import akka.http.javadsl.model.headers.RawHeader;
import akkord.protocol.address.AllowedHosts;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Protects against cross-site requests, which would use a visitor's credentials and network access. It relies on
 * headers that a page cannot set, so programs need no CSRF token.
 *
 * @param origins see {@code akkord.http.allowed-origins}
 */
record SitePolicy(AllowedHosts hosts, List<String> origins) {

    private static final Pattern ORIGIN = Pattern.compile("^https?://([^/?#]*)");

    static SitePolicy of(HttpContext context, HttpSettings settings) {
        String urlHost = origin(context.url()).replaceAll("^.*//|:\\d+$", "");
        // Under a foreign host name a browser rejects the node's certificate and does not send the user's
        // credentials.
        boolean isSecured =
                context.access().isEncrypted() || !context.access().schemes().isEmpty();
        return new SitePolicy(
                isSecured ? AllowedHosts.ANY : AllowedHosts.of(settings.allowedHosts(), context.host(), urlHost),
                settings.allowedOrigins());
    }

    /** @throws HttpError when the request may come from a page of another site */
    void check(HttpRequest request, boolean isPage) {
        Host host = request.getUri().getHost();
        if (host.isNamedHost() && !hosts.allows(host.address()))
            throw new HttpError(421, AllowedHosts.refusal(host.address()));
        if (isPage && request.method().isSafe()) return;
        Optional<String> page = HttpCall.header(request, "Origin").or(() -> HttpCall.header(request, "Referer"));
        if (page.map(SitePolicy::origin).filter(origins::contains).isPresent()) return;
        // Browsers send Sec-Fetch-Site only over TLS and to localhost.
        boolean isOwn = HttpCall.header(request, "Sec-Fetch-Site")
                .map(site -> site.equals("same-origin") || site.equals("none"))
                .orElseGet(() -> page.isEmpty() || isAt(page.get(), request.getUri()));
        if (!isOwn) throw foreign();
    }

    static boolean isPreflight(HttpRequest request) {
        return request.method().value().equals("OPTIONS")
                && request.getHeader("Access-Control-Request-Method").isPresent();
    }

    HttpResponse preflight(HttpRequest request, String methods) {
        if (permissions(request).isEmpty()) throw foreign();
        String headers =
                HttpCall.header(request, "Access-Control-Request-Headers").orElse("content-type");
        return HttpResponse.create()
                .withStatus(204)
                .addHeader(RawHeader.create("Access-Control-Allow-Methods", methods))
                .addHeader(RawHeader.create("Access-Control-Allow-Headers", headers))
                .addHeader(RawHeader.create("Access-Control-Max-Age", "600"));
    }

    /** The CORS headers that let a page of an allowed origin read the response. */
    List<HttpHeader> permissions(HttpRequest request) {
        return HttpCall.header(request, "Origin")
                .filter(origins::contains)
                .map(origin -> List.<HttpHeader>of(
                        RawHeader.create("Access-Control-Allow-Origin", origin),
                        RawHeader.create("Access-Control-Allow-Credentials", "true"),
                        RawHeader.create("Vary", "Origin")))
                .orElse(List.of());
    }

    private static String origin(String url) {
        Matcher origin = ORIGIN.matcher(url);
        return origin.find() ? origin.group() : "";
    }

    /** Compares host and port but not the scheme, because a proxy in front of the node may terminate TLS. */
    private static boolean isAt(String url, Uri own) {
        Matcher origin = ORIGIN.matcher(url);
        int port = own.asScala().authority().port();
        return origin.find() && origin.group(1).equalsIgnoreCase(own.getHost() + (port == 0 ? "" : ":" + port));
    }

    private static HttpError foreign() {
        return new HttpError(
                403, "pages of other sites may not use this node, unless akkord.http.allowed-origins names them");
    }
}
