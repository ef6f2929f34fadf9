package akkord.protocol.engine.link;

import akkord.protocol.grpc.engine.FromEngine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Messages from and to the node, each preceded by its length. One thread reads; any thread sends. */
public final class NodeLink {

    private final DataInputStream in;
    private final DataOutputStream out;

    public NodeLink(InputStream in, OutputStream out) {
        this.in = new DataInputStream(new BufferedInputStream(in));
        this.out = new DataOutputStream(new BufferedOutputStream(out));
    }

    /** @throws IOException when the node has gone */
    public byte[] read() throws IOException {
        byte[] message = new byte[in.readInt()];
        in.readFully(message);
        return message;
    }

    public void send(FromEngine message) {
        byte[] bytes = message.toByteArray();
        synchronized (out) {
            try {
                out.writeInt(bytes.length);
                out.write(bytes);
                out.flush();
            } catch (IOException nodeGone) {
                throw new UncheckedIOException(nodeGone);
            }
        }
    }
}
