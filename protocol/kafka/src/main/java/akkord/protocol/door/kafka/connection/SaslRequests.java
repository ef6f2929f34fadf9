package akkord.protocol.door.kafka.connection;

import static akkord.protocol.door.kafka.connection.RequestRow.Where.EVENT_LOOP;

import akkord.protocol.door.kafka.login.Login;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The rows of the request table for logging in. They pass on to the connection's {@link Login}. */
public final class SaslRequests {

    private SaslRequests() {}

    public static List<RequestRow> rows() {
        RequestHandler<SaslHandshakeRequestData> handshake = (call, request) ->
                conclude(call, call.connection().login().handshake(request.mechanism(), call.version()));
        RequestHandler<SaslAuthenticateRequestData> authenticate = (call, request) ->
                call.connection().login().authenticate(request.authBytes(), verdict -> conclude(call, verdict));
        return List.of(
                new RequestRow(ApiKeys.SASL_HANDSHAKE, 0, 1, EVENT_LOOP, handshake),
                new RequestRow(ApiKeys.SASL_AUTHENTICATE, 0, 2, EVENT_LOOP, authenticate));
    }

    private static void conclude(Call call, Login.Verdict<? extends ApiMessage> verdict) {
        if (verdict.hangUp() != null) call.connection().refuse(verdict.hangUp());
        if (verdict.answer() == null) call.answerNothing();
        else call.answer(verdict.answer());
    }

    /** A frame without a header; such a client learns of a failure by the end of the connection. Takes over the reference. */
    static void bareToken(Connection connection, ByteBuf frame) {
        byte[] token = ByteBufUtil.getBytes(frame);
        frame.release();
        connection.login().authenticate(token, verdict -> {
            if (verdict.hangUp() != null) {
                connection.refuse(verdict.hangUp());
                return;
            }
            byte[] reply = Objects.requireNonNull(verdict.answer()).authBytes();
            connection
                    .channel()
                    .writeAndFlush(Unpooled.buffer().writeInt(reply.length).writeBytes(reply));
            connection.scheduleDrain();
        });
    }
}
