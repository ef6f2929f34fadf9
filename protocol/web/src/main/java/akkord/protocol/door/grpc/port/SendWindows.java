package akkord.protocol.door.grpc.port;

import akka.http.impl.engine.http2.FrameEvent;
import akka.http.impl.engine.http2.FrameEvent.DataFrame;
import akka.http.impl.engine.http2.FrameEvent.ParsedHeadersFrame;
import akka.http.impl.engine.http2.FrameEvent.RstStreamFrame;
import akka.http.impl.engine.http2.FrameEvent.Setting;
import akka.http.impl.engine.http2.FrameEvent.SettingsFrame;
import akka.http.impl.engine.http2.FrameEvent.WindowUpdateFrame;
import akka.http.impl.engine.http2.Http2Compliance;
import akka.http.impl.engine.http2.Http2Protocol;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Follows the flow-control windows that one HTTP/2 client grants, and ends its connection with FLOW_CONTROL_ERROR if one exceeds
 * 2^31 - 1 (RFC 9113, section 6.9.1). Akka HTTP 10.5.3 lets the window turn negative, and then keeps its responses for ever. Both
 * directions run in the connection's one stream.
 */
final class SendWindows {

    private static final int DEFAULT_BYTES = 65_535;
    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int FLOW_CONTROL_ERROR = 3;

    /** For each open stream, by how much its window differs from the initial one. */
    private final Map<Integer, Long> streams = new HashMap<>();

    private long connectionBytes = DEFAULT_BYTES;
    private long initialBytes = DEFAULT_BYTES;
    private int lastStreamId;

    SendWindows(List<Setting> ofClient) {
        apply(ofClient);
    }

    FrameEvent received(FrameEvent frame) {
        if (frame instanceof WindowUpdateFrame update) change(update.streamId(), update.windowSizeIncrement());
        else if (frame instanceof SettingsFrame some) apply(CollectionConverters.asJava(some.settings()));
        else if (frame instanceof RstStreamFrame reset) streams.remove(reset.streamId());
        else if (frame instanceof ParsedHeadersFrame headers && headers.streamId() > lastStreamId) {
            lastStreamId = headers.streamId();
            streams.put(lastStreamId, 0L);
        }
        return frame;
    }

    FrameEvent sent(FrameEvent frame) {
        if (frame instanceof DataFrame data) {
            connectionBytes -= data.sizeInWindow();
            streams.computeIfPresent(
                    data.streamId(), (id, bytes) -> data.endStream() ? null : bytes - data.sizeInWindow());
        } else if (frame instanceof ParsedHeadersFrame headers && headers.endStream())
            streams.remove(headers.streamId());
        else if (frame instanceof RstStreamFrame reset) streams.remove(reset.streamId());
        return frame;
    }

    private void change(int streamId, long bytes) {
        if (streamId == 0) {
            connectionBytes += bytes;
            check(connectionBytes);
        } else if (streams.containsKey(streamId)) check(initialBytes + streams.merge(streamId, bytes, Long::sum));
    }

    private void apply(List<Setting> settings) {
        for (Setting setting : settings)
            if (setting.identifier().id() == INITIAL_WINDOW_SIZE) initialBytes = setting.value();
        for (long difference : streams.values()) check(initialBytes + difference);
    }

    private static void check(long windowBytes) {
        if (windowBytes > Integer.MAX_VALUE)
            throw new Http2Compliance.Http2ProtocolException(
                    Http2Protocol.ErrorCode$.MODULE$.byId(FLOW_CONTROL_ERROR),
                    "a flow-control window exceeds 2^31 - 1 bytes");
    }
}
