package akkord.protocol.services.client;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.stream.javadsl.Source;
import akka.stream.testkit.TestSubscriber;
import akka.stream.testkit.javadsl.TestSink;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.AcknowledgeRecords;
import akkord.protocol.grpc.v1.AcknowledgedRange;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.Consumer;
import akkord.protocol.grpc.v1.Delivered;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.share.AckType;
import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class ShareGroupConsumerTest {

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
        TestSubscriber.Probe<ShareGroupEvent> door = consumeTwoRecords();

        door.requestNext();
        assertThat(memory.held(Pool.IN_FLIGHT)).isGreaterThan(2 * VALUE_BYTES);
        door.requestNext();
        assertThat(memory.held(Pool.IN_FLIGHT)).isZero();
    }

    @Test
    void aDoorThatCancelsReleasesTheRecordsThatItHasNotTaken() {
        TestSubscriber.Probe<ShareGroupEvent> door = consumeTwoRecords();
        door.requestNext();

        door.cancel();

        KIT.createTestProbe().awaitAssert(Duration.ofSeconds(60), () -> assertThat(memory.held(Pool.IN_FLIGHT))
                .isZero());
    }

    @Test
    void theAcknowledgementsOfRedeliveredRecordsAreSentInAscendingOrderAndOnce() throws Exception {
        CompletableFuture<AcknowledgeRecords> sent = new CompletableFuture<>();
        Consumer service =
                requests -> requests.filter(ConsumeRequest::hasAcknowledge).map(request -> {
                    sent.complete(request.getAcknowledge());
                    return ConsumeResponse.getDefaultInstance();
                });
        List<Acknowledgement> inOrderOfDelivery = LongStream.of(7, 8, 2, 7)
                .mapToObj(offset -> new Acknowledgement(new TopicPartition("t", 0), offset, offset, AckType.ACCEPT))
                .toList();

        Source.single(inOrderOfDelivery)
                .via(ShareGroupConsumer.flow(service, JoinConsumers.getDefaultInstance(), memory))
                .run(KIT.system());

        assertThat(sent.get(60, TimeUnit.SECONDS).getRangesList())
                .extracting(AcknowledgedRange::getFirstOffset)
                .containsExactly(2L, 7L, 8L);
    }

    private TestSubscriber.Probe<ShareGroupEvent> consumeTwoRecords() {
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
                .via(ShareGroupConsumer.flow(service, JoinConsumers.getDefaultInstance(), memory))
                .runWith(TestSink.create(KIT.system()), KIT.system());
    }
}
