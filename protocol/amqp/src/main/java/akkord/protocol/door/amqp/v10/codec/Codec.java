package akkord.protocol.door.amqp.v10.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBuffer;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.Encoder;
import org.jspecify.annotations.Nullable;

/** ProtonJ2's encoder and decoder, on immutable bytes. Any thread. */
public final class Codec {

    public static final Codec AMQP = new Codec(CodecFactory.getEncoder(), CodecFactory.getDecoder());
    public static final Codec SASL = new Codec(CodecFactory.getSaslEncoder(), CodecFactory.getSaslDecoder());

    private final Encoder encoder;
    private final Decoder decoder;

    private Codec(Encoder encoder, Decoder decoder) {
        this.encoder = encoder;
        this.decoder = decoder;
    }

    public Encoder encoder() {
        return encoder;
    }

    public Decoder decoder() {
        return decoder;
    }

    /** @throws AmqpException if the first value is malformed, or nested too deeply */
    public @Nullable Object decode(ByteString bytes) {
        ProtonBuffer checked = buffer(bytes.substring(0, Encoded.check(bytes, 0)));
        try {
            return decoder.readObject(checked, decoder.newDecoderState());
        } catch (RuntimeException malformed) {
            throw AmqpException.malformed("a value cannot be decoded: " + malformed.getMessage());
        }
    }

    public ByteString encode(Object value) {
        ProtonBuffer buffer = new ProtonByteArrayBuffer();
        encoder.writeObject(buffer, encoder.newEncoderState(), value);
        return bytes(buffer);
    }

    /** A read-only copy. */
    public static ProtonBuffer buffer(ByteString bytes) {
        return new ProtonByteArrayBuffer(bytes.toByteArray())
                .setWriteOffset(bytes.size())
                .convertToReadOnly();
    }

    /** Reads the rest of a buffer, which the library gives as null if it is absent. */
    public static ByteString bytes(@Nullable ProtonBuffer buffer) {
        if (buffer == null) return ByteString.EMPTY;
        byte[] bytes = new byte[buffer.getReadableBytes()];
        buffer.readBytes(bytes, 0, bytes.length);
        return UnsafeByteOperations.unsafeWrap(bytes);
    }
}
