package akkord.protocol.services.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.metadata.MirrorImage.Source;
import akkord.protocol.security.authentication.ClusterSecret;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MirrorLoginsTest {

    private static final String CLUSTER = "cluster-id";
    private static final String OLD = "o".repeat(32);
    private static final String NEW = "n".repeat(32);
    private static final Source PLAIN = new Source("kafka:9092", Map.of("sasl.jaas.config", "hunter2"));

    private static MirrorLogins with(String secrets) {
        return new MirrorLogins(Optional.of(ClusterSecret.of(secrets, Clock.systemUTC())));
    }

    @Test
    void aLoginOfAnEarlierVersionIsReadAndEncryptedOnce() {
        assertThat(with(OLD).decrypted(PLAIN, CLUSTER)).contains(PLAIN);

        Source stored = with(OLD).encrypted(PLAIN, CLUSTER);

        assertThat(stored.properties().toString()).doesNotContain("hunter2");
        assertThat(with(OLD).decrypted(stored, CLUSTER)).contains(PLAIN);
        assertThat(with(OLD).encrypted(stored, CLUSTER)).isEqualTo(stored);
    }

    @Test
    void aLoginFollowsTheFirstSecretAndItsRotation() {
        Source withoutSecret = new MirrorLogins(Optional.empty()).encrypted(PLAIN, CLUSTER);
        Source underOld = with(OLD).encrypted(withoutSecret, CLUSTER);
        Source underNew = with(NEW + "\n" + OLD).encrypted(underOld, CLUSTER);

        assertThat(with(NEW).decrypted(underNew, CLUSTER)).contains(PLAIN);
        assertThat(with(NEW).decrypted(underOld, CLUSTER)).isEmpty();
        assertThat(with(NEW).encrypted(underOld, CLUSTER)).isEqualTo(underOld);
    }

    @Test
    void aLoginOutlivesTheRestartOfANodeWithATemporarySecret() {
        MirrorLogins before = new MirrorLogins(Optional.of(ClusterSecret.temporary(Clock.systemUTC())));
        MirrorLogins after = new MirrorLogins(Optional.of(ClusterSecret.temporary(Clock.systemUTC())));

        assertThat(after.decrypted(before.encrypted(PLAIN, CLUSTER), CLUSTER)).contains(PLAIN);
    }

    @Test
    void aLoginCannotBeReadForAnotherAddress() {
        Source moved =
                new Source("elsewhere:9092", with(OLD).encrypted(PLAIN, CLUSTER).properties());

        assertThat(with(OLD).decrypted(moved, CLUSTER)).isEmpty();
    }

    @Test
    void anExportedLoginStaysTiedToItsRegistryAndItsSite() {
        Source exported = with(OLD)
                .exported(MirroredSite.with(PLAIN, "east:8080"), "https://registry", CLUSTER)
                .orElseThrow();
        Source edited = with(OLD)
                .exported(MirroredSite.with(exported, "elsewhere:8080"), "https://elsewhere", "other")
                .orElseThrow();

        Source login = with(OLD).decrypted(edited, "other").orElseThrow();

        assertThat(MirroredSite.of(login)).isEqualTo("east:8080");
        assertThat(MirrorLogins.isForRegistry(login, "https://registry")).isTrue();
        assertThat(MirrorLogins.isForRegistry(login, "https://elsewhere")).isFalse();
        assertThat(new MirrorLogins(Optional.empty()).exported(PLAIN, "", CLUSTER))
                .isEmpty();
    }
}
