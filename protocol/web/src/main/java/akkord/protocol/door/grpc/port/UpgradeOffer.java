package akkord.protocol.door.grpc.port;

import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpProtocols;
import akka.http.javadsl.model.HttpRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Decides which HTTP/2 upgrade requests ({@code Upgrade: h2c}, RFC 7540, section 3.2) are accepted. The others are
 * answered in HTTP/1.1.
 */
final class UpgradeOffer {
    private UpgradeOffer() {}

    /**
     * A body has to be read whole before the protocol changes, and so before the login. That is done only for a small call of gRPC,
     * whose clients may need HTTP/2 for the trailers; plain HTTP reads its bodies by itself.
     *
     * @return the header {@code HTTP2-Settings} of an offer that is taken
     */
    static Optional<String> accepted(HttpRequest request, long bodyBytesMax) {
        if (request.getHeader("upgrade").filter(UpgradeOffer::namesHttp2).isEmpty()) return Optional.empty();
        List<String> settings = StreamSupport.stream(request.getHeaders().spliterator(), false)
                .filter(header -> header.is("http2-settings"))
                .map(HttpHeader::value)
                .toList();
        boolean isTaken = settings.size() == 1
                && request.protocol().equals(HttpProtocols.HTTP_1_1)
                && (request.entity().isKnownEmpty() || isSmallCall(request.entity(), bodyBytesMax));
        return isTaken ? Optional.of(settings.get(0)) : Optional.empty();
    }

    private static boolean namesHttp2(HttpHeader upgrade) {
        return Stream.of(upgrade.value().split(",")).map(String::strip).anyMatch("h2c"::equalsIgnoreCase);
    }

    private static boolean isSmallCall(HttpEntity body, long bytesMax) {
        return body.getContentType().mediaType().toString().startsWith("application/grpc")
                && (body instanceof HttpEntity.Strict
                        || body.getContentLengthOption().orElse(Long.MAX_VALUE) <= bytesMax);
    }
}
