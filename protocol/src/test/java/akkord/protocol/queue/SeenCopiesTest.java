package akkord.protocol.queue;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SeenCopiesTest {

    private final SeenCopies seen = new SeenCopies();

    @Test
    void theCopiesOfThousandsOfQueuesAreRememberedWhileTheQueuesExist() {
        for (int queue = 0; queue < 3_000; queue++) seen.add(copy(queue, 0).via("full"));

        seen.forget(seen.sourcesToForget(queue -> queue.low() < 1_900));

        assertThat(IntStream.range(0, 3_000)
                        .filter(queue -> !seen.contains(copy(queue, 0).via("full"))))
                .isEqualTo(IntStream.range(1_900, 2_000).boxed().toList());
    }

    @Test
    void theFormerLeadersOfOnePartitionDoNotDisplaceAnotherPartition() {
        seen.add(copy(1, 0));
        for (int epoch = 0; epoch < 1_500; epoch++) seen.add(copy(2, epoch));

        seen.forget(seen.sourcesToForget(any -> true));

        assertThat(Stream.of(copy(1, 0), copy(2, 0), copy(2, 1_499)).map(seen::contains))
                .containsExactly(true, false, true);
    }

    @Test
    void theMessagesOfARedriveDisplaceOnlyEachOther() {
        seen.add(copy(1, 0));
        for (int number = 0; number < 1_500; number++) seen.add(CopyId.ofRedrive("" + number));

        seen.forget(seen.sourcesToForget(deleted -> false));

        assertThat(Stream.of(copy(1, 0), CopyId.ofRedrive("499"), CopyId.ofRedrive("500"))
                        .map(seen::contains))
                .containsExactly(true, false, true);
    }

    private static CopyId copy(int topic, int series) {
        return new CopyId(CopyId.sourceIn(new TopicIdPartition(new TopicId(1, topic), 0), "" + series), 7, 0);
    }
}
