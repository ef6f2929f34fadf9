package akkord.protocol.security.sasl;

import akkord.protocol.security.authentication.AuthenticationException;
import akkord.protocol.security.authentication.Authenticator;
import java.util.concurrent.CompletionStage;

/** PLAIN (RFC 4616): name and password in one message. */
record PlainExchange(Authenticator authenticator) implements SaslExchange {

    @Override
    public CompletionStage<SaslExchange.Reply> next(String message) {
        String[] parts = message.split("\0", -1);
        if (parts.length != 3) throw new AuthenticationException("the message is not one of PLAIN");
        SaslNames.checkSame(parts[0], parts[1]);
        return authenticator.password(parts[1], parts[2]).thenApply(identity -> new SaslExchange.Reply("", identity));
    }
}
