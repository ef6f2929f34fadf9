package akkord.sharding.failover;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.metadata.NodeStatus;
import akkord.sharding.failover.PeerEvidence.Verdict;
import akkord.sharding.failover.Suspicions.Report;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What is reported of other nodes. */
class SuspicionsTest {

    private final Suspicions suspicions = new Suspicions();

    @Test
    void theFirstEvidenceIsReportedAndMoreOfTheSameIsNot() {
        assertThat(suspicions.evidence(2, Verdict.SILENT)).contains(new Report(2, NodeStatus.UNREACHABLE));
        assertThat(suspicions.evidence(2, Verdict.SILENT)).isEmpty();
        assertThat(suspicions.membershipChanged(2, NodeStatus.DOWN)).contains(new Report(2, NodeStatus.DOWN));
    }

    /** Cut off from this node only, it may have told the controller in between that it is there. */
    @Test
    void aSilentNodeThatEndsIsReportedAgain() {
        suspicions.evidence(2, Verdict.SILENT);
        assertThat(suspicions.evidence(2, Verdict.GONE)).contains(new Report(2, NodeStatus.UNREACHABLE));
        assertThat(suspicions.evidence(2, Verdict.GONE)).isEmpty();
    }

    @Test
    void aCutOffNodeReportsAnEndedProcessButNoSilenceUntilItsLinksHaveReturned() {
        Report silent = suspicions.evidence(2, Verdict.SILENT).orElseThrow();
        Report gone = suspicions.evidence(3, Verdict.GONE).orElseThrow();
        assertThat(suspicions.mustWait(silent, true, 0)).isFalse();
        assertThat(suspicions.mustWait(silent, false, 0)).isTrue();
        assertThat(suspicions.mustWait(gone, false, 0)).isFalse();
        suspicions.contactRegained(5_000, Duration.ofSeconds(1));
        assertThat(suspicions.mustWait(silent, true, 5_999)).isTrue();
        assertThat(suspicions.mustWait(silent, true, 6_000)).isFalse();
    }

    @Test
    void nothingIsReportedInANodesFavour() {
        suspicions.evidence(2, Verdict.SILENT);
        assertThat(suspicions.evidence(2, Verdict.FINE)).isEmpty();
        assertThat(suspicions.current()).isEmpty();
    }

    @Test
    void whatAkkaSaysStandsWhileTheNodeAnswers() {
        suspicions.membershipChanged(2, NodeStatus.LEAVING);
        suspicions.evidence(2, Verdict.FINE);
        assertThat(suspicions.current()).containsExactly(new Report(2, NodeStatus.LEAVING));
    }

    @Test
    void aNewControllerIsToldAllThatStands() {
        suspicions.evidence(3, Verdict.GONE);
        suspicions.membershipChanged(2, NodeStatus.LEAVING);
        assertThat(suspicions.current())
                .containsExactly(new Report(2, NodeStatus.LEAVING), new Report(3, NodeStatus.UNREACHABLE));
    }

    @Test
    void aNewProcessIsNotHeldForItsFormer() {
        suspicions.membershipChanged(2, NodeStatus.DOWN);
        suspicions.rejoined(2);
        assertThat(suspicions.current()).isEmpty();
        assertThat(suspicions.evidence(2, Verdict.GONE)).contains(new Report(2, NodeStatus.UNREACHABLE));
    }
}
