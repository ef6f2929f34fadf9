/**
 * Queries over gRPC: {@link akkord.protocol.services.query.QueryService} has each partition looked through where it is led, by
 * {@link akkord.protocol.search.PartitionSearch}, and brings together what is found.
 */
@NullMarked
package akkord.protocol.services.query;

import org.jspecify.annotations.NullMarked;
