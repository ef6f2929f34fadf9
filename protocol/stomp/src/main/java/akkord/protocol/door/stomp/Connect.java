package akkord.protocol.door.stomp;

import akkord.protocol.door.stomp.frame.Command;
import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.door.stomp.frame.Version;
import akkord.protocol.security.Caller;
import akkord.protocol.services.access.Credentials;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The terms of a connection, negotiated from its CONNECT frame.
 *
 * @param host the header {@code host}; empty if there is none
 * @param sendMillis the interval of the node's heart-beats; 0 for none
 * @param receiveMillis the interval of the client's heart-beats; 0 for none
 */
record Connect(
        Version version, Credentials credentials, String clientId, String host, long sendMillis, long receiveMillis) {

    private static final Pattern HEART_BEAT = Pattern.compile(" *(\\d{1,9}) *, *(\\d{1,9}) *");
    private static final int CLIENT_ID_CHARS_MAX = 255;

    /** @throws StompException if the frame is no CONNECT, or has no version in common with the node */
    static Connect of(Frame frame, long heartBeatMillisMin) {
        if (frame.command() != Command.CONNECT && frame.command() != Command.STOMP)
            throw StompException.outOfOrder("the first frame must be CONNECT, not " + frame.command());
        Version version = Version.newestOf(frame.headers().getOrDefault("accept-version", "1.0"))
                .orElseThrow(() -> frame.wrong("accept-version", "one or more of " + Version.ALL));
        Matcher beats = HEART_BEAT.matcher(
                version == Version.V1_0 ? "0,0" : frame.headers().getOrDefault("heart-beat", "0,0"));
        if (!beats.matches()) throw frame.wrong("heart-beat", "two numbers of milliseconds, such as 10000,10000");
        String clientId = frame.headers().getOrDefault("client-id", "");
        if (clientId.length() > CLIENT_ID_CHARS_MAX)
            throw frame.wrong("client-id", "at most " + CLIENT_ID_CHARS_MAX + " characters long");
        return new Connect(
                version,
                credentials(frame),
                clientId,
                frame.headers().getOrDefault("host", ""),
                interval(beats.group(2), heartBeatMillisMin),
                interval(beats.group(1), heartBeatMillisMin));
    }

    /** The client's user. On a port without logins that is the name which the client has sent, as with AMQP. */
    String user(Caller caller) {
        return caller.principal().equals(Caller.ANONYMOUS) && credentials instanceof Credentials.Password sent
                ? sent.user()
                : caller.name();
    }

    /** A passcode without a login is a token. */
    private static Credentials credentials(Frame frame) {
        String login = frame.headers().getOrDefault("login", "");
        String passcode = frame.headers().getOrDefault("passcode", "");
        if (!login.isEmpty()) return new Credentials.Password(login, passcode);
        return passcode.isEmpty() ? Credentials.NONE : new Credentials.Token(passcode);
    }

    private static long interval(String offered, long millisMin) {
        long millis = Long.parseLong(offered);
        return millis == 0 ? 0 : Math.max(millis, millisMin);
    }
}
