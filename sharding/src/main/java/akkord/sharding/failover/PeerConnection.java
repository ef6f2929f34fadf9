package akkord.sharding.failover;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.stream.KillSwitches;
import akka.stream.UniqueKillSwitch;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.Tcp;
import akka.util.ByteString;
import akkord.protocol.domain.SystemError;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * An idle TCP connection to another node. It is held because the kernel closes it when that node's process ends.
 *
 * @param opened completes when connected, fails if connecting fails
 * @param closed completes when the connection has ended, normally or not
 */
record PeerConnection(CompletionStage<?> opened, CompletionStage<Done> closed, UniqueKillSwitch end) {

    static PeerConnection open(ActorSystem<?> system, InetSocketAddress remote, Duration connectTimeout) {
        var tcp = Tcp.get(system)
                .outgoingConnection(
                        remote, Optional.empty(), List.of(), false, Optional.of(connectTimeout), Optional.empty());
        var running = Source.<ByteString>maybe()
                .viaMat(KillSwitches.single(), Keep.right())
                .viaMat(tcp, Keep.both())
                .toMat(Sink.ignore(), Keep.both())
                .run(system);
        return new PeerConnection(
                running.first().second(),
                running.second().handle((done, failure) -> Done.getInstance()),
                running.first().first());
    }

    /** Whether the connection was refused. Akka and the JDK report a timeout as a {@link ConnectException}, too. */
    static boolean isRefusal(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause())
            if (SystemError.CONNECTION_REFUSED.caused(cause)
                    || (cause instanceof ConnectException && !SystemError.TIMED_OUT.caused(cause))) return true;
        return false;
    }
}
