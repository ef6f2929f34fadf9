package akkord.protocol.door.http;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import java.util.List;

/**
 * The CORS headers for pages of allowed sites. The port has refused other sites before their requests get here.
 *
 * @param origins see {@code akkord.http.allowed-origins}
 */
record Cors(List<String> origins) {

    static boolean isPreflight(HttpRequest request) {
        return request.method().value().equals("OPTIONS")
                && request.getHeader("Access-Control-Request-Method").isPresent();
    }

    static HttpResponse preflight(HttpRequest request, String methods) {
        String headers =
                HttpCall.header(request, "Access-Control-Request-Headers").orElse("content-type");
        return HttpResponse.create()
                .withStatus(204)
                .addHeader(RawHeader.create("Access-Control-Allow-Methods", methods))
                .addHeader(RawHeader.create("Access-Control-Allow-Headers", headers))
                .addHeader(RawHeader.create("Access-Control-Max-Age", "600"));
    }

    /** The headers that let a page of an allowed origin read the response. */
    List<HttpHeader> permissions(HttpRequest request) {
        return HttpCall.header(request, "Origin")
                .filter(origins::contains)
                .map(origin -> List.<HttpHeader>of(
                        RawHeader.create("Access-Control-Allow-Origin", origin),
                        RawHeader.create("Access-Control-Allow-Credentials", "true"),
                        RawHeader.create("Vary", "Origin")))
                .orElse(List.of());
    }
}
