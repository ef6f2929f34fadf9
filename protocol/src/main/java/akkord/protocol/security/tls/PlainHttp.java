package akkord.protocol.security.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.time.Duration;

/** The response to a request in plain HTTP/1 at a port with TLS. */
public final class PlainHttp {

    /** How long the rest of the request is read and dropped. Closing with unread bytes resets the connection and loses the response. */
    public static final Duration LINGER = Duration.ofSeconds(1);

    private static final String BODY = "This port speaks TLS: use https:// instead of http://\n";

    private PlainHttp() {}

    /**
     * Whether a connection that begins with these bytes speaks HTTP/1. TLS begins with 22 and Kafka's protocol with 0. The preface of
     * HTTP/2 ("PRI") is left to TLS, whose alert gRPC clients recognise.
     *
     * @param second 0 if only one byte has come
     */
    public static boolean begins(byte first, byte second) {
        return first >= 'A' && first <= 'Z' && !(first == 'P' && second == 'R');
    }

    public static byte[] response() {
        return ("HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: " + BODY.length()
                        + "\r\nConnection: close\r\n\r\n" + BODY)
                .getBytes(US_ASCII);
    }
}
