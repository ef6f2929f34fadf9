package akkord.system.security;

import static akkord.system.security.ListenerChecks.outcome;
import static akkord.system.security.ListenerChecks.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.security.authentication.AuthenticationException;
import akkord.protocol.security.authentication.Authenticator;
import akkord.protocol.security.authentication.Identity;
import akkord.protocol.security.authentication.KerberosAcceptor;
import akkord.system.Eventually;
import akkord.system.Ports;
import com.sun.security.auth.module.Krb5LoginModule;
import java.nio.file.Path;
import java.security.PrivilegedExceptionAction;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A listener's checks against OpenLDAP, and with keytabs of MIT Kerberos. */
@Tag("faults")
class DirectoryServersTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static OpenLdap ldap;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        ldap = new OpenLdap(folder);
        for (String user : List.of("ann", "admin", "busy", "leaver")) ldap.addUser(user, "team-" + user);
    }

    @AfterAll
    static void stop() {
        ldap.close();
    }

    @Test
    void aUserGetsItsEntrysNameAndGroupsOverTlsFromTheServerThatIsUp() throws Exception {
        assertThat(outcome(checks().password("ANN", "secret-of-ann"))).isEqualTo("ldap:ann [team-ann]");
        Authenticator ldaps = checks(
                "ldap.url=ldaps://127.0.0.1:" + Ports.free() + " " + ldap.tlsUrl(), "ldap.group-name-attribute=dn");
        assertThat(outcome(ldaps.password("ann", "secret-of-ann")))
                .isEqualTo("ldap:ann [cn=team-ann,dc=example,dc=com]");
        assertThat(ldap.binds("ann")).isNotEmpty().noneMatch(line -> line.endsWith(" ssf=0"));
    }

    @Test
    void thePrimaryGroupOfActiveDirectoryCountsAndOneThatCannotBeReadMakesTheGroupsUnknown() throws Exception {
        ldap.addUser("bob", "team-bob");
        ldap.addPrimaryGroup("bob", "Domain Users", 513);
        ldap.addUser("eve", "team-eve");
        ldap.setAttribute("eve", "primaryGroupID", "513");

        assertThat(outcome(checks().password("bob", "secret-of-bob"))).isEqualTo("ldap:bob [Domain Users, team-bob]");
        assertThat(outcome(checks().password("eve", "secret-of-eve"))).isEqualTo("ldap:eve unknown");
    }

    @Test
    void aKerberosNameInAnotherCaseGetsTheGroupsOfItsEntry() throws Exception {
        ldap.addUser("Ann.Smith", "team-smith");

        assertThat(outcome(checks("ldap.groups-for-kerberos=true").sources().ofKerberos("ann.smith")))
                .isEqualTo("ann.smith [team-smith]");
    }

    @Test
    void everyFailedLoginGetsTheSameError() {
        Authenticator checks = checks();
        for (String login : List.of(
                "ann/",
                "ann/wrong",
                "absent/wrong",
                "admin/wrong",
                "an*/secret-of-ann",
                "ann)(uid=*/secret-of-ann",
                "/secret-of-ann",
                "ann/\0"))
            assertThat(outcome(checks.password(login.split("/", 2)[0], login.split("/", 2)[1])))
                    .as(login)
                    .isEqualTo("invalid user name or password");
    }

    @Test
    void aDirectoryUserIsNotTheLocalUserOfItsName() {
        assertThat(outcome(checks().password("admin", "secret-of-admin"))).isEqualTo("ldap:admin [team-admin]");
        assertThat(outcome(checks("user-prefixes.ldap=").password("ADMIN", "secret-of-admin")))
                .startsWith("invalid user");
    }

    @Test
    void tenThousandLoginsCauseOneBind() throws Exception {
        Authenticator checks = checks();
        for (int wave = 0; wave < 2; wave++)
            Stream.generate(() -> checks.password("busy", "secret-of-busy"))
                    .limit(5_000)
                    .toList()
                    .forEach(ListenerChecks::result);
        assertThat(ldap.binds("busy")).hasSize(1);
    }

    @Test
    void aDeletedUserLosesItsLoginAndItsCachedPassword() throws Exception {
        Authenticator checks = checks("directory.revocation-time=2s");
        Identity leaver = result(checks.password("leaver", "secret-of-leaver"));
        ldap.removeUser("leaver");
        Eventually.holds("the login ends", PATIENCE, () -> !leaver.confirmed().getAsBoolean());
        assertThat(outcome(checks.password("leaver", "secret-of-leaver"))).startsWith("invalid user");
    }

    @Test
    void aFrozenDirectoryEndsItsLoginsAndDelaysNoLocalOne() throws Exception {
        Authenticator checks = checks("directory.revocation-time=1s");
        Identity ann = result(checks.password("ann", "secret-of-ann"));
        try (AutoCloseable frozen = ldap.freeze()) {
            List<CompletionStage<Identity>> waiting = IntStream.range(0, 20)
                    .mapToObj(number -> checks.password("user-" + number, "guess"))
                    .toList();
            assertThat(outcome(checks.password("admin", "local"))).isEqualTo("admin []");
            assertThat(waiting).noneMatch(login -> login.toCompletableFuture().isDone());
            Eventually.holds("the login ends", PATIENCE, () -> !ann.confirmed().getAsBoolean());
            Authenticator startedMeanwhile = checks("directory.timeout=200ms");
            for (String user : List.of("ann", "admin"))
                assertThat(outcome(startedMeanwhile.password(user, "secret-of-ann")))
                        .endsWith("try again");
        }
        assertThat(outcome(checks.password("ann", "secret-of-ann"))).startsWith("ldap:ann");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user-filter=(uid={0}",
                "user-filter=(uid=ann)",
                "group-filter=(&member={0})",
                "user-base=dc=other",
                "group-base=no name",
                "group-base=ou=absent,dc=example,dc=com",
                "bind-password=wrong",
                "bind-password=",
                "ca-file=",
                "url=localhost"
            })
    void aWrongLdapSettingRefusesTheStartWithItsName(String setting) {
        assertThatThrownBy(() -> checks("ldap." + setting))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("akkord.authentication.ldap.", setting.substring(0, setting.indexOf('=')));
    }

    @Test
    void aWrongKerberosSettingRefusesTheStartAndAReplayIsRetriable(@TempDir Path folder) throws Exception {
        try (MitKerberos kdc = new MitKerberos(folder)) {
            System.setProperty("java.security.krb5.conf", kdc.config().toString());
            String jaas = "sasl.jaas.config=" + kdc.jaas("kafka/localhost");
            List<String> good = List.of("sasl.enabled.mechanisms=GSSAPI", jaas);
            for (String wrong : List.of(
                    jaas.replace(".keytab", ".absent"),
                    jaas.replace("kafka-localhost.keytab", "krb5.conf"),
                    jaas.replace("kafka/", "other/"),
                    "sasl.kerberos.service.name=other",
                    "sasl.kerberos.principal.to.local.rules=RULE:x"))
                assertThatThrownBy(() -> ListenerChecks.of(good, wrong))
                        .hasMessageContaining(wrong.substring(0, wrong.indexOf('=')));

            KerberosAcceptor acceptor = ListenerChecks.of(good).kerberos();
            byte[] ticket = firstMessage(kdc.newKey("ann"));
            result(acceptor.begin().next(ticket));
            assertThatThrownBy(() -> result(acceptor.begin().next(ticket)))
                    .hasCauseInstanceOf(RejectedExecutionException.class);
            assertThatThrownBy(() -> result(acceptor.begin().next(Arrays.copyOf(ticket, 40))))
                    .hasCauseInstanceOf(AuthenticationException.class);
        }
    }

    @SuppressWarnings("removal") // Java 17 has no Subject.callAs
    private static byte[] firstMessage(Path keytab) throws Exception {
        Subject client = new Subject();
        Krb5LoginModule module = new Krb5LoginModule();
        module.initialize(
                client,
                null,
                new HashMap<>(),
                Map.of(
                        "useKeyTab",
                        "true",
                        "refreshKrb5Config",
                        "true",
                        "keyTab",
                        keytab.toString(),
                        "principal",
                        "ann"));
        module.login();
        module.commit();
        return Subject.doAs(client, (PrivilegedExceptionAction<byte[]>)
                () -> Sasl.createSaslClient(new String[] {"GSSAPI"}, null, "kafka", "localhost", Map.of(), null)
                        .evaluateChallenge(new byte[0]));
    }

    private static Authenticator checks(String... more) {
        return ListenerChecks.of(ldap.settings(), more);
    }
}
