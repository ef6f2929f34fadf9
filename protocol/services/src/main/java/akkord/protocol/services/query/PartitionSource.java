package akkord.protocol.services.query;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import java.time.Duration;

/** Searches one partition. Each response has the partition's progress. */
@FunctionalInterface
interface PartitionSource {

    /** @param leaderWithin how long to retry while the partition's leader cannot be reached */
    Source<QueryResponse, NotUsed> of(TopicPartition partition, QueryRequest request, Duration leaderWithin);
}
