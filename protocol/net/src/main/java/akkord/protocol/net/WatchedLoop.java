package akkord.protocol.net;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that tells its {@link LoopWatch} where each task begins. A task is an entry of the loop's queue, one event of a client's socket
 * under epoll, or else one pass over all ready sockets. Only tests switch the watch on; otherwise a task costs one check for null.
 */
class WatchedLoop extends SingleThreadIoEventLoop {

    private @Nullable LoopWatch watch;

    /** @param tasksMillisMax the loop reads its sockets again after it has run tasks for this long; 0 for Netty's default */
    WatchedLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory handlers, long tasksMillisMax) {
        super(group, executor, handlers, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), tasksMillisMax);
    }

    @Override
    protected void run() {
        watch = LoopWatch.startIfEnabled();
        try {
            super.run();
        } finally {
            if (watch != null) watch.stop();
        }
    }

    @Override
    protected int runIo() {
        beginTask();
        return super.runIo();
    }

    @Override
    protected @Nullable Runnable pollTask() {
        beginTask();
        return super.pollTask();
    }

    final void beginTask() {
        if (watch != null) watch.beginTask();
    }
}
