package akkord.protocol.services.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupType;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupResponse;
import akkord.protocol.grpc.v1.GroupLag;
import akkord.protocol.grpc.v1.GroupOffset;
import akkord.protocol.grpc.v1.GroupSummary;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which groups are woken for their lag, and how often. */
class GroupLagsTest implements MetadataCache {

    private final Map<String, Long> offsets = new TreeMap<>();
    private final Set<String> silent = new HashSet<>();
    private final List<String> asked = new ArrayList<>();
    private long nanos;
    private int topics = 1;
    private final MonitorContext context = new MonitorContext(
            1,
            "",
            null,
            this,
            null,
            null,
            () -> false,
            this::listed,
            this::describe,
            group -> offsets.get(group),
            null,
            Runnable::run,
            MonitorSettings.from(ConfigFactory.parseString("resting-groups-asked-max = 2")
                    .withFallback(ConfigFactory.load().getConfig("akkord.metrics"))));
    private final GroupLags lags = new GroupLags(context, new PositionLags(context), () -> nanos, 20);

    @Test
    void thoseWhoAskTogetherShareARound() {
        offsets.put("a", 1L);
        assertThat(askedAfter(0)).containsExactly("a");
        assertThat(askedAfter(1)).isEmpty();
    }

    @Test
    void groupsThatRestAreAskedRarelyAndInTurn() {
        offsets.putAll(Map.of("a", 1L, "b", 1L, "c", 1L));
        askedAfter(0);
        askedAfter(5);
        assertThat(askedAfter(5)).isEmpty();
        List<String> first = askedAfter(30);
        assertThat(first).hasSize(2);
        assertThat(askedAfter(5)).hasSize(1).doesNotContainAnyElementsOf(first);
        assertThat(lags.fresh().join()).hasSize(3);
    }

    @Test
    void aGroupThatCommitsWithoutMembersDoesNotRest() {
        for (long offset = 0; offset < 4; offset++) {
            offsets.put("a", offset);
            assertThat(askedAfter(5)).containsExactly("a");
        }
    }

    @Test
    void whatDoesNotAnswerHasNoLagAndDoesNotHoldUpTheRest() {
        offsets.putAll(Map.of("a", 1L, "b", 1L));
        askedAfter(0);
        silent.add("a");
        askedAfter(5);
        assertThat(lags.fresh().join()).singleElement().satisfies(lag -> {
            assertThat(lag.getGroup().getName()).isEqualTo("b");
            assertThat(lag.getTopics(0).getUnknown())
                    .as("partitions without a leader")
                    .isEqualTo(1);
        });
    }

    @Test
    void graphsWakeAnIdleGroupOnlyAfterItHasChanged() {
        offsets.putAll(Map.of("a", 1L, "b", 1L));
        sampledOffsets();

        assertThat(sampledOffsets()).containsExactly(1L, 1L);
        assertThat(asked).isEmpty();

        offsets.put("b", 2L);
        assertThat(sampledOffsets()).containsExactlyInAnyOrder(1L, 2L);
        assertThat(asked).containsExactly("b");
    }

    @Test
    void graphsAlwaysAskShareGroupsAndGroupsOfAnUnknownVersion() {
        offsets.putAll(Map.of("shared", 1L, "unknown", 0L));
        sampledOffsets();

        sampledOffsets();

        assertThat(asked).containsExactlyInAnyOrder("shared", "unknown");
    }

    @Test
    void groupsBeyondTheLimitOfPositionsHaveOnlyTotals() {
        for (int group = 0; group < 30; group++) offsets.put("g" + group, 1L);
        askedAfter(0);
        askedAfter(5);

        assertThat(askedAfter(5)).as("all rest").isEmpty();
        assertThat(positionsOfAll(lags.fresh().join())).isEqualTo(19);
        assertThat(positionsOfAll(lags.ofSome(List.copyOf(offsets.keySet())).join()))
                .isEqualTo(5);
    }

    @Test
    void theTotalsOfMoreThanSixteenTopicsAreAddedUp() {
        offsets.put("a", 1L);
        topics = 16;
        assertThat(lags.fresh().join().get(0).getTopicsList()).hasSize(16);

        topics = 17;
        askedAfter(5);

        assertThat(lags.fresh().join().get(0).getTopicsList()).singleElement().satisfies(all -> {
            assertThat(all.getTopic()).isEqualTo("(all)");
            assertThat(all.getUnknown()).isEqualTo(17);
        });
    }

    private int positionsOfAll(List<GroupLag> groups) {
        assertThat(groups)
                .hasSize(offsets.size())
                .allMatch(lag -> lag.getTopics(0).getUnknown() == 1);
        return groups.stream()
                .mapToInt(lag -> lag.getTopics(0).getPositionsCount())
                .sum();
    }

    private List<Long> sampledOffsets() {
        asked.clear();
        return lags.ofSome(List.copyOf(offsets.keySet())).join().stream()
                .map(lag -> lag.getTopics(0).getPositions(0).getOffset())
                .toList();
    }

    private List<String> askedAfter(int seconds) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
        asked.clear();
        lags.fresh().join();
        return List.copyOf(asked);
    }

    private CompletionStage<List<GroupListing>> listed() {
        return CompletableFuture.completedFuture(offsets.keySet().stream()
                .map(name -> new GroupListing(name, "", GroupPhase.EMPTY, GroupType.CLASSIC))
                .toList());
    }

    private CompletionStage<DescribeGroupResponse> describe(DescribeGroupRequest in) {
        asked.add(in.getName());
        if (silent.contains(in.getName())) throw new RefusedException(ErrorCode.NOT_COORDINATOR, "it has moved");
        return CompletableFuture.completedFuture(DescribeGroupResponse.newBuilder()
                .setGroup(GroupSummary.newBuilder()
                        .setName(in.getName())
                        .setType(in.getName().equals("shared") ? "share" : "classic"))
                .addAllOffsets(IntStream.range(0, topics)
                        .mapToObj(topic -> GroupOffset.newBuilder()
                                .setTopic("t" + topic)
                                .setOffset(offsets.get(in.getName()))
                                .build())
                        .toList())
                .build());
    }

    @Override
    public MetadataImage image() {
        return MetadataImage.EMPTY;
    }

    @Override
    public CompletionStage<MetadataImage> await(Predicate<MetadataImage> condition, Duration atMost) {
        throw new AssertionError("metrics wait for no image");
    }
}
