package akkord.sharding.node;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.ForkJoinExecutorConfigurator;
import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;

/**
 * The executor of {@code akkord.journal-dispatcher}: a fork-join pool that runs tasks in the order of their arrival. A plain one on
 * JDK 17 takes no task from outside while its own threads submit any, so a busy actor would stop the journal.
 */
public final class InArrivalOrder extends ExecutorServiceConfigurator {

    private final ForkJoinExecutorConfigurator threads;

    public InArrivalOrder(Config dispatcher, DispatcherPrerequisites prerequisites) {
        super(dispatcher, prerequisites);
        threads = new ForkJoinExecutorConfigurator(dispatcher.getConfig("fork-join-executor"), prerequisites);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
        ExecutorServiceFactory pools = threads.createExecutorServiceFactory(id, threadFactory);
        return () -> new UrgentFirstExecutor(pools.createExecutorService(), task -> false);
    }
}
