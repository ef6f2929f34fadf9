package akkord.system.security;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.security.tls.TlsContexts;
import akkord.protocol.security.tls.TlsMaterial;
import akkord.protocol.security.tls.TlsSettings;
import akkord.sharding.client.ClientSecurity;
import io.grpc.ChannelCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys and certificates in the forms that openssl writes. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("faults")
class KeyStoresTest {

    @TempDir
    Path folder;

    private Authority authority;

    @BeforeEach
    void makeAnAuthority() throws IOException {
        authority = new Authority(folder);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pkey",
                "pkey -traditional",
                "pkey -traditional -aes256 -passout pass:word",
                "pkey -traditional -des3 -passout pass:word",
                "pkcs8 -topk8 -v2 aes-256-cbc -passout pass:word",
                "pkcs8 -topk8 -v2 des3 -passout pass:word",
                "pkcs8 -topk8 -v2 aes-192-cbc -v2prf hmacWithSHA1 -passout pass:word",
                "pkcs8 -topk8 -v1 PBE-SHA1-3DES -passout pass:word"
            })
    void keysAreReadInEveryFormAlsoAsOneLine(String conversion) throws IOException {
        for (Authority.Issued issued : List.of(authority.issue("ec"), authority.issueRsa("rsa"))) {
            String key = authority.openssl(conversion + " -in " + issued.key().getFileName());
            String chain = Files.readString(issued.certificate());
            Function<String, TlsContexts> node = password -> open(Map.of(
                    "ssl.keystore.key", key.replace('\n', ' '),
                    "ssl.keystore.certificate.chain", chain,
                    "ssl.key.password", password));
            Path file = Files.writeString(folder.resolve("converted.key"), key.replace("\n", "\r\n"), UTF_16);
            Function<String, ChannelCredentials> client = password -> ClientSecurity.NONE
                    .withCertificate(issued.certificate(), file, password)
                    .credentials();

            assertThat(node.apply("word").current().certificates()).hasSize(1);
            assertThat(client.apply("word")).isNotNull();
            assertThat(open(Map.of(
                                    "ssl.keystore.location",
                                    file + "," + issued.certificate(),
                                    "ssl.key.password",
                                    "word"))
                            .current()
                            .certificates())
                    .hasSize(1);
            if (!conversion.contains("pass:")) continue;
            for (String wrong : List.of("", "other")) {
                assertThatThrownBy(() -> node.apply(wrong)).hasMessageContaining("ssl.key.password does not open");
                assertThatThrownBy(() -> client.apply(wrong))
                        .hasMessageContainingAll("converted.key", "password is missing or wrong");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RSA_PSS", "DSA"})
    void aKeyOfAnotherCertificateIsRefused(KeyKind kind) throws IOException {
        Authority.Issued own = authority.issue("own", kind);
        Path other = authority.issue("other", kind).key();
        Path traditional = Files.writeString(
                folder.resolve("traditional.key"),
                authority.openssl((kind == KeyKind.DSA ? "pkey -traditional" : "pkey") + " -in own.key"));

        assertThat(open(Map.of("ssl.keystore.location", traditional + "," + own.certificate()))
                        .current()
                        .certificates())
                .hasSize(1);
        assertThatThrownBy(() -> open(Map.of("ssl.keystore.location", other + "," + own.certificate())))
                .hasMessageContaining("the private key is not that of the certificate");
    }

    @Test
    void halfARenewalAndAnExpiredCertificateLeaveTheFormerKeys() throws IOException {
        Authority.Issued used = authority.issue("used");
        TlsContexts tls = open(Map.of("ssl.keystore.location", used.key() + "," + used.certificate()));
        TlsMaterial former = tls.current();
        assertThat(tls.reload(Instant.now())).isFalse();

        Files.copy(authority.issue("next").key(), used.key(), StandardCopyOption.REPLACE_EXISTING);
        assertThatThrownBy(() -> tls.reload(Instant.now()))
                .hasMessageContaining("the private key is not that of the certificate");
        authority.issueExpired("used");
        assertThatThrownBy(() -> tls.reload(Instant.now())).hasMessageContaining("is not valid now");
        assertThat(tls.current()).isSameAs(former);

        authority.issue("used");
        assertThat(tls.reload(Instant.now())).isTrue();
        assertThat(tls.current().certificates()).isNotEqualTo(former.certificates());
    }

    @Test
    void whatCannotBeUsedIsNamedWithoutItsPassword() throws IOException {
        authority.issue("node");
        assertThatThrownBy(() -> open(Map.of(
                        "ssl.keystore.location",
                        authority.pkcs12("node").toString(),
                        "ssl.keystore.password",
                        "mistyped")))
                .hasMessageContainingAll("node.p12", "password")
                .hasMessageNotContaining("mistyped");
        assertThatThrownBy(() -> open(Map.of("ssl.keystore.location", folder + "/none")))
                .hasMessageContaining("there is no file");
        assertThatThrownBy(() -> open(Map.of(
                        "ssl.truststore.location",
                        Files.createFile(folder.resolve("empty")).toString())))
                .hasMessageContaining("is empty");
        assertThatThrownBy(() -> open(Map.of("ssl.enabled.protocols", "TLSv1.1")))
                .hasMessageContaining("TLSv1.2");
    }

    private static TlsContexts open(Map<String, String> settings) {
        return TlsContexts.of(TlsSettings.of(settings::get));
    }
}
