package akkord.protocol.door.grpc;

import akka.grpc.ProtobufSerializer;
import akka.util.ByteString;
import akka.util.ByteStringBuilder;
import akkord.protocol.grpc.v1.Batches;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.Producer;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletionException;

/**
 * Serializes and parses a message without copying its large byte strings: they share the memory of the gRPC frame. A parsed message
 * therefore keeps its whole frame alive, so this suits only messages that are dropped as a whole.
 */
record SharingSerializer<M extends Message>(Parser<M> parser) implements ProtobufSerializer<M> {

    private static final int BUFFER_BYTES = 4096;

    /** Replaces the serializers of the messages that carry records in bulk. Akka gRPC's generated code has no other place for that. */
    static void install() {
        Producer.Serializers.ProduceRequestSerializer = new SharingSerializer<>(ProduceRequest.parser());
        Batches.Serializers.ProduceBatchesRequestSerializer = new SharingSerializer<>(ProduceBatchesRequest.parser());
        Batches.Serializers.FetchResponseSerializer = new SharingSerializer<>(FetchResponse.parser());
    }

    @Override
    public ByteString serialize(M message) {
        Pieces pieces = new Pieces();
        CodedOutputStream out = CodedOutputStream.newInstance(pieces, BUFFER_BYTES);
        try {
            message.writeTo(out);
            out.flush();
        } catch (IOException impossible) {
            throw new IllegalStateException("writing to memory failed", impossible);
        }
        return pieces.all.result();
    }

    @Override
    public M deserialize(ByteString bytes) {
        // The builder unwraps a list of one piece, whose array Akka would otherwise copy.
        byte[] array = new ByteStringBuilder().append(bytes).result().toArrayUnsafe();
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(array).newCodedInput();
        in.enableAliasing(true);
        try {
            M message = parser.parseFrom(in);
            in.checkLastTagWas(0);
            return message;
        } catch (InvalidProtocolBufferException malformed) {
            throw new CompletionException(malformed);
        }
    }

    /** Protobuf's encoder reuses its buffer. A longer write cannot come from there, and is a part of the immutable message. */
    private static final class Pieces extends OutputStream {

        private final ByteStringBuilder all = new ByteStringBuilder();

        @Override
        public void write(int one) {
            all.putByte((byte) one);
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            all.append(
                    length > BUFFER_BYTES
                            ? ByteString.fromArrayUnsafe(bytes, from, length)
                            : ByteString.fromArray(bytes, from, length));
        }
    }
}
