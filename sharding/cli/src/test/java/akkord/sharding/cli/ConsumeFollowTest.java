package akkord.sharding.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.Assigned;
import akkord.protocol.grpc.v1.Committed;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.Delivered;
import akkord.protocol.grpc.v1.DeliveryCount;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Position;
import akkord.sharding.cli.Commands.Outcome;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.Servers;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Commands that go on when a stream of theirs has ended. */
@Timeout(60)
@Isolated("its commands have the standard streams of the process")
@Tag("slow")
class ConsumeFollowTest {

    private InMemoryNode node;

    @BeforeEach
    void startANode() throws Exception {
        node = new InMemoryNode();
        node.topic("lines", 1);
        node.produced("lines", 0, "a");
        node.produced("lines", 0, "b");
    }

    @AfterEach
    void stopIt() {
        node.close();
    }

    @Test
    void aFollowerGoesOnWhereALogBeginsWhoseRecordsWereDeletedBeforeItReadThem() {
        node.afterFetch = () -> {
            node.afterFetch = () -> {};
            for (String value : List.of("c", "d", "e")) node.produced("lines", 0, value);
            node.logStart = 4;
        };

        Outcome outcome = run("consume", "lines", "--from-beginning", "--follow", "--max=3");

        assertThat(outcome.out()).isEqualTo("a\nb\ne\n");
        assertThat(outcome.err())
                .contains("partition 0: the records from offset 2 to 3 were deleted before they were read.");
        assertThat(outcome.exitCode()).isZero();
    }

    @Test
    void soDoesOneThatHasHadNothingToReadYet() {
        node.afterFetch = () -> {
            node.afterFetch = () -> {};
            for (String value : List.of("c", "d")) node.produced("lines", 0, value);
            node.logStart = 3;
        };

        Outcome outcome = run("consume", "lines", "--follow", "--max=1");

        assertThat(outcome.out()).isEqualTo("d\n");
        assertThat(outcome.exitCode()).isZero();
    }

    @Test
    void aFollowerThatIsToldAnOffsetThatNeverWasIsRefused() {
        Outcome outcome = run("consume", "lines", "--follow", "--offset=7", "--max=1");

        assertThat(outcome.exitCode()).isEqualTo(1);
    }

    @Test
    void aFollowerReadsATopicThatWasMadeAnewFromItsBeginning() {
        node.afterFetch = () -> {
            node.afterFetch = () -> {};
            node.delete("lines");
        };
        node.whenMissed = () -> {
            node.topic("lines", 1);
            node.idsBegin = "another-";
            node.produced("lines", 0, "new");
        };

        assertThat(run("consume", "lines", "--from-beginning", "--follow", "--max=3")
                        .out())
                .isEqualTo("a\nb\nnew\n");
    }

    @Test
    void whatCameBeforeAStreamBrokeIsPrinted() {
        node.fetchEnds = Status.INTERNAL.withDescription("the node failed to handle this");

        for (String follow : List.of("--follow", "--quiet")) {
            Outcome outcome = run("consume", "lines", "--from-beginning", follow);

            assertThat(outcome.out()).isEqualTo("a\nb\n");
            assertThat(outcome.exitCode()).isEqualTo(1);
        }
    }

    @Test
    void aFollowerGoesOnWhenTheTokenOfItsStreamHasExpired() {
        node.fetchEnds = Status.UNAUTHENTICATED.withDescription("the credentials of this call have expired");
        node.afterFetch = () -> {
            node.afterFetch = () -> {};
            node.produced("lines", 0, "c");
        };

        Outcome outcome = run("consume", "lines", "--from-beginning", "--follow", "--max=3");

        assertThat(outcome.out()).isEqualTo("a\nb\nc\n");
        assertThat(outcome.exitCode()).isZero();
    }

    @Test
    void aNodeThatAnswersButCannotServeIsNotTheOnlyOneAsked() throws Exception {
        try (InMemoryNode other = new InMemoryNode()) {
            List<ServerAddress> both =
                    List.of(ServerAddress.parse(node.address()), ServerAddress.parse(other.address()));
            List<ServerAddress> asked = new ArrayList<>();

            new Servers(both, address -> new AkkordClient(address, Duration.ofSeconds(30)))
                    .follow(
                            client -> {
                                asked.add(client.server());
                                return client.server().equals(both.get(1)) ? null : "no leader is known here";
                            },
                            null);

            assertThat(asked).isEqualTo(both);
        }
    }

