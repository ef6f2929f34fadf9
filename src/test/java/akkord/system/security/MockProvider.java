package akkord.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jose4j.lang.JoseException;

/** An OpenID Connect provider on loopback, whose responses a test sets. It also stands in for an HTTP service that checks passwords. */
public final class MockProvider implements AutoCloseable {
    private final TokenIssuer keys = new TokenIssuer();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, Endpoint> endpoints = new ConcurrentHashMap<>();
    private final Map<String, String> requests = new ConcurrentHashMap<>();
    private volatile String url;

    record Response(int status, String singleQuotedJson) {}

    interface Endpoint {
        /** @param authorization that header; null if there is none */
        Response answer(String authorization, String body) throws JoseException;
    }

    public MockProvider() throws IOException, JoseException {
        moveTo("http://127.0.0.1:" + server.getAddress().getPort());
        answer("/keys", 200, keys.keys());
        server.createContext("/", this::serve);
        server.start();
    }

    /** Makes this address, such as that of a proxy, the provider's issuer and the start of its endpoints. */
    public void moveTo(String address) {
        url = address;
        answer(
                "/.well-known/openid-configuration",
                200,
                "{'issuer':'URL','jwks_uri':'URL/keys','authorization_endpoint':'URL/auth','token_endpoint':'URL/token','device_authorization_endpoint':'URL/device'}"
                        .replace("URL", address));
    }

    public String url() {
        return url;
    }

    /** Returns the settings below {@code akkord.authentication}. */
    public List<String> settings() {
        return List.of("oidc.issuer=" + url(), "oidc.client-id=" + TokenIssuer.AUDIENCE);
    }

    public void answer(String path, int status, String singleQuotedJson) {
        answer(path, (authorization, body) -> new Response(status, singleQuotedJson));
    }

    void answer(String path, Endpoint endpoint) {
        endpoints.put(path, endpoint);
    }

    /** Returns the authorization and the body. */
    public String lastRequest(String path) {
        return requests.get(path);
    }

    public String token(String user, Map<String, ?> more) throws JoseException {
        return keys.token(user, claims -> {
            claims.setIssuer(url());
            more.forEach(claims::setClaim);
        });
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String authorization = exchange.getRequestHeaders().getFirst("Authorization");
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            requests.put(path, authorization + " " + body);
            Endpoint endpoint = endpoints.get(path);
            Response response = endpoint == null ? new Response(404, "") : endpoint.answer(authorization, body);
            exchange.sendResponseHeaders(response.status(), 0);
            exchange.getResponseBody()
                    .write(response.singleQuotedJson().replace('\'', '"').getBytes(UTF_8));
        } catch (JoseException unsigned) {
            throw new IOException(unsigned);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
