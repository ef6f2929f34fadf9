package akkord.protocol.net;

import akkord.protocol.partition.EventLoops;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import java.util.concurrent.Executor;

/** The event loops of an optional door, or of short calls. They also write and read the log for their connections (decision 107). */
public final class DoorLoops extends WatchedLoops {

    /** A loop reads its sockets again after it has run tasks for this long. With much less, it would accept clients faster than it logs them in. */
    private static final long TASKS_MILLIS_MAX = 50;

    public DoorLoops(int threads, String name, IoHandlerFactory handlers) {
        super(threads, name, handlers);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... unused) {
        return new WatchedLoop(this, executor, handlers, TASKS_MILLIS_MAX) {
            @Override
            protected void run() {
                EventLoops.carriesDoorWork(this);
                super.run();
            }
        };
    }
}
