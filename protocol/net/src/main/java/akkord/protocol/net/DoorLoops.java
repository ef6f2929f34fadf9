package akkord.protocol.net;

import akkord.protocol.partition.EventLoops;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;

/** The event loops of an optional door, or of short calls. They also write and read the log for their connections (decision 107). */
public final class DoorLoops extends MultiThreadIoEventLoopGroup {

    /** A loop reads its sockets again after it has run tasks for this long. With much less, it would accept clients faster than it logs them in. */
    private static final long TASKS_MILLIS_MAX = 50;

    public DoorLoops(int threads, String name, IoHandlerFactory handlers) {
        super(threads, new DefaultThreadFactory(name, true), handlers);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... unused) {
        return new SingleThreadIoEventLoop(
                this, executor, handlers, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), TASKS_MILLIS_MAX) {
            @Override
            protected void run() {
                EventLoops.carriesDoorWork(this);
                super.run();
            }
        };
    }
}
