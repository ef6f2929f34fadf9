package akkord.protocol.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import akkord.protocol.websocket.WebSocketEndpoint.MessageType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/** Reads the HTTP request that opens a WebSocket, and then gives its place in the pipeline to {@link WebSocketFrames}. */
final class WebSocketUpgrade extends ChannelInboundHandlerAdapter {

    private static final String END = "\r\n\r\n";

    private final DoorConnection connection;
    private final WebSocketHandshake handshake;
    private final MessageType messageType;
    private final Runnable onOpen;
    private final StringBuilder request = new StringBuilder();

    WebSocketUpgrade(
            DoorConnection connection, WebSocketHandshake handshake, MessageType messageType, Runnable onOpen) {
        this.connection = connection;
        this.handshake = handshake;
        this.messageType = messageType;
        this.onOpen = onOpen;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (!connection.isClosing() && readRequest(bytes) && respond(context)) context.fireChannelRead(bytes);
        else bytes.release();
    }

    /** Returns whether the request is complete, too long, or not a GET. */
    private boolean readRequest(ByteBuf bytes) {
        while (bytes.isReadable()) {
            int length = request.append((char) bytes.readUnsignedByte()).length();
            if (request.charAt(0) != 'G'
                    || length > WebSocketHandshake.REQUEST_BYTES_MAX
                    || request.indexOf(END, length - END.length()) >= 0) return true;
        }
        return false;
    }

    /** Returns whether the WebSocket is open. */
    private boolean respond(ChannelHandlerContext context) {
        WebSocketHandshake.Response response = handshake.answer(request.toString());
        context.writeAndFlush(Unpooled.copiedBuffer(response.text(), ISO_8859_1));
        if (response.isUpgrade()) {
            context.pipeline().replace(this, null, new WebSocketFrames(connection, messageType));
            onOpen.run();
        } else connection.close();
        return response.isUpgrade();
    }
}
