package akkord.sharding.failover;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.PartitionView;
import akkord.sharding.failover.PeerEvidence.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lease of node 1 of three voters, driven as the failure reporter drives it. */
class NodeLeaseTest {

    private static final Duration PULSE = Duration.ofMillis(500);
    private static final FailoverSettings SETTINGS =
            new FailoverSettings(Duration.ofMillis(1500), PULSE, PULSE, PULSE, PULSE, PULSE);
    private static final TopicId ID = new TopicId(1, 1);
    private static final PartitionView REPLICATED = leaderOf(0);
    private static final PartitionView ALONE = leaderOf(1);

    private long nowMillis;
    private MetadataImage image = image(1, 0);
    private final LeaseRules rules = new LeaseRules(true, SETTINGS.lease(), 0);
    private final NodeLease lease = new NodeLease(new Metadata(), SETTINGS, () -> nowMillis);

    @BeforeEach
    void join() {
        rules.added(2, 0);
        rules.added(3, 0);
        renew();
    }

    @Test
    void oneVoterThatAnswersIsEnoughWhileTheOtherIsFrozen() {
        for (int pulse = 0; pulse < 20; pulse++) {
            nowMillis += PULSE.toMillis();
            assertThat(lease.confirms(REPLICATED)).isTrue();
            answer(2, nowMillis, 1);
        }
    }

    @Test
    void aLeaderKeepsItsLeaseWhenTheOtherVotersHaveEndedOrOneHasAndOneIsFrozen() {
        rules.judged(2, Verdict.GONE);
        run(10);
        assertThat(lease.confirms(REPLICATED)).isTrue();
        rules.judged(3, Verdict.GONE);
        nowMillis += 60_000;
        renew();
        assertThat(lease.confirms(REPLICATED)).isTrue();
    }

    @Test
    void aCutOffLeaderIsUnconfirmedBeforeAnyPeerCanSuspectItAndExpiresLater() {
        run(2);
        nowMillis++;
        assertThat(lease.confirms(REPLICATED)).isFalse();
        assertThat(lease.hasExpired(REPLICATED)).isFalse();
        run(1);
        assertThat(lease.hasExpired(REPLICATED)).isTrue();
        answer(3, nowMillis, 1);
        assertThat(lease.confirms(REPLICATED)).isTrue();
    }

    @Test
    void afterAPauseOnlyNewHeartbeatsAndTheNewMetadataConfirm() {
        nowMillis += 5_000;
        assertThat(lease.confirms(REPLICATED)).as("before any actor has run").isFalse();
        answer(2, 0, 1);
        answer(3, 0, 1);
        assertThat(lease.confirms(REPLICATED))
                .as("by responses that waited in the socket")
                .isFalse();
        answer(2, nowMillis, 2);
        answer(3, nowMillis, 2);
        assertThat(lease.confirms(REPLICATED))
                .as("while the peers have newer metadata")
                .isFalse();
        image = image(2, 0);
        renew();
        assertThat(lease.confirms(REPLICATED)).isTrue();
    }

    @Test
    void afterAPauseTheSurvivorMustConfirmThoughTheOtherVoterHasEnded() {
        nowMillis += 5_000;
        rules.judged(2, Verdict.GONE);
        answer(3, nowMillis, 2);
        run(10);
        assertThat(lease.confirms(REPLICATED)).isFalse();
    }

    @Test
    void aReplicaThatHasNotHeardOfItsSuccessorIsNotConfirmed() {
        image = image(2, 1);
        assertThat(lease.confirms(REPLICATED)).isFalse();
    }

    @Test
    void aReplicaRefusesWritesOnceTheMetadataNamesItsSuccessor() {
        image = image(2, 1);
        answer(2, nowMillis, 2);
        assertThat(lease.hasExpired(REPLICATED)).isTrue();
    }

    @Test
    void aNewEpochOfTheSameLeaderRefusesNoWrites() {
        image = image(2, 1, 1);
        assertThat(lease.hasExpired(REPLICATED)).isFalse();
    }

    @Test
    void metadataThatChangesConstantlyDoesNotEndTheLease() {
        for (int version = 2; version < 20; version++) {
            nowMillis += PULSE.toMillis();
            answer(2, nowMillis, version);
            image = image(version, 0);
            renew();
            assertThat(lease.confirms(REPLICATED)).isTrue();
        }
    }

    @Test
    void theOnlyReplicaNeedsNoLease() {
        nowMillis += 60_000;
        assertThat(lease.confirms(ALONE)).isTrue();
        assertThat(lease.hasExpired(ALONE)).isFalse();
    }

    private void run(int pulses) {
        for (int pulse = 0; pulse < pulses; pulse++) {
            nowMillis += PULSE.toMillis();
            renew();
        }
    }

    private void answer(int node, long sentMillis, long version) {
        rules.answered(node, sentMillis, version);
        renew();
    }

    private void renew() {
        lease.renew(rules.confirmedAt(image.version(), nowMillis));
    }

    private static PartitionView leaderOf(int number) {
        return new PartitionView(
                new TopicPartition("t", number), ID, PartitionView.Role.LEADER, 1, 0, null, 0, 0, 0, 0, null);
    }

    private static MetadataImage image(long version, int leaderEpoch) {
        return image(version, 1 + leaderEpoch, leaderEpoch);
    }

    private static MetadataImage image(long version, int leader, int leaderEpoch) {
        List<PartitionImage> partitions = List.of(
                new PartitionImage(leader, leaderEpoch, 0, List.of(1, 2, 3), List.of(1, 2, 3)),
                new PartitionImage(1, 0, 0, List.of(1), List.of(1)));
        return MetadataImage.of(
                version,
                "cluster",
                1,
                Map.of(),
                Map.of("t", new TopicImage("t", ID, false, Map.of(), partitions)),
                Map.of());
    }

    private final class Metadata implements MetadataCache {
        @Override
        public MetadataImage image() {
            return image;
        }

        @Override
        public CompletionStage<MetadataImage> await(Predicate<MetadataImage> condition, Duration atMost) {
            throw new AssertionError("the lease never waits");
        }
    }
}
