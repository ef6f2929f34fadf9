package akkord.protocol.door.mqtt.session;

import akkord.protocol.grpc.v1.MqttNode;

/**
 * Who has connected, and where.
 *
 * @param clientId the client's own, or one that the server has assigned
 * @param token a random number that no other connection has
 */
public record Identity(String clientId, long token, MqttNode node, String principal, String address) {}
