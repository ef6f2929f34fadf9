package akkord.persistence.tier.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.tier.core.StoreClaim.Standing;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreClaimTest {

    private static final StoreClaim PREVIOUS = new StoreClaim(4, 90);
    private static final StoreClaim OWN = new StoreClaim(5, 50);

    @Test
    void aClusterKeepsItsFolderDuringARenewalAndAfterALateWriteOfAFormerController() {
        assertThat(OWN.among(List.of(PREVIOUS))).isEqualTo(Standing.RENEWING);
        assertThat(OWN.among(List.of(OWN, new StoreClaim(1, 99), PREVIOUS))).isEqualTo(Standing.HELD);
        assertThat(OWN.supersedes(PREVIOUS)).isFalse();
    }

    @Test
    void ofTwoClustersWithOneIdOnlyOneKeepsTheFolder() {
        StoreClaim sameTime = new StoreClaim(5, 51);

        assertThat(PREVIOUS.among(List.of(PREVIOUS, OWN))).isEqualTo(Standing.OTHER_CLUSTER);
        assertThat(OWN.among(List.of(OWN, sameTime))).isEqualTo(Standing.OTHER_CLUSTER);
        assertThat(sameTime.among(List.of(OWN, sameTime))).isEqualTo(Standing.HELD);
    }

    @Test
    void anEmptyStoreOrAnOldCopyIsAnotherStoreUnlessNothingWasClaimed() {
        assertThat(OWN.among(List.of())).isEqualTo(Standing.OTHER_STORE);
        assertThat(OWN.among(List.of(new StoreClaim(3, 1)))).isEqualTo(Standing.OTHER_STORE);
        assertThat(StoreClaim.NONE.among(List.of())).isEqualTo(Standing.UNCLAIMED);
        assertThat(new StoreClaim(1, 1).among(List.of())).isEqualTo(Standing.UNCLAIMED);
    }

    @Test
    void aClaimIsReadFromItsName() {
        assertThat(StoreClaim.parse(OWN.name())).isEqualTo(OWN);
        assertThat(StoreClaim.parse(OWN.name() + ".partial")).isNull();
    }
}
