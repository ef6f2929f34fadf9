package akkord.protocol.door.mqtt.connection;

import akkord.protocol.door.mqtt.cluster.Broker;
import akkord.protocol.door.mqtt.packet.ClientPacket.Connect;
import akkord.protocol.door.mqtt.packet.ClientPacket.Secret;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.packet.Version;
import akkord.protocol.door.mqtt.session.Identity;
import akkord.protocol.door.mqtt.session.Session;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.services.access.Credentials;
import akkord.protocol.services.client.CallFailure;
import io.grpc.Status;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The checks of a CONNECT before it may claim its client id, and so disconnect another client. */
final class Admission {

    private static final SecureRandom RANDOM = new SecureRandom();

    /** A random start keeps the tokens of different processes apart. */
    private static final AtomicLong LAST_TOKEN = new AtomicLong(RANDOM.nextLong());

    private Admission() {}

    static long newToken() {
        return LAST_TOKEN.incrementAndGet();
    }

    /** The result is interned, so that the connection and its shard share one string. */
    static String clientId(Connect connect) {
        return connect.clientId().isEmpty()
                ? "akkord-" + HexFormat.of().toHexDigits(RANDOM.nextLong())
                : connect.clientId().intern();
    }

    static @Nullable Reason refusalOfClientId(Broker broker, Connect connect) {
        int max = broker.settings().clientIdCharsMax();
        if (connect.clientId().length() > max)
            return new Reason(
                    ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                    "a client id has at most " + max + " characters (akkord.mqtt.client-id-length-max)");
        if (connect.clientId().isEmpty() && !connect.cleanStart() && connect.version() != Version.V5)
            return new Reason(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, "a persistent session needs a client id");
        return null;
    }

    /** A password without a user name is a token. */
    static Credentials credentials(@Nullable Secret secret) {
        if (secret == null || (secret.user().isEmpty() && secret.password().isEmpty())) return Credentials.NONE;
        String password = secret.password().toStringUtf8();
        return secret.user().isEmpty()
                ? new Credentials.Token(password)
                : new Credentials.Password(secret.user(), password);
    }

    static Reason refusalOfLogin(Connect connect, Throwable failure) {
        CallFailure why = CallFailure.of(failure);
        if (why.code() != Status.Code.UNAUTHENTICATED)
            return new Reason(ReasonCode.SERVER_UNAVAILABLE, why.getMessage());
        return new Reason(
                connect.secret() == null ? ReasonCode.NOT_AUTHORIZED : ReasonCode.BAD_USER_NAME_OR_PASSWORD,
                why.getMessage());
    }

    static Reason unavailable(Throwable failure) {
        return new Reason(
                ReasonCode.SERVER_UNAVAILABLE,
                "MQTT's topics are not available: " + CallFailure.of(failure).getMessage());
    }

    static @Nullable Reason refusalOfSession(Broker broker, Identity identity, Owners owners) {
        if (broker.settings().session().bindsSessionsToUsers()
                && owners.belongsToOtherThan(identity.principal(), System.currentTimeMillis()))
            return Session.OTHER_USER;
        return null;
    }
}
