package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.DescribeTopicResponse;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ClientSecurity;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.ServerRefusedException;
import akkord.system.security.Authority;
import akkord.system.security.KeyKind;
import akkord.system.security.SecuredSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes with P-521 keys, whose gRPC ports know clients by their certificates, and that do not check each other's host names. */
@Tag("faults")
class MutualTlsGrpcTest {
    @TempDir
    Path folder;

    @Test
    void aCertificateIsAUserAlsoForWhatAnotherNodeLeads() throws Exception {
        SecuredSettings secured = new SecuredSettings(folder);
        Authority authority = secured.authority();
        Files.copy(authority.issue("P_521", KeyKind.P_521).store(), secured.keyStore(), REPLACE_EXISTING);
        String file = secured.option(
                "listener.security.protocol.map=MAIN:SASL_SSL,GRPC:SSL",
                "listener.name.grpc.ssl.client.auth=required",
                "ssl.endpoint.identification.algorithm=",
                "ssl.principal.mapping.rules=RULE:^CN=(.*),O=Tests$/$1/",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:writer",
                // A node that pauses must keep its partition.
                "akkord.failover.grace=8s",
                "default.replication.factor=2",
                "min.insync.replicas=2",
                "num.partitions=2");
        try (RunningCluster cluster = RunningCluster.start(folder, 2, file)) {
            RunningNode node = cluster.node(2);
            String trust = "--tls-ca=" + authority.certificate();
            Authority.Issued writer = authority.issue("writer");
            for (String partition : List.of("0", "1"))
                node.run(
                                partition.getBytes(UTF_8),
                                "produce",
                                "both",
                                "--partition",
                                partition,
                                trust,
                                "--tls-cert=" + writer.certificate(),
                                "--tls-key=" + writer.key())
                        .succeeded();
            assertThat(node.run("consume", "both", trust, "--tls-cert=" + writer.store())
                            .succeeded()
                            .out()
                            .lines())
                    .containsExactlyInAnyOrder("0", "1");

            ClientSecurity tls = ClientSecurity.NONE.withAuthorities(authority.certificate());
            assertThat(describe(node, tls.withKeyStore(authority.pkcs12("writer"), Authority.STORE_PASSWORD))
                            .getTopic()
                            .getPartitionsList())
                    .extracting(partition -> partition.getLeader())
                    .containsExactlyInAnyOrder(1, 2);
            Authority.Issued other = authority.issue("other");
            assertThatThrownBy(() -> describe(node, tls.withCertificate(other.certificate(), other.key())))
                    .hasMessageContaining("DESCRIBE on topic both");
            Authority.Issued foreign = new Authority(folder.resolve("foreign")).issue("writer");
            Authority.Issued expired = authority.issueExpired("writer");
            for (ClientSecurity bad : List.of(
                    tls,
                    tls.withCertificate(foreign.certificate(), foreign.key()),
                    tls.withCertificate(expired.certificate(), expired.key())))
                assertThatThrownBy(() -> describe(node, bad))
                        .isInstanceOf(ServerRefusedException.class)
                        .hasMessageContaining("TLS");
            RunningCluster.await("three refusals", () -> node.timesLogged("to the gRPC port: TLS failed") >= 3, node);

            for (KeyKind kind : EnumSet.complementOf(EnumSet.of(KeyKind.DSA))) {
                Files.copy(authority.issue("new-" + kind, kind).store(), secured.keyStore(), REPLACE_EXISTING);
                RunningCluster.await(
                        "a node's key of " + kind, () -> node.timesLogged("CN=new-" + kind + ",") > 0, node);
                Path ofKind = authority.issue("writer", kind).store();
                assertThat(describe(node, tls.withCertificate(ofKind, ofKind)).hasTopic())
                        .as("%s", kind)
                        .isTrue();
            }
        }
    }

    private static DescribeTopicResponse describe(RunningNode node, ClientSecurity security)
            throws InterruptedException {
        try (AkkordClient client =
                new AkkordClient(ServerAddress.parse(node.server()), Duration.ofSeconds(90), security)) {
            return client.call(
                    TopicsMethods.DESCRIBE,
                    DescribeTopicRequest.newBuilder().setName("both").build());
        }
    }
}
