package akkord.protocol.door.grpc;

import static akka.util.ByteString.fromArrayUnsafe;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.ProduceRequest;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SharingSerializerTest {

    private final SharingSerializer<ProduceRequest> serializer = new SharingSerializer<>(ProduceRequest.parser());

    @Test
    void valuesAroundTheSizeOfTheEncodersBufferKeepTheirBytes() {
        Random random = new Random(1);
        ProduceRequest.Builder request = ProduceRequest.newBuilder().setTopic("t".repeat(5000));
        for (int size : List.of(0, 1, 4000, 4095, 4096, 4097, 8191, 8192, 8193, 100_000, 3)) {
            byte[] value = new byte[size];
            random.nextBytes(value);
            request.addRecordsBuilder().setValue(ByteString.copyFrom(value));
        }
        ProduceRequest message = request.build();

        assertThat(serializer.serialize(message).toArray()).isEqualTo(message.toByteArray());
        assertThat(serializer.deserialize(serializer.serialize(message))).isEqualTo(message);
    }

    @Test
    void aMessageBehindItsPrefixIsParsedWithoutACopy() {
        ProduceRequest.Builder request = ProduceRequest.newBuilder();
        request.addRecordsBuilder().setValue(ByteString.copyFrom(new byte[100]));
        byte[] message = request.build().toByteArray();
        akka.util.ByteString frame = fromArrayUnsafe(new byte[5]).concat(fromArrayUnsafe(message));

        ProduceRequest parsed = serializer.deserialize(frame.drop(5));
        message[message.length - 1] = 7;

        assertThat(parsed.getRecords(0).getValue().byteAt(99)).isEqualTo((byte) 7);
    }
}
