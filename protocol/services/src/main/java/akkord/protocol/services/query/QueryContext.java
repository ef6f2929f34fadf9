package akkord.protocol.services.query;

import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.services.common.LocalLeaders;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * What queries see of the node and its door.
 *
 * @param peers asks another node
 * @param failure how a client is told why a partition cannot be looked through
 * @param readers where logs are read
 */
public record QueryContext(
        LocalLeaders leaders,
        MetadataCache metadata,
        Function<NodeImage, Query> peers,
        Function<Throwable, Failure> failure,
        Executor readers,
        QuerySettings settings) {}
