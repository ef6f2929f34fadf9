package akkord.protocol.services.consume;

import static org.assertj.core.api.Assertions.assertThat;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupReply.KnownOffset;
import akkord.protocol.grpc.v1.CommitPositions;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.Latest;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.EpochOffset;
import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Where a member stands when the topic that it reads is deleted and made anew, or loses records. */
class GroupReadingTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final TopicId FORMER = new TopicId(1, 1);
    private static final TopicId NEW = new TopicId(2, 2);
    private static final Start LATEST =
            Start.newBuilder().setLatest(Latest.getDefaultInstance()).build();

    private final GroupReading reading = new GroupReading(new Ends(), LATEST, 0, false);

    private static MetadataImage image(TopicId id) {
        TopicImage topic =
                new TopicImage("t", id, false, Map.of(), List.of(new PartitionImage(1, 0, 0, List.of(1), List.of(1))));
        return MetadataImage.of(1, "cluster", 1, Map.of(), Map.of("t", topic), Map.of());
    }

    private void assigned(List<KnownOffset> committed, MetadataImage image) {
        reading.from(List.of(PARTITION), committed, KnownPartitions.NONE, image);
    }

    private Map<TopicPartition, Long> beginnings() {
        return Maps.transformValues(
                reading.beginnings(reading.bounds().toCompletableFuture().join()), EpochOffset::offset);
    }

    @Test
    void whatItReadsOfTheFormerTopicIsNotTakenForTheNewOneWhichItReadsFromItsStart() {
        assigned(List.of(), image(FORMER));
        assertThat(beginnings()).as("at the latest record").containsEntry(PARTITION, 9L);
        assertThat(reading.isMadeAnew(image(FORMER))).isFalse();
        assertThat(reading.isMadeAnew(MetadataImage.EMPTY))
                .as("it may come again")
                .isFalse();

        assertThat(reading.isMadeAnew(image(NEW))).isTrue();
        assertThat(reading.topics())
                .as("what it commits until it has joined anew")
                .containsEntry("t", FORMER);
        assigned(List.of(new KnownOffset(PARTITION, FORMER, 5, -1, "")), image(NEW));
        assertThat(beginnings()).containsEntry(PARTITION, 2L);
        assertThat(reading.isMadeAnew(image(NEW))).isFalse();
        assertThat(reading.topics()).containsEntry("t", NEW);
    }

    @Test
    void aCommitWithoutAnEpochGetsTheOneInWhichTheMemberHasReadThatFar() {
        assigned(List.of(new KnownOffset(PARTITION, FORMER, 5, 1, "")), image(FORMER));
        assertThat(commit(5)).isEqualTo(new EpochOffset(5, 1));
        readUpTo(40, 2);
        assertThat(commit(30)).isEqualTo(new EpochOffset(30, 2));

        readUpTo(20, 4);
        assertThat(commit(20)).isEqualTo(new EpochOffset(20, 4));
        assertThat(commit(40)).as("a late commit of records that are lost").isEqualTo(new EpochOffset(40, 2));
        assertThat(commit(41).hasEpoch()).as("beyond all that it has read").isFalse();
    }

    private void readUpTo(long offset, int leaderEpoch) {
        reading.take(FetchResponse.newBuilder()
                .addPartitions(PartitionRecords.newBuilder()
                        .setTopic("t")
                        .setNextOffset(offset)
                        .setLeaderEpoch(leaderEpoch))
                .build());
    }

    private EpochOffset commit(long offset) {
        return reading.offsets(CommitPositions.newBuilder()
                        .addPositions(Position.newBuilder().setTopic("t").setOffset(offset))
                        .build())
                .get(PARTITION);
    }

    /** Logs that begin at 2 and end at 9. */
    private static final class Ends implements Fetch {
        @Override
        public CompletionStage<FetchResponse> fetch(FetchRequest request) {
            return CompletableFuture.completedFuture(FetchResponse.newBuilder()
                    .addPartitions(PartitionRecords.newBuilder()
                            .setTopic("t")
                            .setLogStartOffset(2)
                            .setHighWatermark(9)
                            .setNextOffset(9))
                    .build());
        }

        @Override
        public Source<FetchResponse, NotUsed> fetchStream(FetchRequest request) {
            return Source.empty();
        }
    }
}
