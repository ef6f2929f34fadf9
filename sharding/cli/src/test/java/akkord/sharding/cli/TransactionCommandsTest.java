package akkord.sharding.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.NewRecord;
import akkord.sharding.cli.Commands.Outcome;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TransactionCommandsTest {

    private InMemoryNode node;

    @BeforeEach
    void startANode() throws Exception {
        node = new InMemoryNode();
        node.topic("lines", 1);
    }

    @AfterEach
    void stopIt() {
        node.close();
    }

    @Test
    void allLinesAreWrittenInOneTransactionWhichIsCommittedAtTheEnd() {
        Outcome outcome = run("a\nb\nc\n", "produce", "lines", "--batch-bytes=1", "--transactional-id=mine");

        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        assertThat(outcome.err()).contains("3 records");
        assertThat(node.transactions.heard).containsExactly("begin mine 900000", "commit 3");
    }

    @Test
    void whatIsRefusedAbortsTheTransaction() {
        node.acceptedRequests = 2;

        Outcome outcome = run("a\nb\nc\nd\n", "produce", "lines", "--batch-bytes=1", "--transactional");

        assertThat(outcome.exitCode()).isEqualTo(1);
        assertThat(outcome.err())
                .contains("No space is left.", "was aborted: none of its records can be read")
                .hasLineCount(1);
        assertThat(node.transactions.heard).hasSize(2).last().isEqualTo("abort 2");
    }

    @Test
    void aCommitWhoseAnswerIsLostIsNotToldAsAnAbort() {
        node.transactions.commitIsLost = Status.INTERNAL.withDescription("The stream was reset.");

        Outcome committed = run("a\n", "produce", "lines", "--transactional");

        assertThat(committed.exitCode()).as(committed.err()).isZero();

        node.transactions.commitIsLost = Status.INTERNAL.withDescription("The stream was reset.");
        node.transactions.isFenced = true;

        Outcome unknown = run("b\n", "produce", "lines", "--transactional");

        assertThat(unknown.exitCode()).isEqualTo(1);
        assertThat(unknown.err()).contains("The stream was reset. Whether the transaction was committed is not known");
    }

    @Test
    void aTransactionBeginsWhenItsCoordinatorIsThereAgain() {
        node.transactions.beginsTooEarly = 1;

        Outcome outcome = run("a\n", "produce", "lines", "--transactional-id=mine");

        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        assertThat(node.transactions.heard).containsExactly("begin mine 900000", "begin mine 900000", "commit 1");
    }

    @Test
    void aTransactionThatSomebodyElseHasEndedIsToldAsOne() {
        node.transactions.isFenced = true;

        Outcome outcome = run("a\n", "produce", "lines", "--transactional");

        assertThat(outcome.exitCode()).isEqualTo(1);
        assertThat(outcome.err()).contains("ended by somebody else: none of its records can be read");
    }

    @Test
    void aTransactionGoesOnWithAnotherNodeWhenItsOwnGoesAway() throws Exception {
        List<String> lines =
                IntStream.range(0, 50).mapToObj(number -> "line " + number).toList();
        try (InMemoryNode other = new InMemoryNode()) {
            other.topic("lines", 1);
            node.leader = other;
            node.acceptedRequests = 20;
            node.breaks = true;

            Outcome outcome = run(
                    String.join("\n", lines),
                    "produce",
                    "lines",
                    "--batch-bytes=1",
                    "--transactional",
                    "--partition=0");

            assertThat(outcome.exitCode()).as(outcome.err()).isZero();
            assertThat(values(node)).isEqualTo(lines.subList(0, 20));
            assertThat(values(other)).isEqualTo(lines.subList(20, 50));
            assertThat(other.transactions.heard).containsExactly("commit 50");
        }
    }

    private static List<String> values(InMemoryNode node) {
        return node.records("lines", 0).stream()
                .map(NewRecord::getValue)
                .map(value -> value.toStringUtf8())
                .toList();
    }

    @Test
    void transactionsAreListedAndDescribedForPeopleAndPrograms() {
        assertThat(run("", "transaction", "list").out())
                .isEqualTo("TRANSACTIONAL ID  STATE    PRODUCER  OPEN SINCE\n"
                        + "billing           Ongoing         7  2026-01-01T00:00:00Z\n"
                        + "billing           Empty           7\n");
        assertThat(run("", "transaction", "list", "--output=json").out())
                .contains("\"transactionalId\":\"billing\"", "\"startedMs\":null");
        assertThat(run("", "transaction", "list", "--topic=lines").out()).contains("40", "none: it hangs");
        assertThat(run("", "transaction", "describe", "billing").out())
                .contains("billing, Ongoing, producer 7 in epoch 3")
                .contains("aborted at 2026-01-01T00:01:00Z")
                .contains("lines", "readers");
        assertThat(run("", "transaction", "describe", "billing", "--output=json")
                        .out())
                .contains("\"groups\":[\"readers\"]");
    }

    @Test
    void anOpenTransactionIsEndedByItsIdOrByWhereItHangs() {
        assertThat(run("", "transaction", "abort", "billing").out()).isEqualTo("Aborted transaction billing.\n");
        assertThat(run("", "transaction", "abort", "--topic=lines", "--partition=2", "--producer=7")
                        .out())
                .contains("producer 7");
        assertThat(node.transactions.heard).containsExactly("force billing", "force 7");
    }

    @Test
    void whatDoesNotSayWhichTransactionIsMisused() {
        for (String line : List.of(
                "transaction",
                "transaction abort",
                "transaction abort billing --topic lines",
                "transaction abort --topic lines --partition 2",
                "transaction list --partition 2",
                "produce lines --transactional --acks leader",
                "produce lines --transactional --transaction-timeout soon",
                "produce lines --transactional --transaction-timeout 99d")) {
            Outcome outcome = run("", line.split(" "));
            assertThat(outcome.exitCode()).as(line).isEqualTo(2);
            assertThat(outcome.err()).as(line).startsWith("akkord: ").doesNotContain("\tat ");
        }
    }

    private Outcome run(String input, String... arguments) {
        return Commands.run(node, input.getBytes(StandardCharsets.UTF_8), arguments);
    }
}
