package akkord.protocol.door.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import akka.util.ByteString;
import akkord.protocol.domain.HashCollisions;
import akkord.protocol.door.grpc.port.Exchange;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.memory.MemoryAccount;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.Status;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Reserves memory for each message of one client call before it is decoded. A produce request waits for its memory, which includes
 * its response, and keeps it until that response exists. Any other request is refused if it does not fit: it may itself wait for
 * memory later, as a fetch does, and so must not hold any of the pool that it would wait for.
 */
final class MessageAdmission {

    /** The fixed cost of a call includes a request of this weight. */
    private static final long INCLUDED_BYTES = 8 << 10;

    private static final Set<Descriptor> PRODUCE_REQUESTS = Set.of(
            ProduceRequest.getDescriptor(), ProduceBatchesRequest.getDescriptor(), LocateTopicRequest.getDescriptor());

    private final Exchange exchange;
    private final @Nullable MethodDescriptor method;
    private final long elementsMax;
    private final boolean isProduce;
    /** The reserved bytes of each produce request that has no response yet, oldest first. */
    private final Queue<Long> reservations = new ConcurrentLinkedQueue<>();

    private long keptBytes;

    /** @param method null for server reflection */
    MessageAdmission(Exchange exchange, @Nullable MethodDescriptor method, long budgetBytes) {
        this.exchange = exchange;
        this.method = method;
        elementsMax = budgetBytes / MessageWeight.ELEMENT_BYTES;
        isProduce = method != null && PRODUCE_REQUESTS.contains(method.getInputType());
        if (method != null && isProduce && method.isClientStreaming()) exchange.onResponseMessage(this::answered);
    }

    /** @param guard refuses malformed messages and decompresses the others */
    Flow<ByteString, ByteString, NotUsed> around(FrameGuardStage guard, int messageBytesMax) {
        exchange.countBuffers();
        return Flow.fromGraph(new MessageFrames(exchange, messageBytesMax))
                .via(guard)
                .mapAsync(1, this::admit);
    }

    private CompletionStage<ByteString> admit(ByteString pieces) {
        // Counting in one array is much faster than across HTTP/2's frames, and SharingSerializer parses the same
        // array.
        byte[] message = pieces.drop(MessageFrames.PREFIX_BYTES).toArray();
        ByteString frame =
                pieces.take(MessageFrames.PREFIX_BYTES).compact().concat(ByteString.fromArrayUnsafe(message));
        long elements = MessageWeight.elements(message, method == null ? null : method.getInputType());
        if (elements > elementsMax)
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("the message has " + elements + " records, headers or other elements, and this"
                            + " node's memory for clients (akkord.memory) holds " + elementsMax + "; send it in parts")
                    .asRuntimeException();
        long weight = MessageWeight.of(frame.size(), elements);
        if (!isProduce) {
            keep(Math.max(0, weight - INCLUDED_BYTES));
            if (method != null && elements > HashCollisions.UNCHECKED_ELEMENTS_MAX)
                MessageWeight.checkNames(message, method.getInputType());
            exchange.receiving().set(0);
            return completedFuture(frame);
        }
        exchange.receiving().set(frame.size());
        return exchange.inFlight().reserve(weight).thenApply(reserved -> {
            reservations.add(reserved);
            exchange.receiving().set(0);
            return frame;
        });
    }

    /** Replaces the reservation for the call's previous message, since a call holds only its latest one. */
    private void keep(long bytes) {
        exchange.call().release(keptBytes);
        keptBytes = 0;
        if (bytes > 0 && !exchange.call().tryReserve(bytes)) throw MemoryAccount.refusal();
        keptBytes = bytes;
    }

    private void answered() {
        Long reserved = reservations.poll();
        if (reserved != null) exchange.inFlight().release(reserved);
    }
}
