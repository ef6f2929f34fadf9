package akkord.protocol.quota;

import static akkord.protocol.security.QuotaKind.CONNECTION_CREATION_RATE;
import static akkord.protocol.security.QuotaKind.CONSUMER_BYTE_RATE;
import static akkord.protocol.security.QuotaKind.PRODUCER_BYTE_RATE;
import static akkord.protocol.security.QuotaKind.REQUEST_PERCENTAGE;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.security.Caller;
import akkord.protocol.security.ClientQuota;
import akkord.protocol.security.QuotaEntity;
import akkord.protocol.security.QuotaEntity.Name;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.SecurityChange;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class QuotaLedgerTest {
    private static final long SECOND = 1_000_000_000L;
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final Caller ALICE = Caller.user("alice", HERE);
    private static final Caller BOB = Caller.user("bob", HERE);

    private MetadataImage image = MetadataImage.EMPTY;
    private BrokerSettings settings = BrokerSettings.DEFAULTS;
    private long now;
    private final QuotaLedger ledger = new QuotaLedger(() -> image, () -> settings, 1 << 20, () -> now);

    private void set(QuotaEntity entity, Map<QuotaKind, Double> limits) {
        image = image.withSecurity(
                image.security().with(SecurityChange.ofQuotas(List.of(new ClientQuota(entity, limits)))));
    }

    private static QuotaEntity of(@Nullable Name user, @Nullable Name client) {
        return new QuotaEntity(user, client, null);
    }

    @Test
    void theMostSpecificQuotaAppliesInKafkasOrder() {
        Name alice = new Name("alice");
        Name app = new Name("app");
        List<QuotaEntity> order = List.of(
                of(alice, app),
                of(alice, Name.DEFAULT),
                of(alice, null),
                of(Name.DEFAULT, app),
                of(Name.DEFAULT, Name.DEFAULT),
                of(Name.DEFAULT, null),
                of(null, app),
                of(null, Name.DEFAULT));
        for (int rank = 0; rank < order.size(); rank++) set(order.get(rank), Map.of(CONSUMER_BYTE_RATE, rank + 1.0));
        for (int rank = 0; rank < order.size(); rank++) {
            assertThat(ledger.fetchBytesMax(ALICE, "app")).isEqualTo(10 * (rank + 1));
            set(order.get(rank), Map.of(PRODUCER_BYTE_RATE, 1.0));
        }
        assertThat(ledger.fetchBytesMax(ALICE, "app")).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void theClientsOfAUserShareItsQuotaAndEachUserHasTheDefaultForItself() {
        set(of(Name.DEFAULT, null), Map.of(PRODUCER_BYTE_RATE, 100.0));
        assertThat(ledger.use(ALICE, "one", PRODUCER_BYTE_RATE, 1000)).isZero();
        assertThat(ledger.use(ALICE, "two", PRODUCER_BYTE_RATE, 300)).isEqualTo(3 * SECOND);
        assertThat(ledger.use(BOB, "one", PRODUCER_BYTE_RATE, 1000)).isZero();
        assertThat(ledger.use(Caller.node(HERE), "one", PRODUCER_BYTE_RATE, 1_000_000))
                .isZero();
    }

    @Test
    void aFetchBringsWhatIsLeftOfTheQuotaOrATenthOfASecondsWorth() {
        set(of(Name.DEFAULT, null), Map.of(CONSUMER_BYTE_RATE, 1000.0));
        ledger.use(ALICE, "one", CONSUMER_BYTE_RATE, 7000);
        assertThat(ledger.fetchBytesMax(ALICE, "two")).isEqualTo(3000);
        ledger.use(ALICE, "two", CONSUMER_BYTE_RATE, 4000);
        assertThat(ledger.fetchBytesMax(ALICE, "one")).isEqualTo(100);
    }

    @Test
    void theUsersOfAClientIdShareItsQuota() {
        set(of(null, Name.DEFAULT), Map.of(PRODUCER_BYTE_RATE, 100.0));
        ledger.use(ALICE, "app", PRODUCER_BYTE_RATE, 1000);
        assertThat(ledger.use(BOB, "app", PRODUCER_BYTE_RATE, 100)).isEqualTo(SECOND);
        assertThat(ledger.use(ALICE, "other", PRODUCER_BYTE_RATE, 100)).isZero();
    }

    @Test
    void connectionsThatPauseAsTheyAreToldGetTheQuotaBetweenThemHoweverLongTheyHaveRested() {
        set(of(Name.DEFAULT, null), Map.of(PRODUCER_BYTE_RATE, 10_000.0));
        ledger.use(ALICE, "", PRODUCER_BYTE_RATE, 1);
        PriorityQueue<Long> due = new PriorityQueue<>(Collections.nCopies(5, 1000 * SECOND));
        long sent = 0;
        for (now = due.remove(); now < 1100 * SECOND && sent < 9_000_000; now = due.remove()) {
            sent += 700;
            due.add(now + ledger.use(ALICE, "", PRODUCER_BYTE_RATE, 700));
        }
        assertThat(sent).as("100 seconds and a burst of 10").isBetween(1_100_000L, 1_100_000L + 5 * 700);
    }

    @Test
    void requestTimeIsPerCentOfAThreadAndItsPauseAtMostOneWindow() {
        set(of(Name.DEFAULT, null), Map.of(REQUEST_PERCENTAGE, 10.0));
        assertThat(ledger.use(ALICE, "", REQUEST_PERCENTAGE, SECOND + SECOND / 20))
                .isEqualTo(SECOND / 2);
        assertThat(ledger.use(ALICE, "", REQUEST_PERCENTAGE, 5 * SECOND)).isEqualTo(SECOND);
    }

    @Test
    void connectionsOfAnAddressWaitThenAreRefusedAndThoseRefusedDoNotCount() throws IOException {
        set(new QuotaEntity(null, null, Name.DEFAULT), Map.of(CONNECTION_CREATION_RATE, 2.0));
        assertThat(Stream.generate(() -> ledger.connect(HERE).orElse(-1)).limit(6))
                .containsExactly(0L, 0L, SECOND / 2, SECOND, -1L, -1L);
        assertThat(ledger.connect(InetAddress.getByName("127.0.0.2"))).hasValue(0);
        now += SECOND + SECOND / 2;
        assertThat(ledger.connect(HERE)).hasValue(0);
    }

    @Test
    void connectionsOfAllAddressesWaitForTheRateOfTheNode() throws IOException {
        settings = BrokerSettings.of(Map.of("max.connection.creation.rate", "1"));
        assertThat(ledger.connect(HERE)).hasValue(0);
        assertThat(ledger.connect(InetAddress.getByName("127.0.0.2"))).hasValue(SECOND);
        assertThat(ledger.connectAmongNodes(HERE)).hasValue(0);
    }
}
