package akkord.protocol.door.http.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.util.ByteString;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.services.client.EpochOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConsumerPositionsTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /** Several pieces. */
    private static final int END = 10_000;

    private final ConsumerPositions positions = new ConsumerPositions();
    private Handout handout;

    @BeforeEach
    void take() {
        positions.assign(List.of(ORDERS));
        positions.beginAtCommitted(ORDERS, new EpochOffset(5, 0));
        PartitionRecords.Builder answer =
                PartitionRecords.newBuilder().setTopic("orders").setNextOffset(END);
        for (int offset = 5; offset < END; offset++) answer.addRecordsBuilder().setOffset(offset);
        handout = positions.take(List.of(answer.build()), Long.MAX_VALUE);
    }

    @Test
    void anAnswerIsCommittedOnlyOnceAllOfItIsSent() {
        String first = piece().orElseThrow();
        assertThat(positions.uncommitted()).isEmpty();
        assertThat(positions.isAllCommitted()).isFalse();

        assertThat(first + rest())
                .isEqualTo(
                        LongStream.range(5, END).mapToObj(Long::toString).collect(Collectors.joining(",", "[", "]")));
        positions.takeBackUnsent();
        assertThat(positions.uncommitted()).isEqualTo(Map.of(ORDERS, (long) END));
    }

    @Test
    void anAnswerThatBreaksOffIsGivenAgainAndNeverCompleted() {
        piece();
        positions.takeBackUnsent();

        assertThat(positions.known()).isEqualTo(Map.of(ORDERS, 5L));
        assertThatThrownBy(this::piece).isInstanceOf(HttpError.class);
    }

    @Test
    void anAnswerThatIsDroppedBeforeItHasBegunIsEmptyAndGivenAgain() {
        handout.drop();

        assertThat(rest()).isEqualTo("[]");
        positions.takeBackUnsent();
        assertThat(positions.known()).isEqualTo(Map.of(ORDERS, 5L));
    }

    @Test
    void aSeekOverrulesAnAnswerThatIsNotSent() {
        positions.seek(Map.of(ORDERS, 2L));
        positions.takeBackUnsent();

        assertThat(rest()).isEqualTo("[]");
        assertThat(positions.known()).isEqualTo(Map.of(ORDERS, 2L));
    }

    private Optional<String> piece() {
        return handout.nextPiece((partition, record) -> ByteString.fromString(Long.toString(record.getOffset())))
                .map(ByteString::utf8String);
    }

    private String rest() {
        return piece().map(first -> first + rest()).orElse("");
    }
}
