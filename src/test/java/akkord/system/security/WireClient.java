package akkord.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.sharding.settings.HostPort;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/** Kafka's protocol by hand, for what no client library would send. */
record WireClient(Socket socket) implements AutoCloseable {

    private static final short VERSION = 1;
    private static final int PATIENCE_MILLIS = 60_000;

    static WireClient plain(String server) throws IOException {
        HostPort at = HostPort.parse(server);
        return new WireClient(new Socket(at.host(), at.port()));
    }

    /** All in one piece. */
    WireClient send(ApiMessage... requests) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (ApiMessage request : requests) {
            ByteBuffer body = MessageUtil.toByteBufferAccessor(request, VERSION).buffer();
            ByteBuffer frame = ByteBuffer.allocate(14 + body.remaining());
            frame.putInt(frame.capacity() - 4)
                    .putShort(request.apiKey())
                    .putShort(VERSION)
                    .putInt(0)
                    .putShort((short) -1)
                    .put(body);
            all.writeBytes(frame.array());
        }
        return send(all.toByteArray());
    }

    WireClient send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    <A extends ApiMessage> A receive(A answer) throws IOException {
        socket.setSoTimeout(PATIENCE_MILLIS);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        answer.read(
                new ByteBufferAccessor(
                        ByteBuffer.wrap(in.readNBytes(in.readInt())).position(4)),
                VERSION);
        return answer;
    }

    /** By PLAIN. @param behind sent without waiting for the outcome */
    SaslAuthenticateResponseData logIn(String user, String password, ApiMessage... behind) throws IOException {
        List<ApiMessage> requests = new ArrayList<>(List.of(
                new SaslHandshakeRequestData().setMechanism("PLAIN"),
                new SaslAuthenticateRequestData().setAuthBytes(("\0" + user + "\0" + password).getBytes(UTF_8))));
        requests.addAll(List.of(behind));
        send(requests.toArray(ApiMessage[]::new)).receive(new SaslHandshakeResponseData());
        return receive(new SaslAuthenticateResponseData());
    }

    /** What still comes until the node has closed the connection. */
    byte[] rest() throws IOException {
        socket.setSoTimeout(PATIENCE_MILLIS);
        ByteArrayOutputStream rest = new ByteArrayOutputStream();
        try {
            socket.getInputStream().transferTo(rest);
        } catch (SocketException | SSLException ended) {
            return rest.toByteArray();
        }
        return rest.toByteArray();
    }

    int localPort() {
        return socket.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
