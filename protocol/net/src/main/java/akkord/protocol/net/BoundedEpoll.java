package akkord.protocol.net;

import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Netty's epoll, which keeps a paused connection paused while memory is short. When a client closes its socket, Netty reads all that the
 * kernel holds for it, even if the channel is paused. That can be megabytes for each of many waiting clients. Without room for them, this
 * handler leaves those bytes in the kernel, and the channel finds their end when it reads again.
 *
 * @param hasRoom whether the rest of one socket's bytes may be read at once
 */
record BoundedEpoll(IoHandler epoll, Executor loop, BooleanSupplier hasRoom) implements IoHandler {

    private record Event(EpollIoOps ops) implements EpollIoEvent {}

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        Socket socket = new Socket((EpollIoHandle) handle, loop, hasRoom);
        socket.registration = epoll.register(socket);
        return socket;
    }

    @Override
    public void initialize() {
        epoll.initialize();
    }

    @Override
    public int run(IoHandlerContext context) {
        return epoll.run(context);
    }

    @Override
    public void prepareToDestroy() {
        epoll.prepareToDestroy();
    }

    @Override
    public void destroy() {
        epoll.destroy();
    }

    @Override
    public void wakeup() {
        epoll.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
        return epoll.isCompatible(type);
    }

    /** Stands between a channel and epoll, in both directions. Event loop only. */
    private static final class Socket implements EpollIoHandle, IoRegistration {
        private final EpollIoHandle channel;
        private final Executor loop;
        private final BooleanSupplier hasRoom;
        private @Nullable IoRegistration registration;
        private EpollIoOps wanted = EpollIoOps.NONE;
        private boolean hidesClose;

        Socket(EpollIoHandle channel, Executor loop, BooleanSupplier hasRoom) {
            this.channel = channel;
            this.loop = loop;
            this.hasRoom = hasRoom;
        }

        @Override
        public void handle(IoRegistration from, IoEvent event) {
            if (loop instanceof WatchedLoop watched) watched.beginTask();
            EpollIoOps ready = ((EpollIoEvent) event).ops();
            if (hidesClose && !wanted.contains(EpollIoOps.EPOLLIN)) {
                // The channel would read at the report of a reset, and TLS would then ask for the rest of a record.
                if (wanted.contains(EpollIoOps.EPOLLOUT)) channel.handle(this, new Event(EpollIoOps.EPOLLOUT));
                return;
            }
            if (!ready.contains(EpollIoOps.EPOLLRDHUP) || hasRoom.getAsBoolean()) {
                channel.handle(this, event);
                return;
            }
            hidesClose = true;
            submit(wanted);
            // A paused channel reads once, and so notices the close if no bytes are left.
            channel.handle(this, new Event(ready.without(EpollIoOps.EPOLLRDHUP).with(EpollIoOps.EPOLLIN)));
        }

        @Override
        public long submit(IoOps ops) {
            wanted = (EpollIoOps) ops;
            if (!hidesClose) return registration().submit(ops);

            // Epoll reports a reset whatever is wanted. Edge-triggered, it does so only once.
            EpollIoOps rest = wanted.without(EpollIoOps.EPOLLRDHUP);
            return registration().submit(rest.equals(EpollIoOps.NONE) ? EpollIoOps.EPOLLET : rest);
        }

        @Override
        public FileDescriptor fd() {
            return channel.fd();
        }

        @Override
        public void registered() {
            channel.registered();
        }

        @Override
        public void unregistered() {
            channel.unregistered();
        }

        @Override
        public void close() throws Exception {
            channel.close();
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's signature
        public <T> T attachment() {
            return registration().attachment();
        }

        @Override
        public boolean isValid() {
            return registration().isValid();
        }

        @Override
        public boolean cancel() {
            return registration().cancel();
        }

        private IoRegistration registration() {
            return Objects.requireNonNull(registration);
        }
    }
}
