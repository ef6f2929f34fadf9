package akkord.protocol.door.kafka.peer;

import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The requests on one connection: one kind, in one version that all nodes of the cluster support.
 *
 * @param clientId the client id in the request headers
 * @param frameBytesMax a larger response closes the connection
 */
public record PeerRequests(ApiKeys key, short version, String clientId, int frameBytesMax) {}
