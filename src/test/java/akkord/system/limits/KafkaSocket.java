package akkord.system.limits;

import akkord.system.amqp.Rabbit;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** Sends Kafka requests without a client's lookups and retries, many at a time. */
final class KafkaSocket implements AutoCloseable {

    private final Socket socket;
    private final DataInputStream in;

    KafkaSocket(String server) throws IOException {
        URI address = URI.create("tcp://" + server);
        socket = new Socket(address.getHost(), address.getPort());
        socket.setSoTimeout((int) Rabbit.WITHIN.toMillis());
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /** @param requests all of one kind */
    List<AbstractResponse> ask(int version, List<? extends ApiMessage> requests) throws IOException {
        RequestHeader header =
                new RequestHeader(ApiKeys.forId(requests.get(0).apiKey()), (short) version, "careless", 1);
        for (ApiMessage request : requests) {
            ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(4 + bytes.remaining())
                            .putInt(bytes.remaining())
                            .put(bytes)
                            .array());
        }
        List<AbstractResponse> responses = new ArrayList<>();
        while (responses.size() < requests.size())
            responses.add(AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header));
        return responses;
    }

    /** Sends a request that may be senseless. Returns false if the node ends the connection instead of answering. */
    boolean isAnswered(ApiKeys key, short version, Struct body) throws IOException {
        RequestHeader header = new RequestHeader(key, version, "careless", 1);
        ByteBuffer bytes = ByteBuffer.allocate(4 + header.size() + body.sizeOf());
        bytes.putInt(bytes.capacity() - 4)
                .put(MessageUtil.toByteBufferAccessor(header.data(), header.headerVersion())
                        .buffer());
        body.writeTo(bytes);
        socket.getOutputStream().write(bytes.array());
        try {
            in.skipNBytes(in.readInt());
            return true;
        } catch (EOFException closed) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
