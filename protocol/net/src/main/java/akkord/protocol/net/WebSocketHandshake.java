package akkord.protocol.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import akkord.protocol.address.SitePolicy;
import akkord.protocol.config.SecurityProtocol;
import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Answers the opening handshake of a WebSocket (RFC 6455, section 4.2), at any path. The port serves nothing else. */
record WebSocketHandshake(List<String> subprotocols, SecurityProtocol security, SitePolicy sites) {

    static final int REQUEST_BYTES_MAX = 8 << 10;

    private static final String KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    record Response(boolean isUpgrade, String text) {}

    /** @param request the request line and the headers */
    Response answer(String request) {
        if (request.length() > REQUEST_BYTES_MAX)
            return refusal("431 Request Header Fields Too Large", "a request may have " + REQUEST_BYTES_MAX + " bytes");
        String key = header(request, "Sec-WebSocket-Key");
        if (!request.startsWith("GET ")
                || key.isEmpty()
                || !header(request, "Upgrade").equalsIgnoreCase("websocket")
                || !header(request, "Sec-WebSocket-Version").equals("13"))
            return refusal("426 Upgrade Required", "this port serves only WebSocket, version 13");
        // A browser always sends an Origin here. It lends a page no password for a login inside the WebSocket.
        Optional<SitePolicy.Rejection> foreign =
                security.hasSasl() || header(request, "Origin").isEmpty()
                        ? Optional.empty()
                        : sites.check(header(request, "Host"), name -> header(request, name));
        if (foreign.isPresent())
            return refusal(foreign.get().status() + " Refused", foreign.get().message());
        List<String> offered = Splitter.on(',')
                .trimResults()
                .omitEmptyStrings()
                .splitToList(header(request, "Sec-WebSocket-Protocol"));
        Optional<String> chosen =
                subprotocols.stream().filter(offered::contains).findFirst();
        if (chosen.isEmpty() && !offered.isEmpty())
            return refusal("400 Bad Request", "this port has the subprotocols " + String.join(", ", subprotocols));
        return new Response(
                true,
                "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                        + chosen.map(name -> "Sec-WebSocket-Protocol: " + name + "\r\n")
                                .orElse("")
                        + "Sec-WebSocket-Accept: " + accepted(key) + "\r\n\r\n");
    }

    /** Returns the header's values, separated by commas. */
    private static String header(String request, String name) {
        String prefix = name + ":";
        return request.lines()
                .filter(line -> line.regionMatches(true, 0, prefix, 0, prefix.length()))
                .map(line -> line.substring(prefix.length()).strip())
                .collect(Collectors.joining(","));
    }

    @SuppressWarnings("deprecation") // the RFC prescribes SHA-1
    private static String accepted(String key) {
        return Base64.getEncoder()
                .encodeToString(
                        Hashing.sha1().hashString(key + KEY_SUFFIX, ISO_8859_1).asBytes());
    }

    private static Response refusal(String status, String why) {
        return new Response(
                false,
                "HTTP/1.1 " + status + "\r\nConnection: close\r\nSec-WebSocket-Version: 13\r\n"
                        + "Content-Type: text/plain\r\nContent-Length: " + (why.length() + 1) + "\r\n\r\n" + why
                        + "\n");
    }
}
