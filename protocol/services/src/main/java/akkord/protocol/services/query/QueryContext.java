package akkord.protocol.services.query;

import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.services.payload.PayloadContext;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The dependencies of queries.
 *
 * @param peers the query service on another node
 * @param failure maps an exception to a partition's error for the client
 * @param readers the threads that read logs
 */
public record QueryContext(
        MemoryBudget memory,
        LocalLeaders leaders,
        MetadataCache metadata,
        Function<NodeImage, Query> peers,
        Function<Throwable, Failure> failure,
        Supplier<PayloadContext> payloads,
        Executor readers,
        QuerySettings settings) {}
