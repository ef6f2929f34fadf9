package akkord.system.amqp;

import akkord.protocol.door.amqp.v091.frame.FieldWriter;
import akkord.protocol.door.amqp.v091.frame.FrameWriter;
import akkord.protocol.door.amqp.v091.frame.MethodId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.Map;
import java.util.function.Consumer;

/** Collects frames that no library would send, and sends them at once. */
final class RawAmqp {

    static final byte[] HEADER = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};

    final ByteBuf bytes = Unpooled.buffer();
    final FrameWriter frames = new FrameWriter(bytes);

    /** Begins with the handshake and the opening of channel 1. */
    RawAmqp(int heartbeatSeconds) {
        this(heartbeatSeconds, true);
    }

    /** @param opens false to end the handshake before {@code connection.open} */
    RawAmqp(int heartbeatSeconds, boolean opens) {
        bytes.writeBytes(HEADER);
        method(0, MethodId.CONNECTION_START_OK, fields -> fields.table(Map.of())
                .shortString("PLAIN")
                .longString("\0guest\0guest")
                .shortString("en_US"));
        method(0, MethodId.CONNECTION_TUNE_OK, fields -> fields.shortInt(8)
                .longInt(4096)
                .shortInt(heartbeatSeconds));
        if (!opens) return;
        method(0, MethodId.CONNECTION_OPEN, fields -> fields.shortString("/").shortInt(0));
        method(1, MethodId.CHANNEL_OPEN, fields -> fields.shortString(""));
    }

    RawAmqp method(int channel, MethodId id, Consumer<FieldWriter> fields) {
        frames.method(channel, id, fields);
        return this;
    }

    /** Everything that the node sends until it closes the socket, as text. */
    String responses(int port) throws IOException {
        return exchange(port, ByteBufUtil.getBytes(bytes), false);
    }

    static String exchange(int port, byte[] request, boolean thenEnds) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout((int) Rabbit.WITHIN.toMillis());
            socket.getOutputStream().write(request);
            if (thenEnds) socket.shutdownOutput();
            return Rabbit.text(socket.getInputStream().readAllBytes());
        } catch (SocketException reset) {
            return reset.toString();
        }
    }
}
