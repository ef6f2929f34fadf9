package akkord.protocol.security.sasl;

import akkord.protocol.security.authentication.AuthenticationException;
import akkord.protocol.security.authentication.Authenticator;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** OAUTHBEARER (RFC 7628): a token in one message. Extensions are passed over. */
record BearerExchange(Authenticator authenticator) implements SaslExchange {

    private static final Pattern HEADER = Pattern.compile("[ny],(?:a=([^,]*))?,");
    private static final Pattern TOKEN = Pattern.compile("\\x01auth=(?i:bearer) ++([^\\x01]++)\\x01");

    @Override
    public CompletionStage<SaslExchange.Reply> next(String message) {
        Matcher header = HEADER.matcher(message);
        Matcher token = TOKEN.matcher(message);
        if (!header.lookingAt() || !token.find())
            throw new AuthenticationException("the message is not one of OAUTHBEARER");
        return authenticator.bearer(token.group(1)).thenApply(identity -> {
            SaslNames.checkSame(SaslNames.unescaped(header.group(1)), identity.user());
            return new SaslExchange.Reply("", identity);
        });
    }
}
