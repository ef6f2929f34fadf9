package akkord.protocol.door.grpc.port;

import akka.Done;
import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.http.impl.engine.HttpConnectionIdleTimeoutBidi;
import akka.http.impl.engine.http2.FrameEvent.Setting;
import akka.http.impl.engine.http2.Http2;
import akka.http.impl.engine.http2.Http2Blueprint;
import akka.http.impl.engine.http2.Http2Blueprint$;
import akka.http.impl.engine.http2.ProtocolSwitch;
import akka.http.impl.engine.server.GracefulTerminatorStage;
import akka.http.impl.engine.server.MasterServerTerminator;
import akka.http.impl.engine.server.ServerTerminator;
import akka.http.impl.engine.server.UpgradeToOtherProtocolResponseHeader;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.Connection;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.scaladsl.Http$;
import akka.http.scaladsl.HttpExt;
import akka.http.scaladsl.model.HttpProtocols;
import akka.http.scaladsl.model.HttpRequest;
import akka.http.scaladsl.model.HttpResponse;
import akka.http.scaladsl.model.http2.Http2SettingsHeader;
import akka.http.scaladsl.settings.ServerSettings;
import akka.stream.Attributes;
import akka.stream.TLSProtocol.SendBytes;
import akka.stream.TLSProtocol.SessionBytes;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.stream.TLSProtocol.SslTlsOutbound;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.util.ByteString;
import com.google.common.collect.Lists;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import scala.Option;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.DurationConverters;
import scala.jdk.javaapi.FutureConverters;
import scala.util.Try;

/**
 * Akka HTTP's engines for HTTP/1.1 and HTTP/2, for one connection at a time. Its public API gives HTTP/2 only together with the
 * socket, with no place for a bound between them; only this class, {@link Http2Layers} and {@link SendWindows} use its internal one
 * (decision 25).
 */
final class HttpEngines {
    private static final ByteString PREFACE_BEGINS = ByteString.fromString("PRI ");
    private static final int PIECE_BYTES = 16 << 10;

    private final ActorSystem system;
    private final ServerSettings settings;
    private final PortSettings port;
    private final boolean encrypted;
    private final HttpExt http;
    private final MasterServerTerminator open;
    private final Http2Layers layers;
    private final BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, ServerTerminator> http1;

    HttpEngines(ActorSystem system, ServerSettings settings, PortSettings port, boolean encrypted) {
        this.system = system;
        this.settings = settings;
        this.port = port;
        this.encrypted = encrypted;
        http = Http$.MODULE$.apply(system);
        open = new MasterServerTerminator(system.log());
        http1 = new BidiFlow<>(GracefulTerminatorStage.apply(system, settings)
                .atop(http.serverLayer(settings, Option.empty(), system.log(), encrypted)));
        layers = new Http2Layers(settings, system.log(), http.dateHeaderRendering());
    }

    /**
     * Serves one connection in the protocol that its first bytes show, or in HTTP/2 after an {@link UpgradeOffer}.
     *
     * @param frames sees all bytes from an HTTP/2 client before the engine does
     * @param streams sees all bytes sent to an HTTP/2 client
     */
    Flow<SslTlsInbound, SslTlsOutbound, CompletionStage<Done>> serve(
            Function<HttpRequest, CompletionStage<HttpResponse>> handler,
            Predicate<ByteString> frames,
            Http2Streams streams) {
        ContentLengths lengths = new ContentLengths();
        var requests = Flow.<HttpRequest>create()
                .mapAsync(settings.pipeliningLimit(), request -> answerOrUpgrade(request, handler, frames, streams))
                .map(response -> {
                    if (response.status().equals(StatusCodes.SWITCHING_PROTOCOLS)) lengths.upgraded();
                    return response;
                })
                .joinMat(http1, Keep.<NotUsed, ServerTerminator>right());
        var old = Flow.<SslTlsInbound>create()
                .<SslTlsInbound>mapConcat(inbound -> inbound instanceof SessionBytes read
                        ? Lists.transform(
                                lengths.checked(read.bytes()),
                                piece -> inPieces(new SessionBytes(read.session(), piece)))
                        : List.of(inbound))
                .viaMat(requests, Keep.<NotUsed, ServerTerminator>right());
        var http2 = layers.stack(List.of()).atop(new BidiFlow<>(Http2Blueprint$.MODULE$.unwrapTls()));
        var framed = Flow.<SslTlsInbound>create()
                .filter(inbound -> !(inbound instanceof SessionBytes some) || frames.test(some.bytes()))
                .viaMat(
                        streams(handler).joinMat(http2, Keep.<NotUsed, ServerTerminator>right()),
                        Keep.<NotUsed, ServerTerminator>right())
                .map(outbound -> {
                    if (outbound instanceof SendBytes some) streams.sent(some.bytes());
                    return outbound;
                });
        return new Flow<>(ProtocolSwitch.apply(HttpEngines::protocol, old.asScala(), framed.asScala()))
                .watchTermination((chosen, ended) -> {
                    FutureConverters.asJava(chosen).thenAccept(connection -> remember(connection, ended));
                    return ended;
                });
    }

