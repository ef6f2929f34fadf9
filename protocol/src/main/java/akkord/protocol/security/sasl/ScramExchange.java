package akkord.protocol.security.sasl;

import akkord.protocol.security.ScramCredential;
import akkord.protocol.security.ScramMechanism;
import akkord.protocol.security.authentication.AuthenticationException;
import akkord.protocol.security.authentication.Identity;
import akkord.protocol.security.authentication.Passwords;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * SCRAM (RFC 5802) without channel binding. An unknown user is refused only where a wrong password is.
 *
 * <p>Clients are written against Kafka, so this accepts what Kafka's server accepts beyond the RFC: the attribute {@code m=}, any
 * value of {@code c=}, a prefix before the last nonce, and a proof that leaves out the last message's extensions. None of these
 * weakens the proof: it covers the user and the server's fresh nonce, and the header that {@code c=} repeats grants nothing.
 */
final class ScramExchange implements SaslExchange {

    private static final Pattern FIRST = Pattern.compile(
            "[ny],(?:a=(?<authorized>[^,]*+))?,(?:m=[^,]++,)?(?<bare>n=(?<user>[^,]*+),r=(?<nonce>[^,]++)(?<extensions>.*+))",
            Pattern.DOTALL);
    private static final Pattern LAST = Pattern.compile(
            "(?<required>c=[^,]*+,r=(?<nonce>[^,]++))(?<extensions>.*),p=(?<proof>[A-Za-z0-9+/]++={0,2})",
            Pattern.DOTALL);
    private static final Pattern DELEGATION_TOKEN = Pattern.compile(",tokenauth=(?i:true)(?:,|\\z)");

    private final ScramMechanism mechanism;
    private final Passwords passwords;
    private final String serverNonce;

    /** Null if the client's first message names the user. */
    private final @Nullable String namedUser;

    private @Nullable Challenge challenge;

    /** @param transcript the first two messages, as both sides sign them */
    private record Challenge(String user, String nonce, String transcript) {}

    ScramExchange(ScramMechanism mechanism, Passwords passwords, String serverNonce) {
        this(mechanism, passwords, serverNonce, null);
    }

    ScramExchange(ScramMechanism mechanism, Passwords passwords, String serverNonce, @Nullable String namedUser) {
        this.namedUser = namedUser;
        this.mechanism = mechanism;
        this.passwords = passwords;
        this.serverNonce = serverNonce;
    }

    @Override
    public CompletionStage<SaslExchange.Reply> next(String message) {
        return CompletableFuture.completedFuture(
                challenge == null ? first(parts(FIRST, message)) : last(challenge, parts(LAST, message)));
    }

    private SaslExchange.Reply first(Matcher message) {
        String user = namedUser != null ? namedUser : SaslNames.unescaped(message.group("user"));
        if (user.isEmpty()) throw unexpected();
        String authorized = message.group("authorized");
        // Kafka does not unescape the authorization id.
        if (!user.equals(authorized)) SaslNames.checkSame(SaslNames.unescaped(authorized), user);
        if (DELEGATION_TOKEN.matcher(message.group("extensions")).find())
            throw new AuthenticationException("there are no delegation tokens");
        ScramCredential credential = credential(user);
        String nonce = message.group("nonce") + serverNonce;
        String reply = "r=" + nonce + ",s=" + base64(credential.salt()) + ",i=" + credential.iterations();
        challenge = new Challenge(user, nonce, message.group("bare") + "," + reply);
        return new SaslExchange.Reply(reply, null);
    }

    private SaslExchange.Reply last(Challenge asked, Matcher message) {
        // Older versions of librdkafka put their own part in front once more.
        if (!message.group("nonce").endsWith(asked.nonce()))
            throw new AuthenticationException("the last message of SCRAM belongs to another login");
        String withoutExtensions = asked.transcript() + "," + message.group("required");
        ScramCredential credential = credential(asked.user());
        for (String signed : List.of(withoutExtensions + message.group("extensions"), withoutExtensions))
            if (isProof(message.group("proof"), credential, signed))
                return new SaslExchange.Reply(
                        "v=" + base64(mechanism.hmac(credential.serverKey(), signed)), Identity.of(asked.user()));
        throw AuthenticationException.wrongPassword(
                asked.user(), passwords.credential(asked.user(), mechanism).isPresent());
    }

    private boolean isProof(String text, ScramCredential credential, String signed) {
        byte[] clientKey = mechanism.hmac(credential.storedKey(), signed);
        if (text.length() != base64(clientKey).length()) return false;
        byte[] proof = Base64.getDecoder().decode(text);
        if (proof.length != clientKey.length) return false;
        for (int at = 0; at < proof.length; at++) clientKey[at] ^= proof[at];
        return MessageDigest.isEqual(mechanism.hash(clientKey), credential.storedKey());
    }

    private ScramCredential credential(String user) {
        return passwords.credential(user, mechanism).orElseGet(() -> passwords.decoy(user, mechanism));
    }

    private Matcher parts(Pattern pattern, String message) {
        Matcher parts = pattern.matcher(message);
        if (!parts.matches()) throw unexpected();
        return parts;
    }

    private AuthenticationException unexpected() {
        return new AuthenticationException("the message is not the next one of " + mechanism.saslName());
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
