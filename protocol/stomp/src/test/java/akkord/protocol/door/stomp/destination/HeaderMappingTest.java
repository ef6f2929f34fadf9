package akkord.protocol.door.stomp.destination;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.queue.MessageHeaders;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeaderMappingTest {

    @Test
    void headersThatAreTooLargeForAFrameAreOmittedAndCounted() {
        String large = "x".repeat(200_000);
        List<RecordHeader> stored = List.of(
                MessageHeaders.of("first", large), MessageHeaders.of("second", large), MessageHeaders.of("small", "v"));

        assertThat(HeaderMapping.toFrame(ByteString.copyFromUtf8(large), stored))
                .isEqualTo(Map.of("first", large, "small", "v", "akkord-omitted-headers", "2"));
    }
}
