package akkord.protocol.door.amqp.v091.frame;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/** Appends frames to a buffer. */
public final class FrameWriter {

    private final ByteBuf out;
    private final FieldWriter fields;

    public FrameWriter(ByteBuf out) {
        this.out = out;
        fields = new FieldWriter(out);
    }

    public FrameWriter method(int channel, MethodId id, Consumer<FieldWriter> arguments) {
        int start = begin(FrameType.METHOD, channel);
        arguments.accept(fields.longInt(id.number()));
        return end(start);
    }

    public FrameWriter content(int channel, Content content, int frameBytesMax) {
        return header(channel, content).body(channel, content.body(), frameBytesMax);
    }

    /** The header cannot be split, so it may exceed the connection's largest frame. */
    public FrameWriter header(int channel, Content content) {
        int start = begin(FrameType.HEADER, channel);
        content.properties()
                .write(fields.shortInt(MethodId.BASIC_CLASS)
                        .shortInt(0)
                        .longLong(content.body().size()));
        return end(start);
    }

    /** Writes a body, or a part of one. */
    public FrameWriter body(int channel, ByteString body, int frameBytesMax) {
        int pieceBytes = frameBytesMax - FrameType.OVERHEAD_BYTES;
        out.ensureWritable(body.size() + (body.size() / pieceBytes + 1) * FrameType.OVERHEAD_BYTES);
        for (int from = 0; from < body.size(); from += pieceBytes) {
            int start = begin(FrameType.BODY, channel);
            fields.bytes(body.substring(from, Math.min(body.size(), from + pieceBytes)));
            end(start);
        }
        return this;
    }

    public FrameWriter heartbeat() {
        return end(begin(FrameType.HEARTBEAT, 0));
    }

    private int begin(int type, int channel) {
        return fields.octet(type).shortInt(channel).beginLength();
    }

    private FrameWriter end(int start) {
        fields.endLength(start).octet(FrameType.END);
        return this;
    }
}
