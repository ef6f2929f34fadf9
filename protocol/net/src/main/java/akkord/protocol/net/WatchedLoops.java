package akkord.protocol.net;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;

/** A group of event loops whose tasks a {@link LoopWatch} can measure. All of a node's event loops belong to such groups. */
public class WatchedLoops extends MultiThreadIoEventLoopGroup {

    public WatchedLoops(int threads, String name, IoHandlerFactory handlers) {
        super(threads, new DefaultThreadFactory(name, true), handlers);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... unused) {
        return new WatchedLoop(this, executor, handlers, 0);
    }
}