    /**
     * The parser of HTTP/1.1 keeps a slice of the last request line. Without this copy an idle connection would keep a whole read of
     * its socket, which is twice what the memory budget counts for the connection.
     */
    private static SslTlsInbound inPieces(SessionBytes read) {
        if (read.bytes().size() <= PIECE_BYTES) return read;
        ByteString pieces = ByteString.emptyByteString();
        for (ByteString rest = read.bytes(); !rest.isEmpty(); rest = rest.drop(PIECE_BYTES))
            pieces = pieces.concat(
                    ByteString.fromArrayUnsafe(rest.take(PIECE_BYTES).toArray()));
        return new SessionBytes(read.session(), pieces);
    }

    private Flow<HttpRequest, HttpResponse, NotUsed> streams(
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        return new Flow<>(Http2Blueprint.handleWithStreamIdHeader(
                settings.http2Settings().maxConcurrentStreams(),
                request -> FutureConverters.asScala(handler.apply(request)),
                system.dispatcher()));
    }

    /** With TLS there is no upgrade: the handshake has chosen the protocol. */
    private CompletionStage<HttpResponse> answerOrUpgrade(
            HttpRequest request,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler,
            Predicate<ByteString> frames,
            Http2Streams streams) {
        Optional<Seq<Setting>> offered = UpgradeOffer.accepted(request, port.upgradeBodyBytesMax())
                .map(header -> Http2SettingsHeader.parse(header, system.log()))
                .filter(Try::isSuccess)
                .map(Try::get);
        if (encrypted || offered.isEmpty()) return handler.apply(request);
        return request.toStrict(port.handshakeTimeout().toMillis(), system).handle((whole, broken) -> (HttpResponse)
                (broken == null
                        ? switchTo(upgraded((HttpRequest) whole, offered.get(), handler, frames, streams))
                        : akka.http.javadsl.model.HttpResponse.create().withStatus(StatusCodes.BAD_REQUEST)));
    }

    private static akka.http.javadsl.model.HttpResponse switchTo(Flow<ByteString, ByteString, ?> http2) {
        return akka.http.javadsl.model.HttpResponse.create()
                .withStatus(StatusCodes.SWITCHING_PROTOCOLS)
                .addHeader(Connection.create("Upgrade"))
                .addHeader(RawHeader.create("Upgrade", "h2c"))
                .addHeader(new UpgradeToOtherProtocolResponseHeader(
                        http2.<Object>mapMaterializedValue(any -> any).asScala()));
    }

    /** The rest of a connection, on which the request that made the offer is the {@link FirstStream}. */
    private Flow<ByteString, ByteString, ?> upgraded(
            HttpRequest offer,
            Seq<Setting> ofClient,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler,
            Predicate<ByteString> frames,
            Http2Streams streams) {
        FirstStream first = new FirstStream();
        streams.openFirstStream();
        HttpRequest offered = (HttpRequest)
                offer.withProtocol(HttpProtocols.HTTP$div2$u002E0()).addAttribute(Http2.streamId(), FirstStream.ID);
        var engine = Flow.<HttpRequest>create()
                .map(request ->
                        request.getAttribute(Http2.streamId()).equals(Optional.of(FirstStream.ID)) ? offered : request)
                .via(streams(handler))
                .joinMat(layers.stack(CollectionConverters.asJava(ofClient)), Keep.<NotUsed, ServerTerminator>right());
        return Flow.<ByteString>create()
                .filter(frames::test)
                .map(first::openedBehindPreface)
                .viaMat(engine, Keep.<NotUsed, ServerTerminator>right())
                .map(bytes -> {
                    streams.sent(bytes);
                    return bytes;
                })
                .watchTermination((connection, ended) -> {
                    remember(connection, ended);
                    return ended;
                });
    }

    /** 0 in HTTP/1.1. */
    static int streamId(akka.http.javadsl.model.HttpRequest request) {
        return request.getAttribute(Http2.streamId()).map(Integer.class::cast).orElse(0);
    }

    private static String protocol(SessionBytes first) {
        return first.bytes().startsWith(PREFACE_BEGINS, 0) ? "h2" : "http/1.1";
    }

    private void remember(ServerTerminator connection, CompletionStage<Done> ended) {
        open.registerConnection(connection, system.dispatcher());
        ended.whenComplete((done, failure) -> open.removeConnection(connection));
    }

    BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> idleTimeout(InetSocketAddress remote) {
        return new BidiFlow<>(
                HttpConnectionIdleTimeoutBidi.apply(settings.timeouts().idleTimeout(), Option.apply(remote)));
    }

    /** Attributes for a connection's whole stream: the engines must see a failure before they are cancelled. */
    Attributes attributes() {
        return Http$.MODULE$.cancellationStrategyAttributeForDelay(settings.streamCancellationDelay());
    }

    /** Waits for the requests in progress, then ends all connections. */
    CompletionStage<?> terminate(Duration deadline) {
        return FutureConverters.asJava(open.terminate(DurationConverters.toScala(deadline), system.dispatcher()));
    }
}
