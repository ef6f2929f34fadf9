package akkord.protocol.door.mqtt.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** The bytes from a client that are not decoded yet. Between reads they are on the heap, and an idle connection holds no buffer. */
final class Input {

    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
    private boolean isCopy;

    /** Takes ownership of the buffer. */
    void add(ByteBuf more) {
        if (!bytes.isReadable()) {
            clear();
            bytes = more;
            return;
        }
        if (!isCopy) keepRest();
        bytes.writeBytes(more);
        more.release();
    }

    ByteBuf bytes() {
        return bytes;
    }

    /** Call after decoding. Releases the socket's buffer, and the decoded part of a copy once that is most of it. */
    void keepRest() {
        if (!bytes.isReadable()) clear();
        else if (!isCopy || bytes.readerIndex() > bytes.readableBytes()) {
            ByteBuf rest = Unpooled.buffer(bytes.readableBytes()).writeBytes(bytes);
            bytes.release();
            bytes = rest;
            isCopy = true;
        }
    }

    void clear() {
        bytes.release();
        bytes = Unpooled.EMPTY_BUFFER;
        isCopy = false;
    }
}
