package akkord.sharding.node;

import akka.actor.ActorCell;
import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.ForkJoinExecutorConfigurator;
import akka.dispatch.Mailbox;
import akka.io.TcpConnection;
import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;

/**
 * The executor of {@code akkord.grpc-dispatcher}. It runs the sockets and the streams of remoting before the streams of clients, so
 * that a burst of calls does not delay the heartbeats between nodes. Separate threads are no option: Akka has one dispatcher for all
 * sockets, and a stream on another thread than its socket costs twice the CPU time.
 */
public final class RemotingFirst extends ExecutorServiceConfigurator {

    /** The prefix that Akka gives the actors of remoting's streams. */
    private static final String REMOTING = "remote";

    private final ForkJoinExecutorConfigurator threads;

    public RemotingFirst(Config dispatcher, DispatcherPrerequisites prerequisites) {
        super(dispatcher, prerequisites);
        threads = new ForkJoinExecutorConfigurator(dispatcher.getConfig("fork-join-executor"), prerequisites);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
        ExecutorServiceFactory pools = threads.createExecutorServiceFactory(id, threadFactory);
        return () -> new UrgentFirstExecutor(pools.createExecutorService(), RemotingFirst::isUrgent);
    }

    /** Uses Akka's internal API; {@code RemotingFirstTest} fails if that stops working. */
    private static boolean isUrgent(Runnable task) {
        ActorCell cell = task instanceof Mailbox mailbox ? mailbox.actor() : null;
        return cell != null
                && (cell.actor() instanceof TcpConnection
                        || cell.self().path().name().startsWith(REMOTING));
    }
}
