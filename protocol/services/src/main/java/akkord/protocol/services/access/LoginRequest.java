package akkord.protocol.services.access;

import java.net.InetAddress;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/**
 * Everything that a door knows about a client that logs in.
 *
 * @param address of the client, for ACLs that name hosts
 * @param tls the connection's session, if it is encrypted
 * @param clientId for quotas; empty if the client names none
 */
public record LoginRequest(InetAddress address, Optional<SSLSession> tls, Credentials credentials, String clientId) {}
