package akkord.protocol.services.client;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.stream.javadsl.Source;
import akka.stream.testkit.TestSubscriber;
import akka.stream.testkit.javadsl.TestSink;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.Consumer;
import akkord.protocol.grpc.v1.Delivered;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class QueueConsumerTest {

    private static final int VALUE_BYTES = 10_000;
    private static final ActorTestKit KIT = ActorTestKit.create(
            ConfigFactory.parseString("akka.test.single-expect-default = 60 s").withFallback(ConfigFactory.load()));

    private final MemoryBudget memory = MemoryBudget.unlimited();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void aResponseIsCountedUntilTheDoorHasTakenItsLastRecord() {
        TestSubscriber.Probe<QueueEvent> door = consumeTwoRecords();

        door.requestNext();
        assertThat(memory.held(Pool.IN_FLIGHT)).isGreaterThan(2 * VALUE_BYTES);
        door.requestNext();
        assertThat(memory.held(Pool.IN_FLIGHT)).isZero();
    }

    @Test
    void aDoorThatCancelsReleasesTheRecordsThatItHasNotTaken() {
        TestSubscriber.Probe<QueueEvent> door = consumeTwoRecords();
        door.requestNext();

        door.cancel();

        KIT.createTestProbe().awaitAssert(Duration.ofSeconds(60), () -> assertThat(memory.held(Pool.IN_FLIGHT))
                .isZero());
    }

    private TestSubscriber.Probe<QueueEvent> consumeTwoRecords() {
        Delivered.Builder delivered = Delivered.newBuilder();
        delivered.addCountsBuilder().setTopic("t").setLastOffset(1).setCount(1);
        PartitionRecords.Builder partition =
                delivered.getRecordsBuilder().addPartitionsBuilder().setTopic("t");
        for (int offset = 0; offset < 2; offset++)
            partition.addRecordsBuilder().setOffset(offset).setValue(ByteString.copyFrom(new byte[VALUE_BYTES]));
        ConsumeResponse response =
                ConsumeResponse.newBuilder().setDelivered(delivered).build();
        Consumer service = requests -> requests.map(join -> response);
        return Source.<List<Acknowledgement>>never()
                .via(QueueConsumer.flow(service, JoinConsumers.getDefaultInstance(), memory))
                .runWith(TestSink.create(KIT.system()), KIT.system());
    }
}
