package akkord.protocol.door.grpc;

import static akkord.protocol.door.grpc.RunningDoor.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.CreateTopicResponse;
import akkord.protocol.grpc.v1.FoundRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.QueriedTopic;
import akkord.protocol.grpc.v1.QueryProgress;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two doors, each of which leads a partition; the smallest answers there can be. */
@Tag("slow")
class QueryCallsTest {

    /** Of 10,000 bytes each: more than may be on its way to a client that does not read. */
    private static final int RECORDS = 400;

    private static RunningDoor here;
    private static RunningDoor there;

    @BeforeAll
    static void open() {
        String tiny = "akkord.grpc.query { running-max = 2, read-size = 1, answer-size = 1 }";
        here = new RunningDoor(tiny);
        there = new RunningDoor(tiny);
    }

    @AfterAll
    static void close() throws Exception {
        here.close();
        there.close();
    }

    /** Partition 0 here, partition 1 there. */
    private static void create(String topic) {
        there.call(
                "akkord.v1.Topics/Create",
                CreateTopicRequest.newBuilder().setName(topic).setPartitions(2).build(),
                CreateTopicResponse.getDefaultInstance());
        here.node.createSplit(topic, there.door.port());
    }

    private static void produce(String topic, int partition, NewRecord.Builder... records) {
        ProduceRequest.Builder request =
                ProduceRequest.newBuilder().setTopic(topic).setPartition(partition);
        for (NewRecord.Builder record : records) request.addRecords(record);
        here.call("akkord.v1.Producer/Produce", request.build(), ProduceResponse.getDefaultInstance());
    }

    private static NewRecord.Builder record(long time, String key, String value) {
        return NewRecord.newBuilder().setTimestampMs(time).setKey(utf8(key)).setValue(utf8(value));
    }

    private static QueryRequest.Builder in(String topic) {
        return QueryRequest.newBuilder().addTopics(QueriedTopic.newBuilder().setName(topic));
    }

    private static RunningDoor.Stream<QueryRequest, QueryResponse> ask(QueryRequest.Builder query) {
        return here.stream("akkord.v1.Query/Query", query.build(), QueryResponse.getDefaultInstance())
                .send(query.build())
                .halfClose();
    }

    private static Status refusal(QueryRequest.Builder query) {
        return here.refusal("akkord.v1.Query/Query", query.build(), QueryResponse.getDefaultInstance());
    }

    /** All that is found, until each partition has ended. */
    private static List<String> values(RunningDoor.Stream<QueryRequest, QueryResponse> answers, int partitions)
            throws InterruptedException {
        List<String> values = new ArrayList<>();
        int ended = 0;
        while (ended < partitions) {
            QueryResponse answer = answers.next();
            for (FoundRecord found : answer.getRecordsList())
                values.add(found.getRecord().getValue().toStringUtf8());
            for (QueryProgress progress : answer.getProgressList()) {
                assertThat(progress.getError().getMessage()).isEmpty();
                if (progress.getEnd()) ended++;
            }
        }
        assertThat(answers.end().isOk()).isTrue();
        return values;
    }

    @Test
    void everyConditionMustHoldWhereverARecordIs() throws Exception {
        create("conditions");
        Header.Builder trace = Header.newBuilder().setName("trace").setValue(utf8("7"));
        produce(
                "conditions",
                0,
                record(1, "a", "blue whale"),
                record(2, "a", "blue").addHeaders(trace),
                record(3, "b", "whale").addHeaders(trace));
        produce("conditions", 1, record(4, "a", "a whale, blue").addHeaders(trace), record(9, "a", "late"));

        assertThat(values(ask(in("conditions").setKey(utf8("a"))), 2))
                .containsExactlyInAnyOrder("blue whale", "blue", "a whale, blue", "late");
        assertThat(values(ask(in("conditions").addContains(utf8("whale")).addContains(utf8("blue"))), 2))
                .containsExactlyInAnyOrder("blue whale", "a whale, blue");
        assertThat(values(ask(in("conditions").setKey(utf8("a")).addHeaders(trace)), 2))
                .containsExactlyInAnyOrder("blue", "a whale, blue");
        assertThat(values(ask(in("conditions").addHeaders(Header.newBuilder().setName("trace"))), 2))
                .containsExactlyInAnyOrder("blue", "whale", "a whale, blue");
        assertThat(values(ask(in("conditions").setSinceMs(2).setUntilMs(9)), 2))
                .containsExactlyInAnyOrder("blue", "whale", "a whale, blue");
        assertThat(values(ask(in("conditions").setFromOffset(1).setBelowOffset(2)), 2))
                .containsExactlyInAnyOrder("blue", "late");
    }

