package akkord.protocol.services.queue.temporary;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.QueueFrame;
import akkord.protocol.grpc.v1.QueueFrames;
import akkord.protocol.grpc.v1.QueueFramesPart;
import akkord.protocol.memory.MemoryAccount;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Turns frames into the messages of {@code Peers/TemporaryQueues} and back. Small frames share a message, and a large one is split. */
final class FrameStream {

    /** The objects of an unsent frame. */
    private static final long FRAME_BYTES = 200;

    private FrameStream() {}

    /** Buffers frames until the stream takes them. Thread-safe. */
    static final class Sender implements QueueNode.Channel {

        private final TemporarySettings settings;
        private final Deque<QueueFrame> unsent = new ArrayDeque<>();
        private final CompletableFuture<String> closed = new CompletableFuture<>();
        private long unsentBytes;
        /** Completed when the buffer is no longer empty. Null unless the stream waits. */
        private @Nullable CompletableFuture<Boolean> awaited;

        Sender(TemporarySettings settings) {
            this.settings = settings;
        }

        @Override
        public void send(QueueFrame frame) {
            CompletableFuture<Boolean> waiting;
            boolean isOverdrawn;
            synchronized (this) {
                if (closed.isDone()) return;
                unsent.add(frame);
                unsentBytes += FRAME_BYTES + frame.getSerializedSize();
                isOverdrawn = unsentBytes > settings.backlogBytesMax();
                waiting = awaited;
                awaited = null;
            }
            if (isOverdrawn) close("too much is waiting to be sent (akkord.temporary-queues.stream-backlog-max)");
            if (waiting != null) waiting.complete(true);
        }

        @Override
        public void close(String cause) {
            closed.complete(cause);
            CompletableFuture<Boolean> waiting;
            synchronized (this) {
                unsent.clear();
                waiting = awaited;
                awaited = null;
            }
            if (waiting != null) waiting.complete(false);
        }

        /** Completes with the cause, when this sender is closed or has overflowed. */
        CompletionStage<String> closed() {
            return closed;
        }

        /** Run it once. It completes when the sender is closed. */
        Source<QueueFramesPart, NotUsed> parts() {
            return Source.unfoldAsync(NotUsed.getInstance(), none -> whenNotEmpty()
                            .thenApply(isOpen -> isOpen
                                    ? Optional.of(Pair.create(none, none))
                                    : Optional.<Pair<NotUsed, NotUsed>>empty()))
                    .mapConcat(ready -> split(take().toByteString()));
        }

        private synchronized CompletableFuture<Boolean> whenNotEmpty() {
            if (closed.isDone() || !unsent.isEmpty()) return CompletableFuture.completedFuture(!closed.isDone());
            awaited = new CompletableFuture<>();
            return awaited;
        }

        private synchronized QueueFrames take() {
            QueueFrames.Builder frames = QueueFrames.newBuilder();
            long bytes = 0;
            while (!unsent.isEmpty()) {
                long next = FRAME_BYTES + unsent.element().getSerializedSize();
                if (bytes > 0 && bytes + next > settings.partBytesMax()) break;
                frames.addFrames(unsent.remove());
                bytes += next;
            }
            unsentBytes -= bytes;
            return frames.build();
        }

        private List<QueueFramesPart> split(ByteString whole) {
            List<QueueFramesPart> parts = new ArrayList<>();
            for (int from = 0; from < whole.size(); from += settings.partBytesMax()) {
                int to = Math.min(whole.size(), from + settings.partBytesMax());
                parts.add(QueueFramesPart.newBuilder()
                        .setBytes(whole.substring(from, to))
                        .setMore(to < whole.size())
                        .build());
            }
            return parts;
        }
    }

    /** Joins the parts of one stream. Not thread-safe. */
    static final class Assembler {

        private final long bytesMax;
        private final MemoryAccount account;
        private ByteString incomplete = ByteString.EMPTY;

        /** @param account counts an incomplete frame */
        Assembler(TemporarySettings settings, MemoryAccount account) {
            this.bytesMax = settings.backlogBytesMax();
            this.account = account;
        }

        /** Returns the frames that this part completes. */
        List<QueueFrame> add(QueueFramesPart part) throws InvalidProtocolBufferException {
            ByteString whole = incomplete.concat(part.getBytes());
            if (part.getMore()) {
                if (whole.size() > bytesMax
                        || !account.addUnlessOverdrawn(part.getBytes().size()))
                    throw Status.RESOURCE_EXHAUSTED
                            .withDescription("a frame of " + whole.size() + " bytes or more does not fit into memory")
                            .asRuntimeException();
                incomplete = whole;
                return List.of();
            }
            account.release(incomplete.size());
            incomplete = ByteString.EMPTY;
            return QueueFrames.parseFrom(whole).getFramesList();
        }
    }
}
