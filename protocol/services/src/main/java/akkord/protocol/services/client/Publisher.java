package akkord.protocol.services.client;

import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.services.access.CallerServices;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a client's records in the order of the calls, with {@code acks=all}. Records go to their partitions' leaders, and are
 * sent again without duplicates after a leader change. Borrows a producer at the first call; {@link #close} returns it. Any thread.
 */
public final class Publisher implements AutoCloseable {

    private final Producers producers;
    private final CallerServices client;
    private final MemoryBudget memory;
    private @Nullable ProducerStream stream;
    private boolean isClosed;

    Publisher(Producers producers, CallerServices client, MemoryBudget memory) {
        this.producers = producers;
        this.client = client;
        this.memory = memory;
    }

    /** The most calls that may be incomplete at a time. A door stops reading from its client at this number. */
    public int inFlightMax() {
        return producers.inFlightMax();
    }

    /**
     * Counts the records in the node's memory budget until they are acknowledged. If they do not fit, they are refused as retriable:
     * waiting for memory would let later calls overtake this one.
     *
     * @return fails if no record was acknowledged; {@link CallFailure#of(Throwable)} gives the reason
     */
    public CompletionStage<Receipt> publish(String topic, List<PostedRecord> records) {

        long bytes = records.stream()
                .mapToLong(posted -> posted.record().writingBytes())
                .sum();
        MemoryAccount account = memory.open(Pool.IN_FLIGHT);
        boolean fits = account.reserve(bytes).isDone();
        CompletionStage<Receipt> written =
                fits ? publishReserved(topic, records) : failedFuture(MemoryAccount.refusal());
        return written.whenComplete((receipt, failure) -> account.close());
    }

    /** As {@link #publish}, for a door that reserved the records' memory before it decoded them. */
    public CompletionStage<Receipt> publishReserved(String topic, List<PostedRecord> records) {

        try {
            return producers.counted(elements(records), () -> write(new Posting(topic, records)));
        } catch (RuntimeException refused) {
            return failedFuture(refused);
        }
    }

    /** Calls in progress still complete. */
    @Override
    public synchronized void close() {
        if (stream != null) producers.giveBack(client, stream);
        stream = null;
        isClosed = true;
    }

    private CompletionStage<Receipt> write(Posting posting) {
        ProducerStream own = stream();
        return own.send(posting.requests())
                .orTimeout(producers.timeout().toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((responses, failure) -> {
                    if (failure != null) own.end(failure);
                })
                .thenApply(posting::receipt);
    }

    private synchronized ProducerStream stream() {
        if (isClosed)
            throw new CallFailure(
                    Status.Code.UNAVAILABLE, "the socket is about to close; these records were not written");
        if (stream == null || stream.hasEnded()) stream = producers.borrow(client);
        return stream;
    }

    private static long elements(List<PostedRecord> records) {
        return records.stream()
                .mapToLong(posted -> 1 + posted.record().headers().size())
                .sum();
    }
}
