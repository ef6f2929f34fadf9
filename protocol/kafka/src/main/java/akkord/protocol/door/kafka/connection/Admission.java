package akkord.protocol.door.kafka.connection;

import akkord.protocol.net.ConnectionLimits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts a connection against the limits, which are for clients: a node that follows another is neither counted nor refused,
 * or clients could keep replicas from their leader. Kafka has a listener of its own for nodes; here all come to one port, and
 * perhaps from one address, so that only the first request tells them apart. Who comes when there are too many is therefore
 * heard before it is refused. Where nodes prove what they are, the claim counts only once the login has shown it.
 * Leaves the pipeline with that request. Event loop only.
 */
final class Admission extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

    /** Who comes when there are too many says what it is within this time: a node does at once. */
    private static final long SILENT_MILLIS_MAX = 1000;

    /** Where a frame has them, behind its length. */
    private static final int KEY_AT = 4;

    private static final int CLIENT_ID_AT = 14;

    private final ConnectionLimits limits;
    private final InetAddress address;
    private final boolean nodesLogIn;
    private Place place = Place.NONE;
    private Runnable onNode = () -> {};

    private enum Place {
        /** It takes none, or none any more. */
        NONE,
        COUNTED,
        BEYOND
    }

    Admission(ConnectionLimits limits, InetAddress address, boolean nodesLogIn) {
        this.nodesLogIn = nodesLogIn;
        this.limits = limits;
        this.address = address;
    }

    /**
     * Whether the connection may stay, at least until its first request; if so, {@link #leave} must follow.
     *
     * @param hasMemory whether the node's memory budget has room for it
     */
    boolean enter(boolean hasMemory) {
        if (hasMemory && limits.enter(address)) place = Place.COUNTED;
        else if (limits.enterBeyond()) place = Place.BEYOND;
        return place != Place.NONE;
    }

    /** {@code action} runs when the connection turns out to be another node's. */
    void onNode(Runnable action) {
        onNode = action;
    }

    void leaveAsNode() {
        leave();
        onNode.run();
    }

    /** A second call changes nothing. */
    void leave() {
        if (place == Place.COUNTED) limits.leave(address);
        if (place == Place.BEYOND) limits.leaveBeyond();
        place = Place.NONE;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (place != Place.BEYOND) return;
        Runnable giveUp = () -> {
            if (place == Place.BEYOND) refuse(context);
        };
        context.executor().schedule(giveUp, SILENT_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (isFollower((ByteBuf) message)) {
            if (!nodesLogIn) leaveAsNode();
        } else if (place == Place.BEYOND) {
            ((ByteBuf) message).release();
            refuse(context);
            return;
        }
        context.pipeline().remove(this);
        context.fireChannelRead(message);
    }

    private void refuse(ChannelHandlerContext context) {
        LOG.info(
                "refusing a Kafka connection of {}: {} connections are open (max.connections, akkord.memory)",
                address,
                limits.total());
        context.channel().close();
    }

    /** A node sends its first request in one piece. */
    private boolean isFollower(ByteBuf first) {
        int begin = first.readerIndex();
        return first.readableBytes() > CLIENT_ID_AT + Listener.FOLLOWERS_CLIENT_ID.length()
                && first.getShort(begin + KEY_AT) == (nodesLogIn ? ApiKeys.SASL_HANDSHAKE : ApiKeys.FETCH).id
                && Listener.FOLLOWERS_CLIENT_ID.contentEquals(first.getCharSequence(
                        begin + CLIENT_ID_AT, Listener.FOLLOWERS_CLIENT_ID.length(), StandardCharsets.ISO_8859_1));
    }
}
