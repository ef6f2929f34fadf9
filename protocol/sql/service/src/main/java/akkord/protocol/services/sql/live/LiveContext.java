package akkord.protocol.services.sql.live;

import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.grpc.engine.LiveOptions;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Rights;
import akkord.protocol.security.authentication.IdentitySources;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.sql.process.EngineStatement;
import akkord.protocol.services.sql.process.SqlSettings;
import akkord.protocol.services.topic.TopicCreation;
import java.net.InetAddress;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * What named live queries need of their node.
 *
 * @param services the guarded services for a caller that has no connection, while a condition holds
 * @param checking runs a statement in a process of its own
 * @param running runs it in one of the processes of named queries
 */
public record LiveContext(
        ActorSystem<?> system,
        int nodeId,
        MetadataCache metadata,
        TopicConfigs configs,
        TopicCreation creation,
        SqlSettings settings,
        Function<Caller, Rights> rights,
        ProduceQuota quota,
        IdentitySources identities,
        BiFunction<Caller, BooleanSupplier, CallerServices> services,
        BiFunction<CallerServices, RunStatement.Builder, Source<FromEngine, ?>> checking,
        BiFunction<CallerServices, RunStatement.Builder, EngineStatement> running) {

    /** Results are written with the node's rights, so the guard of the services does not count them. */
    @FunctionalInterface
    public interface ProduceQuota {
        /** Returns for how many nanoseconds the owner is throttled. */
        long use(Caller owner, long bytes);
    }

    /** With the node's own rights. */
    CallerServices own() {
        return services.apply(Caller.node(InetAddress.getLoopbackAddress()), () -> true);
    }

    /** Below this feature level some nodes would not protect a query's own topic for errors, so queries have none, and are lenient. */
    boolean keepsErrors() {
        return metadata.image().allows(Feature.LIVE_QUERY_ERRORS);
    }

    /** Below feature level 6 a checkpoint keeps no leader epochs, because an older node would move its offsets and leave the epochs. */
    LiveCheckpoint storable(LiveCheckpoint checkpoint) {
        if (metadata.image().allows(Feature.POSITION_EPOCHS)) return checkpoint;
        LiveCheckpoint.Builder without = checkpoint.toBuilder().clearLeaderEpochs();
        without.getMoreSourcesBuilderList().forEach(LiveCheckpoint.Builder::clearLeaderEpochs);
        return without.build();
    }

    /** Returns the options with which the engine runs the query. */
    LiveOptions options(LiveDefinition definition) {
        return keepsErrors()
                ? definition.getOptions()
                : definition.getOptions().toBuilder().setLenient(true).build();
    }

    /** Whether the caller is one of the users that the cluster stores, as opposed to one with a token or a certificate. */
    boolean hasPassword(Caller caller) {
        return metadata.image().security().users().containsKey(caller.name());
    }
}
