package akkord.sharding.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.DecodeRecordsResponse;
import akkord.protocol.grpc.v1.DecodedPayload;
import akkord.protocol.grpc.v1.DecodedRecord;
import akkord.sharding.cli.Commands.Outcome;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Isolated("its commands have the standard streams of the process")
class ConsumeDecodingTest {

    private static final String LIKE_AN_ID = "\0\0\0\0\1abc";

    private InMemoryNode node;

    @BeforeEach
    void startANode() throws IOException {
        node = new InMemoryNode();
        node.topic("numbers", 1);
        node.produced("numbers", 0, LIKE_AN_ID);
        node.produced("numbers", 0, LIKE_AN_ID);
    }

    @AfterEach
    void stopIt() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UNAVAILABLE", "RESOURCE_EXHAUSTED", "PERMISSION_DENIED"})
    void theStoredBytesArePrintedIfTheNodeRefusesToDecode(Status.Code code) {
        node.decoder = (request, call) -> call.close(code.toStatus().withDescription("refused"), new Metadata());

        Outcome outcome = consume();

        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.out()).isEqualTo((LIKE_AN_ID + "\n").repeat(2));
        assertThat(outcome.err().lines().filter(line -> line.endsWith("as they are stored: refused")))
                .hasSize(1);
    }

    @Test
    void theRequestNamesTheTopic() {
        node.decoder = (request, call) -> InMemoryNode.end(
                call,
                DecodeRecordsResponse.newBuilder()
                        .addRecords(DecodedRecord.newBuilder()
                                .setValue(DecodedPayload.newBuilder().setJson(request.getTopic())))
                        .build());

        assertThat(consume().out()).isEqualTo("numbers\nnumbers\n");
    }

    private Outcome consume() {
        return Commands.run(node, new byte[0], "consume", "numbers", "--from-beginning");
    }
}
