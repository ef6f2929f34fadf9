package akkord.system.amqp10;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Frame;
import com.google.protobuf.ByteString;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** Writes single frames of AMQP 1.0, also wrong ones, and reads the node's performatives. */
final class RawClient implements AutoCloseable {

    static final ByteString HEADER = ByteString.fromHex("414d515000010000");
    static final ByteString SASL_HEADER = ByteString.fromHex("414d515003010000");

    private final Socket socket;
    private final DataInputStream in;

    RawClient(int port) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout((int) Jms.WITHIN_MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    static ByteString frame(Object performative, Object... sections) {
        ByteString body = Codec.AMQP.encode(performative);
        for (Object section : sections)
            body = body.concat(section instanceof ByteString raw ? raw : Codec.AMQP.encode(section));
        return Frame.of(Frame.AMQP, 0, body).bytes();
    }

    static Open open() {
        return new Open().setContainerId("raw");
    }

    static Begin begin(long window) {
        return new Begin().setNextOutgoingId(0).setIncomingWindow(window).setOutgoingWindow(Integer.MAX_VALUE);
    }

    static Attach sender(long handle, String address) {
        return new Attach()
                .setName("sender-" + handle)
                .setHandle(handle)
                .setRole(Role.SENDER)
                .setInitialDeliveryCount(0)
                .setSource(new Source())
                .setTarget(new Target().setAddress(address));
    }

    static Attach receiver(long handle, String address) {
        return new Attach()
                .setName("receiver-" + handle)
                .setHandle(handle)
                .setRole(Role.RECEIVER)
                .setSource(new Source().setAddress(address))
                .setTarget(new Target());
    }

    static Transfer transfer(long handle, int id) {
        return new Transfer()
                .setHandle(handle)
                .setDeliveryId(id)
                .setDeliveryTag(new byte[] {(byte) id})
                .setMessageFormat(0);
    }

    static Flow flow(long nextIncomingId, long window) {
        return new Flow()
                .setNextIncomingId(nextIncomingId)
                .setIncomingWindow(window)
                .setNextOutgoingId(0)
                .setOutgoingWindow(Integer.MAX_VALUE);
    }

    /** Opens a connection without SASL, and a session. */
    RawClient start(Open open, long window) throws IOException {
        write(HEADER, frame(open), frame(begin(window)));
        assertThat(readHeader()).isEqualTo(HEADER);
        await(Begin.class);
        return this;
    }

    RawClient write(ByteString... frames) throws IOException {
        socket.getOutputStream().write(ByteString.copyFrom(List.of(frames)).toByteArray());
        return this;
    }

    ByteString readHeader() throws IOException {
        return ByteString.copyFrom(in.readNBytes(HEADER.size()));
    }

    Frame readFrame() throws IOException {
        int size = in.readInt();
        byte[] frame = ByteBuffer.allocate(size).putInt(size).array();
        in.readFully(frame, Integer.BYTES, size - Integer.BYTES);
        return new Frame(ByteString.copyFrom(frame));
    }

    /** Skips other performatives. */
    <T> T await(Class<T> type) throws IOException {
        List<Object> skipped = new ArrayList<>();
        try {
            while (true) {
                Frame frame = readFrame();
                Object performative = frame.isEmpty() ? "empty" : Codec.AMQP.decode(frame.body());
                if (type.isInstance(performative)) return type.cast(performative);
                skipped.add(performative);
            }
        } catch (EOFException closed) {
            throw new AssertionError("the node has closed without " + type.getSimpleName() + ", after " + skipped);
        }
    }

    /** Ends the input, and returns all that the node sends until it closes. */
    String finish() throws IOException {
        socket.shutdownOutput();
        try {
            return new String(in.readAllBytes(), UTF_8);
        } catch (SocketException reset) {
            return "";
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
