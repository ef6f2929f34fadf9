package akkord.protocol.door.grpc.port;

import akka.NotUsed;
import akka.event.LoggingAdapter;
import akka.http.impl.engine.http2.FrameEvent;
import akka.http.impl.engine.http2.FrameEvent.Setting;
import akka.http.impl.engine.http2.FrameEvent.SettingsFrame;
import akka.http.impl.engine.http2.FrameLogger;
import akka.http.impl.engine.http2.Http2Blueprint;
import akka.http.impl.engine.http2.Http2SubStream;
import akka.http.impl.engine.parsing.HttpHeaderParser;
import akka.http.impl.engine.rendering.DateHeaderRendering;
import akka.http.impl.engine.server.ServerTerminator;
import akka.http.scaladsl.model.HttpRequest;
import akka.http.scaladsl.model.HttpResponse;
import akka.http.scaladsl.settings.ServerSettings;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Keep;
import akka.util.ByteString;
import java.util.List;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Akka HTTP's HTTP/2 layers, with the client's maximum frame size hidden so that the default of 16 KiB applies. The
 * layers buffer two frames for each stream whose client does not read, which could otherwise be 32 MiB outside the
 * node's limits on responses.
 */
final class Http2Layers {
    /** RFC 9113, section 6.5.2. */
    private static final int MAX_FRAME_SIZE = 5;

    private final ServerSettings settings;
    // Shared by all connections, because each of the two has a large header parser.
    private final BidiFlow<HttpResponse, Http2SubStream, Http2SubStream, HttpRequest, NotUsed> messages;
    private final BidiFlow<FrameEvent, ByteString, ByteString, FrameEvent, NotUsed> frames;

    Http2Layers(ServerSettings settings, LoggingAdapter log, DateHeaderRendering dates) {
        this.settings = settings;
        var parsing = settings.parserSettings();
        messages = new BidiFlow<>(Http2Blueprint.httpLayer(settings, log, dates));
        frames = new BidiFlow<>(
                        FrameLogger.logFramesIfEnabled(settings.http2Settings().logFrames()))
                .atop(new BidiFlow<>(Http2Blueprint.hpackCoding(HttpHeaderParser.apply(parsing, log), parsing)))
                .atop(new BidiFlow<>(Http2Blueprint.framing(settings.http2Settings(), log)))
                .atop(new BidiFlow<>(Http2Blueprint.errorHandling(log)))
                .atop(new BidiFlow<>(Http2Blueprint.idleTimeoutIfConfigured(
                        settings.timeouts().idleTimeout())));
    }

    /**
     * The layers of one connection.
     *
     * @param ofClient the settings that came with an {@link UpgradeOffer}, if any
     */
    BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, ServerTerminator> stack(List<Setting> ofClient) {
        var streams = new BidiFlow<>(Http2Blueprint.serverDemux(
                settings.http2Settings(), withoutFrameSize(ofClient), /* upgraded= */ false));
        SendWindows windows = new SendWindows(ofClient);
        BidiFlow<FrameEvent, FrameEvent, FrameEvent, FrameEvent, NotUsed> checks =
                BidiFlow.fromFunctions(windows::sent, frame -> withoutFrameSize(windows.received(frame)));
        return messages.atop(streams, Keep.<NotUsed, ServerTerminator>right())
                .atop(checks)
                .atop(frames);
    }

    private static FrameEvent withoutFrameSize(FrameEvent frame) {
        return frame instanceof SettingsFrame some
                ? new SettingsFrame(withoutFrameSize(CollectionConverters.asJava(some.settings())))
                : frame;
    }

    private static Seq<Setting> withoutFrameSize(List<Setting> ofClient) {
        List<Setting> others = ofClient.stream()
                .filter(setting -> setting.identifier().id() != MAX_FRAME_SIZE)
                .toList();
        return CollectionConverters.asScala(others).toList();
    }
}
