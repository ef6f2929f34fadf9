package akkord.protocol.door.amqp.v10.link;

import akkord.protocol.net.PacedWrites;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.jspecify.annotations.Nullable;

/** The connection's event loop and socket, as its links see them. An exception in a task closes the connection. */
public interface EventLoop {

    /** Runs the task later, and then flushes the socket. Any thread. */
    void execute(Runnable task);

    Future<?> schedule(Duration delay, Runnable task);

    /** Handles no further frame of the client until the stage is complete. */
    void pauseUntil(CompletionStage<?> stage);

    /** Runs {@code write} once the socket and the memory budget have room. It writes while {@link #isWritable}. */
    void whenWritable(Runnable write);

    boolean isWritable();

    PacedWrites paced();

    /** Runs {@code transfer}, in which the engine makes frames from {@code payload}. The socket gets their payloads from the source. */
    void writePaced(ProtonBuffer payload, PacedWrites.Source source, Runnable transfer);

    /** False once the connection has ended. The engine then refuses most calls. */
    boolean isOpen();

    /** Closes the connection with this error. */
    void fail(Throwable failure);

    /** Runs the action on the event loop when the stage is complete. The result completes after the action, and never fails. */
    default <T> CompletableFuture<Void> then(CompletionStage<T> stage, BiConsumer<T, @Nullable Throwable> action) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        stage.whenComplete((value, failure) -> execute(() -> {
            try {
                action.accept(value, failure);
            } finally {
                done.complete(null);
            }
        }));
        return done;
    }
}
