package akkord.protocol.net;

import akkord.protocol.security.Hosts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProtocolException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;

/** Reads the header of the PROXY protocol, version 1 or 2, and leaves the pipeline. The bytes after the header go to the next handler. */
final class ProxyHeader extends HAProxyMessageDecoder {

    private static final int EXTENSION_BYTES_MAX = 4096;

    private final Consumer<InetSocketAddress> onClient;
    private final Consumer<String> refuse;

    /** @param onClient adds the next handlers; gets the proxy's own address if the header names no client, as in a health check */
    ProxyHeader(Consumer<InetSocketAddress> onClient, Consumer<String> refuse) {
        super(EXTENSION_BYTES_MAX);
        this.onClient = onClient;
        this.refuse = refuse;
    }

    @Override
    protected void callDecode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (!in.isReadable()) return;
        // Netty would wait for the end of a line, which a client that has bypassed the proxy may never send.
        byte first = in.getByte(in.readerIndex());
        if (first != 'P' && first != '\r') throw new HAProxyProtocolException();
        super.callDecode(context, in, out);
        if (out.isEmpty()) return;
        HAProxyMessage header = (HAProxyMessage) out.remove(0);
        InetAddress client = header.sourceAddress() == null ? null : Hosts.address(header.sourceAddress());
        header.release();
        onClient.accept(
                client == null
                        ? (InetSocketAddress) context.channel().remoteAddress()
                        : new InetSocketAddress(client, header.sourcePort()));
    }

    /** The cause is not logged, because it quotes the client's bytes, which may hold a password. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException || !context.channel().isOpen()) context.close();
        else refuse.accept("it did not begin with a valid PROXY header");
    }
}
