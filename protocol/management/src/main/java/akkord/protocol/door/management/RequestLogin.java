package akkord.protocol.door.management;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.address.SitePolicy;
import akkord.protocol.config.SecurityProtocol;
import akkord.protocol.door.management.api.ApiError;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.net.DoorPort;
import akkord.protocol.roster.ClientLabel;
import akkord.protocol.services.access.Credentials;
import akkord.protocol.services.access.LoginRequest;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.node.NodeServices;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Base64;
import java.util.concurrent.CompletionStage;

/** Logs in each request of a connection by its headers. Event loop only. */
record RequestLogin(NodeServices services, DoorPort port, DoorConnection connection) {
    /** @throws ApiError if the request comes from a page of another site, or its credentials are malformed */
    CompletionStage<Client> check(HttpHeaders headers) {
        requireOwnSite(headers);
        String library = headers.get("User-Agent", "");
        return services.logIn(
                        connection.security(),
                        new LoginRequest(
                                connection.address(),
                                connection.tls(),
                                credentials(headers.get("Authorization", "")),
                                ""))
                .thenApply(client -> {
                    connection.list(
                            new ClientLabel("HTTP", client.caller(), "", library, ""),
                            report -> {},
                            reason -> connection.close());
                    return client;
                });
    }

    private void requireOwnSite(HttpHeaders headers) {
        boolean isSecured = connection.security().protocol() != SecurityProtocol.PLAINTEXT;
        SitePolicy.of(port.config().getConfig("akkord.http"), isSecured, port.advertisedHost())
                .check(headers.get("Host", ""), name -> headers.get(name, ""))
                .ifPresent(why -> {
                    throw new ApiError(
                            why.status(), why.status() == 421 ? "misdirected_request" : "forbidden", why.message());
                });
    }

    private static Credentials credentials(String authorization) {
        String[] words = authorization.split(" +", 2);
        if (words.length < 2) return Credentials.NONE;
        if (words[0].equalsIgnoreCase("Bearer")) return new Credentials.Token(words[1]);
        try {
            String[] basic = new String(Base64.getDecoder().decode(words[1]), UTF_8).split(":", 2);
            return words[0].equalsIgnoreCase("Basic") && basic.length == 2
                    ? new Credentials.Password(basic[0], basic[1])
                    : Credentials.NONE;
        } catch (IllegalArgumentException malformed) {
            throw ApiError.notAuthorised("the header Authorization is no Base64");
        }
    }
}
