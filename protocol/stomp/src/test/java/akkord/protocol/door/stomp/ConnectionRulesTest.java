package akkord.protocol.door.stomp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.door.stomp.destination.Destination;
import akkord.protocol.door.stomp.frame.Command;
import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.door.stomp.frame.Version;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.SteppedAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.services.access.Credentials;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionRulesTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1.1,1.2 | 3000,5000 | V1_2 | 5000 | 3000",
                "1.1,2.0 | 0,10 | V1_1 | 1000 | 0",
                "1.0 | 3000,5000 | V1_0 | 0 | 0"
            })
    void versionAndHeartBeatsAreNegotiated(
            String accepted, String beats, Version version, long sendMillis, long receiveMillis) {
        Frame frame = frame(Command.CONNECT, Map.of("accept-version", accepted, "heart-beat", beats), 0);

        assertThat(Connect.of(frame, 1000))
                .isEqualTo(new Connect(version, Credentials.NONE, "", "", sendMillis, receiveMillis));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SEND | 1.2 | 0,0 | must be CONNECT",
                "CONNECT | 2.0 | 0,0 | accept-version",
                "STOMP | 1.2 | -1,0 | heart-beat"
            })
    void aWrongFirstFrameIsRefusedWithItsFault(Command command, String accepted, String beats, String fault) {
        Frame frame = frame(command, Map.of("accept-version", accepted, "heart-beat", beats), 0);

        assertThatThrownBy(() -> Connect.of(frame, 1000)).hasMessageContaining(fault);
    }

    @Test
    void eachPrefixNamesItsKindOfDestination() {
        assertThat(Stream.of("/queue/a%2Fb", "/reply-queue/r", "/topic/a.*", "/exchange/x/a/b", "/log/t")
                        .map(Destination::parse))
                .containsExactly(
                        new Destination.Queue("a/b", Destination.IfMissing.DECLARE),
                        new Destination.Queue("r", Destination.IfMissing.DISCARD),
                        new Destination.Routed("/topic/", "amq.topic", "a.*"),
                        new Destination.InExchange("x", "a/b"),
                        new Destination.Log("t"));
        for (String wrong :
                List.of("jobs", "/queue/", "/temp-queue/t", "/exchange/amq.direct/#", "/topic/" + "é".repeat(128)))
            assertThatThrownBy(() -> Destination.parse(wrong)).isInstanceOf(StompException.class);
    }

    @Test
    void openTransactionsShareALimitAndCountInTheBudgetUntilTheyAreReleased() {
        MemoryBudget budget = MemoryBudget.unlimited();
        Transactions open = new Transactions(50_000, new SteppedAccount(budget.open(Pool.DOOR_CONNECTIONS)));
        open.begin(in("a", Command.BEGIN, 0));
        open.begin(in("b", Command.BEGIN, 0));
        assertThat(budget.held(Pool.DOOR_CONNECTIONS)).isZero();
        open.add(in("a", Command.SEND, 30_000));

        List<Frame> committed = open.end(in("a", Command.COMMIT, 0));

        assertThat(committed).map(Frame::command).containsExactly(Command.BEGIN, Command.SEND);
        assertThat(budget.held(Pool.DOOR_CONNECTIONS)).isEqualTo(7 * SteppedAccount.STEP_BYTES);
        assertThatThrownBy(() -> open.add(in("b", Command.SEND, 30_000))).hasMessageContaining("transaction-size-max");
        assertThatThrownBy(() -> open.add(in("a", Command.SEND, 0))).hasMessageContaining("is not open");
        open.release(committed);
        assertThat(budget.held(Pool.DOOR_CONNECTIONS)).isZero();
    }

    private static Frame in(String transaction, Command command, int bytes) {
        return frame(command, Map.of(Transactions.HEADER, transaction), bytes);
    }

    private static Frame frame(Command command, Map<String, String> headers, int bytes) {
        return new Frame(command, headers, ByteString.EMPTY, bytes);
    }
}
