package akkord.protocol.door.amqp.v10;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Frame;
import akkord.protocol.door.amqp.v10.codec.FrameReader;
import akkord.protocol.door.amqp.v10.link.EventLoop;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.services.access.Credentials;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.access.LoginRequest;
import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.security.SaslChallenge;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslMechanisms;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.security.SaslPerformative;
import org.apache.qpid.protonj2.types.security.SaslResponse;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.jspecify.annotations.Nullable;

/** A connection's protocol headers and its SASL exchange. A port that needs no secret also takes a client without SASL. Event loop only. */
final class Handshake {

    static final long AMQP_HEADER = 0x414d5150_00010000L;
    private static final long SASL_HEADER = 0x414d5150_03010000L;

    private static final Symbol PLAIN = Symbol.valueOf("PLAIN");
    private static final Symbol EXTERNAL = Symbol.valueOf("EXTERNAL");
    private static final Symbol ANONYMOUS = Symbol.valueOf("ANONYMOUS");

    private enum Phase {
        FIRST_HEADER,
        SASL_INIT,
        SASL_RESPONSE,
        SECOND_HEADER,
        COMPLETE
    }

    private final Amqp10 node;
    private final DoorConnection connection;
    private final EventLoop loop;
    private final Consumer<Login> onComplete;
    private Phase phase = Phase.FIRST_HEADER;
    private @Nullable Login login;

    /** @param onComplete answers the client's last header */
    Handshake(Amqp10 node, DoorConnection connection, EventLoop loop, Consumer<Login> onComplete) {
        this.node = node;
        this.connection = connection;
        this.loop = loop;
        this.onComplete = onComplete;
    }

    static ByteString bytes(long header) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).putLong(header).flip());
    }

    /** False if the next header or frame is incomplete. */
    boolean readNext(FrameReader input) {
        if (phase == Phase.FIRST_HEADER || phase == Phase.SECOND_HEADER) {
            OptionalLong header = input.nextHeader();
            header.ifPresent(this::onHeader);
            return header.isPresent();
        }
        Frame frame = input.nextFrame(Frame.SASL);
        if (frame != null) onSasl(Codec.SASL.decode(frame.body()));
        return frame != null;
    }

    /** A header that the node does not take is answered with the one that it expects, as the specification asks. */
    private void onHeader(long header) {
        if (phase == Phase.SECOND_HEADER) {
            if (header == AMQP_HEADER) complete();
            else refuse(AMQP_HEADER);
        } else if (header == SASL_HEADER) {
            write(bytes(SASL_HEADER));
            write(new SaslMechanisms().setSaslServerMechanisms(mechanisms().toArray(Symbol[]::new)));
            phase = Phase.SASL_INIT;
        } else if (header != AMQP_HEADER || connection.security().protocol().hasSasl()) refuse(SASL_HEADER);
        else
            logIn(Credentials.NONE, failure -> {
                if (failure == null) complete();
                else refuse(SASL_HEADER);
            });
    }

    private List<Symbol> mechanisms() {
        if (connection.security().protocol().hasSasl()) return List.of(PLAIN);
        return connection.tls().isPresent() ? List.of(EXTERNAL, PLAIN, ANONYMOUS) : List.of(PLAIN, ANONYMOUS);
    }

    private void onSasl(@Nullable Object performative) {
        if (phase == Phase.SASL_RESPONSE && performative instanceof SaslResponse response)
            check(plain(Codec.bytes(response.getResponse())));
        else if (phase != Phase.SASL_INIT
                || !(performative instanceof SaslInit init)
                || !mechanisms().contains(init.getMechanism())) answer(SaslCode.AUTH);
        else if (!PLAIN.equals(init.getMechanism())) check(Credentials.NONE);
        else if (init.getInitialResponse() != null) check(plain(Codec.bytes(init.getInitialResponse())));
        else {
            write(new SaslChallenge().setChallenge(new Binary(new byte[0])));
            phase = Phase.SASL_RESPONSE;
        }
    }

    /** The response has an authorization id, a user and a password, with NUL between them. A password without a user is a token. */
    private static Credentials plain(ByteString response) {
        String[] parts = response.toStringUtf8().split("\0", 3);
        if (parts.length < 3 || !(parts[0].isEmpty() || parts[0].equals(parts[1]))) return Credentials.NONE;
        return parts[1].isEmpty() ? new Credentials.Token(parts[2]) : new Credentials.Password(parts[1], parts[2]);
    }

    private void check(Credentials credentials) {
        logIn(credentials, failure -> {
            if (failure == null) answer(SaslCode.OK);
            else answer(AmqpException.of(failure).closesConnection() ? SaslCode.SYS_TEMP : SaslCode.AUTH);
        });
    }

    private void logIn(Credentials credentials, Consumer<@Nullable Throwable> onChecked) {
        LoginRequest request = new LoginRequest(connection.address(), connection.tls(), credentials, "");
        loop.pauseUntil(loop.then(node.services.logIn(connection.security(), request), (client, failure) -> {
            if (failure == null) login = client.login();
            if (loop.isOpen()) onChecked.accept(failure);
        }));
    }

    private void answer(SaslCode code) {
        write(new SaslOutcome().setCode(code));
        phase = Phase.SECOND_HEADER;
        if (code != SaslCode.OK) throw new AmqpException(AmqpError.UNAUTHORIZED_ACCESS, "the login has failed");
    }

    private void refuse(long expectedHeader) {
        write(bytes(expectedHeader));
        throw new AmqpException(AmqpError.NOT_ALLOWED, "the protocol header names another layer");
    }

    private void complete() {
        phase = Phase.COMPLETE;
        onComplete.accept(Objects.requireNonNull(login));
    }

    private void write(SaslPerformative performative) {
        write(Frame.of(Frame.SASL, 0, Codec.SASL.encode(performative)).bytes());
    }

    private void write(ByteString bytes) {
        connection.channel().write(Unpooled.wrappedBuffer(bytes.toByteArray()));
    }
}
