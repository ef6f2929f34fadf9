package akkord.protocol.security.sasl;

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
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** By the example of RFC 7677, section 3. */
class ScramExchangeTest {

    private static final String FIRST = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
    private static final String NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String SALT = "W22ZaJ0SNY7soEsUEjb6gQ==";
    private static final String LAST =
            "c=biws,r=rOprNGfwEbeRWgbNEkqO" + NONCE + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";

    private static Passwords passwords;

    @BeforeAll
    static void keepTheUser() throws GeneralSecurityException {
        byte[] salt = Base64.getDecoder().decode(SALT);
        byte[] salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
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

    private static SaslExchange.Reply reply(String nonce, String... messages) {
        ScramExchange exchange = new ScramExchange(ScramMechanism.SCRAM_SHA_256, passwords, nonce);
        SaslExchange.Reply last = null;
        for (String message : messages)
            last = exchange.next(message).toCompletableFuture().join();
        return last;
    }
}