    @Test
    void theNewestOfAllPartitionsComeFirst() throws Exception {
        create("newest");
        for (int i = 0; i < 20; i++) produce("newest", i % 3 == 0 ? 0 : 1, record(i, "k", "" + i));

        assertThat(values(ask(in("newest").setNewestFirst(true)), 2))
                .isEqualTo(IntStream.range(0, 20).mapToObj(i -> "" + (19 - i)).toList());
        var three = ask(in("newest").setNewestFirst(true).setMaxRecords(3));
        List<String> values = new ArrayList<>();
        while (values.size() < 3)
            three.next()
                    .getRecordsList()
                    .forEach(found -> values.add(found.getRecord().getValue().toStringUtf8()));
        assertThat(values).containsExactly("19", "18", "17");
        assertThat(three.end().isOk()).isTrue();
    }

    @Test
    void theNewestComeFirstOfMorePartitionsThanAreStreamedAtOnce() throws Exception {
        // 60 topics have 120 partitions, half of them at the other node.
        QueryRequest.Builder query = QueryRequest.newBuilder().setNewestFirst(true);
        for (int topic = 0; topic < 60; topic++) {
            create("wide-" + topic);
            query.addTopicsBuilder().setName("wide-" + topic);
        }
        for (int i = 0; i < 90; i++) produce("wide-" + i * 7 % 20, i % 3 % 2, record(i, "k", "" + i));

        assertThat(values(ask(query), 120))
                .isEqualTo(IntStream.range(0, 90).mapToObj(i -> "" + (89 - i)).toList());
    }

    @Test
    void aQueryGoesOnWhereItWasWhenAnotherNodeLeads() throws Exception {
        create("moved");
        for (int i = 0; i < 50; i++) produce("moved", 1, record(i, "k", "" + i));
        QueryRequest.Builder query = QueryRequest.newBuilder()
                .addTopics(QueriedTopic.newBuilder().setName("moved").addPartitions(1));
        MemoryPartition former = there.node.partition("moved", 1);
        MemoryPartition next = here.node.follow("moved", former);
        var answers = ask(query);
        List<String> values = new ArrayList<>();
        answers.next()
                .getRecordsList()
                .forEach(found -> values.add(found.getRecord().getValue().toStringUtf8()));

        former.goOffline(new Refusal(ErrorCode.LEADER_NOT_AVAILABLE, "it has stopped"));
        here.node.takeOver("moved");
        next.lead(10);

        values.addAll(values(answers, 1));
        assertThat(values)
                .isEqualTo(IntStream.range(0, 50).mapToObj(i -> "" + i).toList());
    }

    @Test
    void aPartitionThatNobodyLeadsIsNamedAndTheOthersAreLookedThrough() throws Exception {
        create("half");
        produce("half", 0, record(1, "k", "here"));
        produce("half", 1, record(1, "k", "there"));
        there.node.partition("half", 1).goOffline(new Refusal(ErrorCode.CORRUPT_MESSAGE, "its log is damaged"));
        var answers = ask(in("half"));
        List<String> values = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        for (int ended = 0; ended < 2; ) {
            QueryResponse answer = answers.next();
            answer.getRecordsList()
                    .forEach(found -> values.add(found.getRecord().getValue().toStringUtf8()));
            for (QueryProgress progress : answer.getProgressList()) {
                if (progress.getEnd()) ended++;
                if (progress.hasError())
                    errors.add(
                            progress.getPartition() + ": " + progress.getError().getMessage());
            }
        }
        assertThat(values).containsExactly("here");
        assertThat(errors).singleElement().asString().startsWith("1: ").contains("its log is damaged");
    }

    @Test
    void oneQueryTooManyIsRefusedUntilAClientThatDoesNotReadGoesAway() throws Exception {
        create("busy");
        for (int i = 0; i < RECORDS; i++) produce("busy", 0, record(i, "k", "x".repeat(10_000)));
        var first = ask(in("busy"));
        var second = ask(in("busy"));
        first.next();
        second.next();
        Status refused = refusal(in("busy"));
        assertThat(refused.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(refused.getDescription()).contains("2 queries", "akkord.grpc.query.running-max");

        first.cancel();
        DoorCalls.await(() -> {
            var third = ask(in("busy").setMaxRecords(1));
            try {
                third.next();
                return true;
            } catch (AssertionError stillTooMany) {
                return false;
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            } finally {
                third.cancel();
            }
        });
        int reads = here.node.partition("busy", 0).reads.get();
        assertThat(reads).as("nobody reads ahead of a client that does not").isLessThan(2 * RECORDS);
        second.cancel();
    }

    @Test
    void whatMakesNoSenseIsRefusedWithASentence() {
        create("sense");
        assertThat(refusal(QueryRequest.newBuilder()).getDescription()).contains("names no topic");
        assertThat(refusal(in("nowhere")).getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(refusal(in("sense").setSinceMs(5).setUntilMs(5)).getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refusal(in("sense").setFromOffset(5).setBelowOffset(5)).getCode())
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
        QueriedTopic.Builder missing =
                QueriedTopic.newBuilder().setName("sense").addPartitions(2);
        assertThat(refusal(QueryRequest.newBuilder().addTopics(missing)).getDescription())
                .contains("has no partition 2");
    }
}
