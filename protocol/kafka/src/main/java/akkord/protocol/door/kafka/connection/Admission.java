package akkord.protocol.door.kafka.connection;

import akkord.protocol.net.ConnectionLimits;
import com.google.common.primitives.Ints;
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
 * Counts a connection against the connection limits. Followers are exempt, or clients could keep replicas from their
 * leader. Kafka has a separate listener for brokers; here nodes and clients may share a port and an address, so only
 * the first request tells them apart. A connection over the limit is therefore refused only after its first request. If
 * nodes authenticate, the exemption starts after the login; otherwise it needs one of the {@link FollowerPlaces}. Leaves the pipeline with the first request. Event loop
 * only.
 */
final class Admission extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

    /** A connection over the limit must send its first request within this time; a node does so at once. */
    private static final long SILENT_MILLIS_MAX = 1000;

    /** Offsets of the API key and the client id in a frame, counting its length prefix. */
    private static final int KEY_AT = 4;

    private static final int CLIENT_ID_AT = 14;

    private final ConnectionLimits limits;
    private final FollowerPlaces followers;
    private final InetAddress address;
    private final boolean nodesLogIn;
    private Place place = Place.NONE;
    private Runnable onNode = () -> {};

    private enum Place {
        /** Not counted. */
        NONE,
        COUNTED,
        BEYOND
    }

    Admission(ConnectionLimits limits, FollowerPlaces followers, InetAddress address, boolean nodesLogIn) {
        this.followers = followers;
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

    /** Releases the connection's slot. Idempotent. */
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
        boolean claimsToFollow = isFollower((ByteBuf) message);
        boolean mayBeNode = claimsToFollow && (nodesLogIn || takeFollowerPlace(context, (ByteBuf) message));
        if (!mayBeNode && place == Place.BEYOND) {
            ((ByteBuf) message).release();
            refuse(context);
            return;
        }
        context.pipeline().remove(this);
        context.fireChannelRead(message);
    }

    private boolean takeFollowerPlace(ChannelHandlerContext context, ByteBuf first) {
        int begin = first.readerIndex() + CLIENT_ID_AT;
        int length = first.getShort(begin - Short.BYTES);
        int prefix = Listener.FOLLOWERS_CLIENT_ID.length();
        if (length <= prefix || begin + length > first.writerIndex()) return false;
        Integer node = Ints.tryParse(first.toString(begin + prefix, length - prefix, StandardCharsets.ISO_8859_1));
        if (node == null || !followers.take(node)) return false;
        context.channel().closeFuture().addListener(closed -> followers.release(node));
        leaveAsNode();
        return true;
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
                && isFirstOfNode(first.getShort(begin + KEY_AT))
                && Listener.FOLLOWERS_CLIENT_ID.contentEquals(first.getCharSequence(
                        begin + CLIENT_ID_AT, Listener.FOLLOWERS_CLIENT_ID.length(), StandardCharsets.ISO_8859_1));
    }

    /** Without a login, a follower begins with its fetch, and a connection for short calls with an envelope. */
    private boolean isFirstOfNode(short key) {
        return nodesLogIn ? key == ApiKeys.SASL_HANDSHAKE.id : key == ApiKeys.FETCH.id || key == ApiKeys.ENVELOPE.id;
    }
}
