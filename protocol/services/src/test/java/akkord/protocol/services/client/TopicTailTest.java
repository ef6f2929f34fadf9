package akkord.protocol.services.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.DescribeTopicResponse;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionDescription;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.access.Login;
import com.google.common.reflect.Reflection;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TopicTailTest {

    private static final TopicDescription TOPIC = TopicDescription.newBuilder()
            .setName("t")
            .setId("id")
            .addPartitions(PartitionDescription.newBuilder().setPartition(0).setLeader(1))
            .addPartitions(PartitionDescription.newBuilder().setPartition(1).setLeader(2))
            .build();

    private final ActorTestKit kit = ActorTestKit.create();

    /** Both partitions always have more records, and the leader of the first always responds first. */
    private static final class Leaders implements CallerServices {

        @Override
        public Login login() {
            throw new UnsupportedOperationException();
        }

        @Override
        public <S> S service(Class<S> service) {
            return Reflection.newProxy(service, (proxy, method, arguments) -> switch (method.getName()) {
                case "describe" ->
                    completedFuture(
                            DescribeTopicResponse.newBuilder().setTopic(TOPIC).build());
                case "fetch" -> completedFuture(FetchResponse.getDefaultInstance());
                default -> Source.single(nearest((FetchRequest) arguments[0]));
            });
        }

        private static FetchResponse nearest(FetchRequest request) {
            PartitionFetch from = request.getPartitionsList().stream()
                    .min(Comparator.comparing(PartitionFetch::getPartition))
                    .orElseThrow();
            long offset = from.getStart().getOffset();
            FetchResponse.Builder response = FetchResponse.newBuilder();
            response.addPartitionsBuilder()
                    .setTopic("t")
                    .setPartition(from.getPartition())
                    .setNextOffset(offset + 1)
                    .addRecordsBuilder()
                    .setOffset(offset);
            return response.build();
        }
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aClientThatIsBehindReadsFromAllLeadersInTurn() throws Exception {
        TopicTail tail = new TopicTail(
                new TopicCalls(new Leaders()),
                new FollowSettings(10, 1000, 1, Duration.ofMinutes(1), Duration.ofMinutes(1)),
                new HeldRecords(1 << 20, 1 << 10, MemoryBudget.unlimited()).share(),
                MemoryBudget.unlimited(),
                "t",
                Set.of(),
                new StreamPosition("id"),
                true);

        List<Integer> read = Source.completionStageSource(tail.fromPosition(TOPIC))
                .collectType(TailEvent.Fetched.class)
                .map(event -> event.partition().partition())
                .take(7)
                .runWith(Sink.seq(), kit.system())
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);

        assertThat(read).containsExactly(0, 0, 1, 0, 1, 0, 1);
    }
}
