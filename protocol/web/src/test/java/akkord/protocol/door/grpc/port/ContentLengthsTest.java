package akkord.protocol.door.grpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import akka.util.ByteString;
import com.google.common.base.Splitter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContentLengthsTest {

    private static final String OVERFLOW = "\r\ncontent-LENGTH: 18446744073709551621\r\n";

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1_000})
    void aWrongLengthCountsInAHeadAndNotInABody(int bytesPerRead) {
        String sent = "POST / HTTP/1.1\r\nContent-Length: " + OVERFLOW.length() + "\r\n\r\n" + OVERFLOW
                + "POST / HTTP/1.1\r\nTransfer-Encoding: Chunked\r\n\r\n"
                + ("0".repeat(70) + Integer.toHexString(OVERFLOW.length()) + ";a=b\r\n" + OVERFLOW + "\r\n").repeat(2)
                + "0\r\nContent-Length: 500\r\n\r\n"
                + "POST / HTTP/1.1" + OVERFLOW;
        ContentLengths lengths = new ContentLengths();
        StringBuilder passed = new StringBuilder();
        for (String read : Splitter.fixedLength(bytesPerRead).split(sent + "\r\nhidden"))
            lengths.checked(ByteString.fromString(read)).forEach(piece -> passed.append(piece.utf8String()));
        assertThat(passed).startsWith(sent + "Content-Length: invalid\r\n").doesNotContain("hidden");
    }
}
