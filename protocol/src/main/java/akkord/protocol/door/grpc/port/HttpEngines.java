package akkord.protocol.door.grpc.port;

import akka.Done;
import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.http.impl.engine.HttpConnectionIdleTimeoutBidi;
import akka.http.impl.engine.http2.Http2Blueprint;
import akka.http.impl.engine.http2.NoOpTelemetry$;
import akka.http.impl.engine.http2.ProtocolSwitch;
import akka.http.impl.engine.server.GracefulTerminatorStage;
import akka.http.impl.engine.server.MasterServerTerminator;
import akka.http.impl.engine.server.ServerTerminator;
import akka.http.scaladsl.Http$;
import akka.http.scaladsl.HttpExt;
import akka.http.scaladsl.model.HttpRequest;
import akka.http.scaladsl.model.HttpResponse;
import akka.http.scaladsl.settings.ServerSettings;
import akka.stream.Attributes;
import akka.stream.TLSProtocol.SessionBytes;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.stream.TLSProtocol.SslTlsOutbound;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.util.ByteString;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import scala.Option;
import scala.jdk.javaapi.DurationConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * Akka HTTP's engines for HTTP/1.1 and HTTP/2, for one connection at a time. Its public API gives HTTP/2 only together with the
 * socket, with no place for a bound between them; this is the one class that uses its internal one (decision 25).
 */
final class HttpEngines {
    private static final ByteString PREFACE_BEGINS = ByteString.fromString("PRI ");

    private final ActorSystem system;
    private final ServerSettings settings;
    private final MasterServerTerminator open;
    private final BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, ServerTerminator> http1;
    private final BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, ServerTerminator> http2;

    HttpEngines(ActorSystem system, ServerSettings settings, boolean encrypted) {
        this.system = system;
        this.settings = settings;
        HttpExt http = Http$.MODULE$.apply(system);
        open = new MasterServerTerminator(system.log());
        http1 = new BidiFlow<>(GracefulTerminatorStage.apply(system, settings)
                .atop(http.serverLayer(settings, Option.empty(), system.log(), encrypted)));
        http2 = new BidiFlow<>(Http2Blueprint.serverStackTls(
                settings, system.log(), NoOpTelemetry$.MODULE$, http.dateHeaderRendering()));
    }

    /**
     * Serves one connection in the protocol that its first bytes are of.
     *
     * @param frames sees all that a client of HTTP/2 sends, before the engine does
     */
    Flow<SslTlsInbound, SslTlsOutbound, CompletionStage<Done>> serve(
            Function<HttpRequest, CompletionStage<HttpResponse>> handler, Predicate<ByteString> frames) {
        var old = Flow.<HttpRequest>create()
                .mapAsync(settings.pipeliningLimit(), handler::apply)
                .joinMat(http1, Keep.<NotUsed, ServerTerminator>right());
        var streams = new Flow<>(Http2Blueprint.handleWithStreamIdHeader(
                settings.http2Settings().maxConcurrentStreams(),
                request -> FutureConverters.asScala(handler.apply(request)),
                system.dispatcher()));
        var framed = Flow.<SslTlsInbound>create()
                .filter(inbound -> !(inbound instanceof SessionBytes some) || frames.test(some.bytes()))
                .viaMat(
                        streams.joinMat(http2, Keep.<NotUsed, ServerTerminator>right()),
                        Keep.<NotUsed, ServerTerminator>right());
        return new Flow<>(ProtocolSwitch.apply(HttpEngines::protocol, old.asScala(), framed.asScala()))
                .watchTermination((chosen, ended) -> {
                    FutureConverters.asJava(chosen).thenAccept(connection -> remember(connection, ended));
                    return ended;
                });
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

    /** For the whole of a connection's stream: the engines rely on hearing of a failure before they are cancelled. */
    Attributes attributes() {
        return Http$.MODULE$.cancellationStrategyAttributeForDelay(settings.streamCancellationDelay());
    }

    /** Waits for the requests in progress, then ends all connections. */
    CompletionStage<?> terminate(Duration deadline) {
        return FutureConverters.asJava(open.terminate(DurationConverters.toScala(deadline), system.dispatcher()));
    }
}
