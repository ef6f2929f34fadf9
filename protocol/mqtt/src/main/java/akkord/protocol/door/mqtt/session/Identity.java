package akkord.protocol.door.mqtt.session;

import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.StoredUserGroups;

/**
 * Who has connected, and where.
 *
 * @param clientId the client's own, or one that the server has assigned
 * @param token a number that no other connection has
 * @param groups those of the login, for its will
 */
public record Identity(
        String clientId, long token, MqttNode node, String principal, String address, StoredUserGroups groups) {
    public Identity(String clientId, long token, MqttNode node, String principal, String address) {
        this(clientId, token, node, principal, address, StoredUserGroups.getDefaultInstance());
    }
}
