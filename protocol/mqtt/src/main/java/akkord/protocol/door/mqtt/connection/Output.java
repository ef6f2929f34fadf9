package akkord.protocol.door.mqtt.connection;

import akkord.protocol.door.mqtt.packet.ClientPacket.ClientLimits;
import akkord.protocol.door.mqtt.packet.PacketWriter;
import akkord.protocol.door.mqtt.packet.ServerPacket;
import akkord.protocol.door.mqtt.packet.Version;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.net.PacedWrites;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/** Gathers the packets to a client, and writes them when the event loop has run its waiting tasks. */
final class Output implements Runnable {

    private static final int GATHERED_BYTES_MAX = 16 << 10;
    private static final PacketWriter BEFORE_CONNECT = new PacketWriter(Version.V3_1_1, ClientLimits.DEFAULT);

    private enum Turn {
        NONE,
        /** A budget that has room answers inside the call. */
        ASKING,
        WAITING,
        GRANTED
    }

    private final DoorConnection connection;
    private final Channel channel;
    private final ConnectionLoop loop;
    private final PacedPayloads payloads;
    private Turn turn = Turn.NONE;
    private PacketWriter writer = BEFORE_CONNECT;
    private @Nullable ByteBuf gathered;
    private boolean isFlushDue;

    Output(DoorConnection connection, ConnectionLoop loop, PacedPayloads payloads) {
        this.payloads = payloads;
        this.loop = loop;
        this.connection = connection;
        channel = connection.channel();
    }

    /** Whether the socket and the node's budget for unsent bytes take another message. Asks for a turn if the budget is full. */
    boolean hasRoom() {
        if (!channel.isWritable()) return false;
        if (turn != Turn.NONE) return turn == Turn.GRANTED;
        if (connection.hasUnsentRoom()) return true;

        turn = Turn.ASKING;
        connection.deliverWithinBudget(this::onTurn);
        if (turn == Turn.ASKING) turn = Turn.WAITING;
        return turn == Turn.NONE;
    }

    private void onTurn() {
        if (turn == Turn.WAITING) {
            turn = Turn.GRANTED;
            loop.run(loop::advance);
            flush();
        }
        turn = Turn.NONE;
    }

    void use(PacketWriter clients) {
        writer = clients;
    }

    /** Returns the packet's size. */
    int send(ServerPacket packet) {
        if (!channel.isOpen()) return 0;
        ByteBuf out = gathered == null ? channel.alloc().ioBuffer() : gathered;
        gathered = out;
        int before = out.writerIndex();
        if (packet instanceof ServerPacket.Publish publish) {
            PacedWrites.Source source = payloads.source(publish.message().payload());
            if (source != null) return sendInPieces(publish, source, out);
        }
        writer.write(packet, System.currentTimeMillis(), out);
        int bytes = out.writerIndex() - before;
        if (out.readableBytes() >= GATHERED_BYTES_MAX) flush();
        return bytes;
    }

    private int sendInPieces(ServerPacket.Publish packet, PacedWrites.Source payload, ByteBuf out) {
        writer.writeHead(packet, System.currentTimeMillis(), out);
        gathered = null;
        channel.write(out);
        connection.paced().write(payload, 0, packet.message().payload().size());
        channel.flush();
        return (int) writer.size(packet);
    }

    PacedPayloads payloads() {
        return payloads;
    }

    /** Call after each task that may have sent packets. The tasks that it has queued run first, so their packets share the write. */
    void flushSoon() {
        if (gathered == null || isFlushDue) return;
        isFlushDue = true;
        connection.execute(this);
    }

    @Override
    public void run() {
        isFlushDue = false;
        flush();
    }

    void flush() {
        ByteBuf out = gathered;
        gathered = null;
        if (out == null) return;
        if (out.isReadable()) channel.writeAndFlush(out);
        else out.release();
    }
}
