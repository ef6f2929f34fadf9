package akkord.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.security.ScramCredential;
import akkord.protocol.security.ScramMechanism;
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.User;
import akkord.protocol.security.authentication.AuthenticationException;
import akkord.protocol.security.authentication.Identity;
import akkord.protocol.security.authentication.Passwords;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.security.auth.callback.Callback;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** By the example of RFC 7677, section 3. */
class ScramExchangeTest {

    private static final String FIRST = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
    private static final String NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String SALT = "W22ZaJ0SNY7soEsUEjb6gQ==";
    private static final String LAST =
            "c=biws,r=rOprNGfwEbeRWgbNEkqO" + NONCE + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";

    private static Passwords passwords;
    private static byte[] salted;

    @BeforeAll
    static void keepTheUser() throws GeneralSecurityException {
        byte[] salt = Base64.getDecoder().decode(SALT);
        salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(new PBEKeySpec("pencil".toCharArray(), salt, 4096, 256))
                .getEncoded();
        User user = new User(
                "user", List.of(ScramCredential.ofSaltedPassword(ScramMechanism.SCRAM_SHA_256, 4096, salt, salted)));
        SecurityImage users = SecurityImage.of(SecurityChange.ofUsers(List.of(user)));
        passwords = new Passwords(() -> users, Map.of(), 1);
    }

    @Test
    void theServerSaysWhatTheStandardSays() {
        assertThat(reply(NONCE, FIRST))
                .isEqualTo(new SaslExchange.Reply("r=rOprNGfwEbeRWgbNEkqO" + NONCE + ",s=" + SALT + ",i=4096", null));
        assertThat(reply(NONCE, FIRST, LAST))
                .isEqualTo(
                        new SaslExchange.Reply("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=", Identity.of("user")));
    }

    @Test
    void aRecordedLoginIsOfNoUse() {
        assertThatThrownBy(() -> reply("another", FIRST, LAST)).hasMessageContaining("another login");
    }

    @Test
    void nothingOfTheLastMessageCanBeChangedOrCut() {
        for (int at = 0; at < LAST.length(); at++)
            for (String wrong : List.of(LAST.substring(0, at), LAST.substring(0, at) + "1" + LAST.substring(at + 1)))
                assertThatThrownBy(() -> reply(NONCE, FIRST, wrong), "%s", wrong)
                        .isInstanceOf(AuthenticationException.class);
    }

    @Test
    void anUnknownUserHasASaltThatStays() {
        assertThat(reply(NONCE, "n,,n=nobody,r=x"))
                .isEqualTo(reply(NONCE, "n,,n=nobody,r=x"))
                .isNotEqualTo(reply(NONCE, "n,,n=other,r=x"));
    }

    @Test
    void nobodyActsForAnother() {
        assertThatThrownBy(() -> reply(NONCE, "n,a=admin,n=user,r=x")).hasMessageContaining("authorization id");
    }

    /** Kafka's own server is the judge. The proof leaves out what that server leaves out. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n,,         | ''                  | biws         | ''
            n,a=user,   | ''                  | bixhPXVzZXIs | ''
            n,a=user,   | ''                  | biws         | ''
            n,,         | ''                  | eSws         | ''
            n,,         | ''                  | ''           | ''
            n,,m=x,     | ''                  | biws         | ''
            n,,         | ',tokenauth=false'  | biws         | ''
            n,,         | ',tokenauth=truer'  | biws         | ''
            n,,         | ',note=two\\nlines' | biws         | ''
            n,,         | ''                  | biws         | ',note=a=b'
            """)
    void whatKafkaAcceptsIsAccepted(String header, String extensions, String binding, String lastExtensions)
            throws Exception {
        String bare = "n=user,r=abc" + extensions.translateEscapes();
        ScramSaslServer kafka = kafkasServer();
        String challenge = new String(kafka.evaluateResponse((header + bare).getBytes(UTF_8)), UTF_8);
        String nonce = challenge.substring("r=".length(), challenge.indexOf(','));
        String required = "c=" + binding + ",r=" + nonce;
        String last = required + lastExtensions + ",p=" + proof(bare + "," + challenge + "," + required);
        String verifier = new String(kafka.evaluateResponse(last.getBytes(UTF_8)), UTF_8);

        assertThat(reply(nonce.substring("abc".length()), header + bare, last))
                .isEqualTo(new SaslExchange.Reply(verifier, Identity.of("user")));
    }

    /** Kafka 3.9 accepts the prefix; RFC 5802 has the extensions signed. */
    @ParameterizedTest
    @ValueSource(strings = {"c=biws,r=abcabcNEW", "c=biws,r=otherabcNEW", "c=biws,r=abcNEW,note=signed"})
    void theNonceMayHaveAPrefixAndExtensionsMayBeSigned(String last) {
        String signed = "n=user,r=abc,r=abcNEW,s=" + SALT + ",i=4096," + last;

        assertThat(reply("NEW", "n,,n=user,r=abc", last + ",p=" + proof(signed)).identity())
                .isEqualTo(Identity.of("user"));
    }

    @Test
    void aDelegationTokenIsNoPassword() {
        assertThatThrownBy(() -> reply(NONCE, FIRST + ",tokenauth=TRUE")).hasMessageContaining("no delegation tokens");
    }

    private static ScramSaslServer kafkasServer() throws GeneralSecurityException {
        var mechanism = org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_256;
        var credential = new ScramFormatter(mechanism)
                .generateCredential(Base64.getDecoder().decode(SALT), salted, 4096);
        return new ScramSaslServer(mechanism, Map.of(), callbacks -> {
            for (Callback callback : callbacks)
                if (callback instanceof ScramCredentialCallback asked) asked.scramCredential(credential);
        });
    }

    private static String proof(String signed) {
        ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_256;
        byte[] key = mechanism.hmac(salted, "Client Key");
        byte[] proof = mechanism.hmac(mechanism.hash(key), signed);
        for (int at = 0; at < proof.length; at++) proof[at] ^= key[at];
        return Base64.getEncoder().encodeToString(proof);
    }

    private static SaslExchange.Reply reply(String nonce, String... messages) {
        ScramExchange exchange = new ScramExchange(ScramMechanism.SCRAM_SHA_256, passwords, nonce);
        SaslExchange.Reply last = null;
        for (String message : messages)
            last = exchange.next(message).toCompletableFuture().join();
        return last;
    }
}
