package akkord.protocol.services.node;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akkord.protocol.grpc.v1.Sql;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.sql.SqlContext;
import akkord.protocol.services.sql.SqlService;
import akkord.protocol.services.sql.process.EnginePool;
import akkord.protocol.services.topic.TopicCreation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Creates the SQL service for the first statement, so that a node without SQL loads none of it. Any thread. */
final class LazySql {

    private static final String FOLDER = "sql-temp";

    private final ActorSystem<?> system;
    private final DoorContext context;
    private final TopicCreation creation;
    private final Function<Login, CallerServices> services;
    private final Path folder;
    private @Nullable SqlService service;
    private boolean isClosed;

    /** @param services the guarded services for a login */
    LazySql(
            ActorSystem<?> system,
            DoorContext context,
            TopicCreation creation,
            Function<Login, CallerServices> services) {
        this.creation = creation;
        this.services = services;
        this.system = system;
        this.context = context;
        // beside the logs in the node's own data folder
        folder = context.folders().all().get(0).path().toAbsolutePath().resolveSibling(FOLDER);
        if (Files.exists(folder)) EnginePool.deleteLeftovers(folder);
        CoordinatedShutdown.get(system).addTask(CoordinatedShutdown.PhaseServiceUnbind(), "SQL", this::close);
    }

    Sql of(CallerServices caller) {
        return request -> service().of(caller).execute(request);
    }

    synchronized SqlService service() {
        if (service != null) return service;
        SqlService created = new SqlService(new SqlContext(
                system,
                context.metadata(),
                context.leaders(),
                new TopicConfigs(context.settings()),
                context.security().authorizer(),
                context.security().quotas(),
                context.schemas(),
                creation,
                services,
                context.nodeId(),
                folder,
                context.version()));
        if (isClosed) created.close();
        service = created;
        return created;
    }

    private synchronized CompletionStage<Done> close() {
        isClosed = true;
        if (service == null) return CompletableFuture.completedFuture(Done.done());
        return service.close().thenApply(closed -> {
            EnginePool.deleteLeftovers(folder);
            return Done.done();
        });
    }
}
