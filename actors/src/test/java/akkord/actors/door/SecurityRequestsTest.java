package akkord.actors.door;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and quotas need no authorizer; ACLs do. */
class SecurityRequestsTest {
    @TempDir
    static Path data;

    private static KafkaNode node;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        node = new KafkaNode(data, Map.of());
        admin = Admin.create(
                Map.of("bootstrap.servers", "127.0.0.1:" + node.door().port()));
    }

    @AfterAll
    static void stop() throws Exception {
        admin.close();
        node.close();
    }

    @Test
    void usersAndQuotasAreSetDescribedAndRemoved() throws Exception {

        ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 5000);
        ClientQuotaEntity everybody = new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.USER, null));
        ClientQuotaFilter defaults = ClientQuotaFilter.containsOnly(
                List.of(ClientQuotaFilterComponent.ofDefaultEntity(ClientQuotaEntity.USER)));
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("alice", scram, "secret")))
                .all()
                .get();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        everybody, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e9)))))
                .all()
                .get();
        assertThat(admin.describeUserScramCredentials()
                        .description("alice")
                        .get()
                        .credentialInfos())
                .containsExactly(scram);
        assertThat(admin.describeClientQuotas(defaults).entities().get())
                .isEqualTo(Map.of(everybody, Map.of("producer_byte_rate", 1e9)));

        admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion("alice", scram.mechanism())))
                .all()
                .get();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        everybody, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", null)))))
                .all()
                .get();
        assertThat(admin.describeUserScramCredentials().users().get()).isEmpty();
        assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get())
                .isEmpty();
    }

    @Test
    void aclsThatNothingWouldEnforceAreRefused() {
        assertThatThrownBy(() ->
                        admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get())
                .hasCauseInstanceOf(SecurityDisabledException.class)
                .hasMessageContaining("authorizer.class.name");
    }
}
