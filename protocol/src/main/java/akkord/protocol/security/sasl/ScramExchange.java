package akkord.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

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

/** SCRAM (RFC 5802) without channel binding, as Kafka's clients speak it. An unknown user is refused only where a wrong password is. */
final class ScramExchange implements SaslExchange {

    private static final Pattern FIRST = Pattern.compile(
            "(?<header>[ny],(?:a=(?<authorized>[^,]*+))?,)(?<bare>n=(?<user>[^,]++),r=(?<nonce>[^,]++)(?<extensions>.*+))");
    private static final Pattern LAST =
            Pattern.compile("(?<signed>c=(?<header>[^,]++),r=(?<nonce>[^,]++).*),p=(?<proof>[A-Za-z0-9+/]++={0,2})");

    private final ScramMechanism mechanism;
    private final Passwords passwords;
    private final String serverNonce;
    private @Nullable Challenge challenge;

    /** @param transcript the first two messages, as both sides sign them */
    private record Challenge(String user, String header, String clientNonce, String transcript) {}

    ScramExchange(ScramMechanism mechanism, Passwords passwords, String serverNonce) {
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
        String user = SaslNames.unescaped(message.group("user"));
        SaslNames.checkSame(SaslNames.unescaped(message.group("authorized")), user);
        if (message.group("extensions").contains(",tokenauth=true"))
            throw new AuthenticationException("there are no delegation tokens");
        ScramCredential credential = credential(user);
        String reply = "r=" + message.group("nonce") + serverNonce + ",s=" + base64(credential.salt()) + ",i="
                + credential.iterations();
        challenge = new Challenge(
                user, message.group("header"), message.group("nonce"), message.group("bare") + "," + reply);
        return new SaslExchange.Reply(reply, null);
    }

    private SaslExchange.Reply last(Challenge asked, Matcher message) {
        String nonce = asked.clientNonce() + serverNonce;
        // Older versions of librdkafka put their own part in front once more.
        if (!List.of(nonce, asked.clientNonce() + nonce).contains(message.group("nonce"))
                || !message.group("header").equals(base64(asked.header().getBytes(UTF_8))))
            throw new AuthenticationException("the last message of SCRAM belongs to another login");
        String signed = asked.transcript() + "," + message.group("signed");
        ScramCredential credential = credential(asked.user());
        if (!isProof(message.group("proof"), credential, signed))
            throw AuthenticationException.wrongPassword(
                    asked.user(), passwords.credential(asked.user(), mechanism).isPresent());
        return new SaslExchange.Reply(
                "v=" + base64(mechanism.hmac(credential.serverKey(), signed)), Identity.of(asked.user()));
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
        if (!parts.matches())
            throw new AuthenticationException("the message is not the next one of " + mechanism.saslName());
        return parts;
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
