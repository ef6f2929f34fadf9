package akkord.protocol.door.kafka.login;

import akkord.protocol.security.authentication.AuthenticationBounds;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of a door that have not finished handshake and login: each has a deadline, and there are only so many. When there is
 * one too many, the address that has most gives way, so that a crowd of half handshakes keeps nobody else out. Any thread.
 */
public final class PendingLogins {

    private static final Logger LOG = LoggerFactory.getLogger(PendingLogins.class);

    /** The oldest first. */
    private final Map<InetAddress, Set<Channel>> byAddress = new LinkedHashMap<>();

    private int count;

    /** What is returned is to run when it has logged in. */
    public Runnable enter(Channel channel, InetAddress address, AuthenticationBounds bounds) {
        long millis = bounds.timeout().toMillis();
        Future<?> deadline = channel.eventLoop()
                .schedule(
                        () -> close(channel, "it has not finished its handshake and login in " + millis + " ms"),
                        millis,
                        TimeUnit.MILLISECONDS);
        Runnable leave = () -> {
            deadline.cancel(false);
            remove(channel, address);
        };
        Channel displaced = add(channel, address, bounds.connectionsMax());
        channel.closeFuture().addListener(closed -> leave.run());
        if (displaced != null)
            close(displaced, "it has not logged in, and " + bounds.connectionsMax() + " others wait to");
        return leave;
    }

    private synchronized @Nullable Channel add(Channel channel, InetAddress address, int max) {
        byAddress.computeIfAbsent(address, first -> new LinkedHashSet<>()).add(channel);
        if (++count <= max) return null;
        Map.Entry<InetAddress, Set<Channel>> most =
                Collections.max(byAddress.entrySet(), Comparator.comparingInt(entry -> entry.getValue()
                        .size()));
        Channel oldest = most.getValue().iterator().next();
        remove(oldest, most.getKey());
        return oldest;
    }

    private synchronized void remove(Channel channel, InetAddress address) {
        Set<Channel> channels = byAddress.get(address);
        if (channels == null || !channels.remove(channel)) return;
        count--;
        if (channels.isEmpty()) byAddress.remove(address);
    }

    private static void close(Channel channel, String why) {
        LOG.info("closing the Kafka connection of {}: {}", channel.remoteAddress(), why);
        channel.close();
    }
}