    @Test
    void aMemberThatHasPrintedEnoughCommitsThatAtAnotherNodeWhenItsOwnGoesAway() {
        List<Long> commits = new ArrayList<>();
        node.member = (request, call) -> {
            switch (request.getSayCase()) {
                case JOIN -> {
                    long committed = commits.size() < 2 ? 0 : 2;
                    call.sendMessage(assigned(committed));
                    if (committed == 0) call.sendMessage(records(0, 2));
                }
                case COMMIT -> {
                    commits.add(request.getCommit().getPositions(0).getOffset());
                    if (commits.size() == 1) call.close(Status.UNAVAILABLE, new Metadata());
                    else call.sendMessage(committed(""));
                }
                default -> {}
            }
        };

        Outcome outcome = run("consume", "lines", "--group=readers", "--max=2");

        assertThat(outcome.out()).isEqualTo("a\nb\n");
        assertThat(outcome.exitCode()).isZero();
        assertThat(commits).containsExactly(2L, 2L);
    }

    @Test
    void itEndsAlsoWhenThatWasOnRecordAlready() {
        List<ConsumeRequest> commits = new ArrayList<>();
        node.member = (request, call) -> {
            if (request.hasJoin()) {
                call.sendMessage(assigned(commits.isEmpty() ? 0 : 2));
                if (commits.isEmpty()) call.sendMessage(records(0, 2));
            } else if (request.hasCommit()) {
                commits.add(request);
                call.close(Status.UNAVAILABLE, new Metadata());
            }
        };

        assertThat(run("consume", "lines", "--group=readers", "--max=2").out()).isEqualTo("a\nb\n");
        assertThat(commits).hasSize(1);
    }

    @Test
    void aMemberCommitsAgainWhatWasRefusedThoughNoMoreRecordsCome() {
        node.produced("lines", 0, "c");
        List<Long> commits = new ArrayList<>();
        node.member = (request, call) -> {
            if (request.hasJoin()) {
                call.sendMessage(assigned(0));
                call.sendMessage(records(0, 2));
            } else if (request.hasCommit()) {
                commits.add(request.getCommit().getPositions(0).getOffset());
                call.sendMessage(committed(commits.size() == 1 ? "nobody has answered" : ""));
                if (commits.size() == 2) call.sendMessage(records(2, 3));
            }
        };

        assertThat(run("consume", "lines", "--group=readers", "--max=3").out()).isEqualTo("a\nb\nc\n");
        assertThat(commits).containsExactly(2L, 2L, 3L);
    }

    /** They were with another member, which went away. */
    @Test
    void aQueuesEarlierRecordsArePrintedThoughLaterOnesWereBeforeANodeWentAway() {
        List<Long> accepted = new ArrayList<>();
        node.member = (request, call) -> {
            if (request.hasJoin()) deliver(call, accepted.isEmpty() ? 1 : 0);
            else if (request.hasAcknowledge()) {
                accepted.add(request.getAcknowledge().getRanges(0).getFirstOffset());
                if (accepted.size() == 1) call.close(Status.UNAVAILABLE, new Metadata());
                else call.sendMessage(committed(""));
            }
        };

        assertThat(run("consume", "lines", "--group=workers", "--queue").err()).contains("--share-group");
        Outcome outcome = run("consume", "lines", "--share-group=workers", "--max=2");

        assertThat(outcome.out()).isEqualTo("b\na\n");
        assertThat(accepted).containsExactly(1L, 0L);
    }

    private void deliver(ServerCall<?, ConsumeResponse> call, int offset) {
        call.sendMessage(ConsumeResponse.newBuilder()
                .setDelivered(Delivered.newBuilder()
                        .setRecords(FetchResponse.newBuilder().addPartitions(part(offset, offset + 1)))
                        .addCounts(DeliveryCount.newBuilder()
                                .setTopic("lines")
                                .setFirstOffset(offset)
                                .setLastOffset(offset)
                                .setCount(1)))
                .build());
    }

    private static ConsumeResponse assigned(long committed) {
        Position position =
                Position.newBuilder().setTopic("lines").setOffset(committed).build();
        return ConsumeResponse.newBuilder()
                .setAssigned(Assigned.newBuilder().setGeneration(1).addPartitions(position))
                .build();
    }

    private ConsumeResponse records(int first, int end) {
        return ConsumeResponse.newBuilder()
                .setRecords(FetchResponse.newBuilder().addPartitions(part(first, end)))
                .build();
    }

    private PartitionRecords part(int first, int end) {
        PartitionRecords.Builder part = PartitionRecords.newBuilder().setTopic("lines");
        List<NewRecord> records = node.records("lines", 0);
        for (int i = first; i < end; i++) part.addRecords(InMemoryNode.fetched(records.get(i), i));
        return part.build();
    }

    private static ConsumeResponse committed(String refusal) {
        return ConsumeResponse.newBuilder()
                .setCommitted(Committed.newBuilder().setRefusal(refusal))
                .build();
    }

    private Outcome run(String... arguments) {
        return Commands.run(node, new byte[0], arguments);
    }
}
