package akkord.protocol.door.kafka.peer;

import org.apache.kafka.common.protocol.ApiKeys;

/**
 * What is asked over one connection: requests of one kind, in one version, which every node of the cluster has.
 *
 * @param clientId what the other node sees who asks
 * @param frameBytesMax an answer that is larger ends the connection
 */
public record PeerRequests(ApiKeys key, short version, String clientId, int frameBytesMax) {}
