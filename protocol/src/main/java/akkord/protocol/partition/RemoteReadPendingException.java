package akkord.protocol.partition;

import java.io.IOException;
import java.util.concurrent.CompletionStage;

/**
 * A read needs data that is being fetched from the object store or the journal. Reads never wait for those, because most run on
 * event loops: the caller repeats the read when {@link #ready} has completed.
 */
public final class RemoteReadPendingException extends IOException {

    private static final long serialVersionUID = 1L;

    private final transient CompletionStage<?> ready;

    public RemoteReadPendingException(CompletionStage<?> ready) {
        super("its records are being fetched from the object store; retry");
        this.ready = ready;
    }

    /** Completes normally within a bounded time, on any thread, also if the fetch has failed. The repeated read then says why. */
    public CompletionStage<?> ready() {
        return ready;
    }

    /** This is an expected result, so it needs no stack trace. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
