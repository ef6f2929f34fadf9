package akkord.protocol.door.kafka.connection;

import akkord.protocol.call.NodeCalls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Answers the short calls on another node's connection, each as soon as its handler has (decision 120). Event loop only. */
final class ServedCalls {

    private final NodeCalls node;
    private final Channel channel;
    private final CallFrames frames;
    private final Map<Long, CompletableFuture<Optional<byte[]>>> underWay = new HashMap<>();

    /** @param onSent lets the connection read on if it has paused for its unsent bytes */
    ServedCalls(NodeCalls node, Channel channel, int frameBytesMax, Runnable onSent) {
        this.node = node;
        this.channel = channel;
        frames = new CallFrames(channel, onSent);
        frames.write(frameBytesMax, CallFrames.PING);
        channel.closeFuture()
                .addListener(closed -> List.copyOf(underWay.keySet()).forEach(this::cancel));
    }

    /** Takes over the reference. Returns false if no node would send this frame. */
    boolean accept(ByteBuf bytes) {
        int payloadBytes = bytes.readableBytes() - CallFrames.HEADER_BYTES;
        CallFrames.Frame frame =
                payloadBytes < 0 || payloadBytes > CallFrames.PAYLOAD_BYTES_MAX ? null : CallFrames.parse(bytes);
        bytes.release();
        if (frame == null) return false;
        if (frame.type() == CallFrames.PING) frames.write(frame.number(), CallFrames.PING);
        else if (frame.type() == CallFrames.CANCEL) cancel(frame.number());
        else if (frame.type() <= 0 || underWay.containsKey(frame.number())) return false;
        else if (underWay.size() >= CallFrames.CALLS_MAX) frames.write(frame.number(), CallFrames.DECLINED);
        else if (channel.isOpen()) begin(frame);
        return true;
    }

    private void begin(CallFrames.Frame request) {
        long number = request.number();
        CompletableFuture<Optional<byte[]>> answer =
                node.handler(request.type()).answer(request.payload());
        underWay.put(number, answer);
        answer.whenCompleteAsync(
                (response, failure) -> {
                    if (!underWay.remove(number, answer)) return;
                    if (failure == null && response.isPresent() && frames.hasRoomFor(response.get()))
                        frames.write(number, CallFrames.RESPONSE, response.get());
                    else frames.write(number, CallFrames.DECLINED);
                },
                this::inLoop);
    }

    private void inLoop(Runnable task) {
        if (channel.eventLoop().inEventLoop()) task.run();
        else channel.eventLoop().execute(task);
    }

    private void cancel(long number) {
        CompletableFuture<?> answer = underWay.remove(number);
        if (answer != null) answer.cancel(false);
    }
}
