package akkord.protocol.door.amqp;

import akkord.protocol.net.DoorConnection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.List;

/**
 * Reads the protocol header of a connection, and replaces itself by the handler of that version. An unknown header is answered with
 * the header of 0-9-1, as the specifications ask.
 */
final class VersionSwitch extends ChannelInboundHandlerAdapter {

    private final DoorConnection connection;
    private final List<AmqpVersion> versions;
    private long header;
    private int headerBytes;

    VersionSwitch(DoorConnection connection, List<AmqpVersion> versions) {
        this.connection = connection;
        this.versions = versions;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        for (; headerBytes < Long.BYTES && bytes.isReadable(); headerBytes++)
            header = header << Byte.SIZE | bytes.readUnsignedByte();
        if (headerBytes < Long.BYTES) {
            bytes.release();
            return;
        }
        for (AmqpVersion version : versions) {
            if (!version.accepts().test(header)) continue;
            context.pipeline().addLast(version.handler().apply(connection));
            context.fireChannelRead(Unpooled.wrappedBuffer(Unpooled.copyLong(header), bytes));
            context.pipeline().remove(this);
            return;
        }
        bytes.release();
        context.write(Unpooled.copyLong(AmqpVersion.HEADER_0_9_1));
        connection.close();
    }
}
