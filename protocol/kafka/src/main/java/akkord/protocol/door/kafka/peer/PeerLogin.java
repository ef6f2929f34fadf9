package akkord.protocol.door.kafka.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.security.authentication.ClusterSecret;
import akkord.protocol.security.authentication.Nonces;
import akkord.protocol.security.sasl.NodeExchange;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;

/** The client's side of a {@link NodeExchange}, on a connection that has just been opened. Event loop only. */
final class PeerLogin implements PeerChannel.Listener {

    private static final short VERSION = 1;

    private final PeerChannel channel;
    private final ClusterSecret secret;
    private final PeerRequests handshake;
    private final PeerRequests authenticate;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final String nonce = Nonces.next();
    private String serverNonce = "";
    private Consumer<Readable> onAnswer = this::onHandshake;

    PeerLogin(PeerChannel channel, ClusterSecret secret, String clientId, int answerBytesMax) {
        this.channel = channel;
        this.secret = secret;
        this.handshake = new PeerRequests(ApiKeys.SASL_HANDSHAKE, VERSION, clientId, answerBytesMax);
        this.authenticate = new PeerRequests(ApiKeys.SASL_AUTHENTICATE, VERSION, clientId, answerBytesMax);
    }

    /** Completes when both sides have proved that they are nodes. On failure the connection is closed. */
    CompletionStage<Void> begin(EventLoop loop, Duration timeout) {
        Future<?> deadline = loop.schedule(
                () -> channel.close("the login has taken too long"), timeout.toMillis(), TimeUnit.MILLISECONDS);
        done.whenComplete((in, failure) -> deadline.cancel(false));
        channel.use(handshake, this);
        channel.send(new SaslHandshakeRequestData().setMechanism(NodeExchange.MECHANISM));
        return done;
    }

    @Override
    public void answered(Readable body, ByteBuf frame) {
        onAnswer.accept(body);
    }

    private void onHandshake(Readable body) {
        if (new SaslHandshakeResponseData(body, VERSION).errorCode() == Errors.NONE.code()) ask(nonce, this::onNonce);
        else channel.close("it has no secret of a cluster (akkord.cluster.secret)");
    }

    private void onNonce(String theirs) {
        serverNonce = theirs;
        ask(secret.proof(NodeExchange.clientStatement(nonce, serverNonce)), this::onProof);
    }

    private void onProof(String proof) {
        if (secret.isProof(proof, NodeExchange.serverStatement(nonce, serverNonce))) done.complete(null);
        else channel.close("it does not have this cluster's secret (akkord.cluster.secret)");
    }

    private void ask(String message, Consumer<String> next) {
        onAnswer = body -> {
            SaslAuthenticateResponseData answer = new SaslAuthenticateResponseData(body, VERSION);
            if (answer.errorCode() == Errors.NONE.code()) next.accept(new String(answer.authBytes(), UTF_8));
            else channel.close("it has refused this node: " + answer.errorMessage());
        };
        channel.use(authenticate, this);
        channel.send(new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(UTF_8)));
    }

    @Override
    public void closed(PeerChannel which, String why) {
        done.completeExceptionally(new IOException(why));
    }
}
