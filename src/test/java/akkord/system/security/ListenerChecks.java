package akkord.system.security;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.User;
import akkord.protocol.security.authentication.Authenticator;
import akkord.protocol.security.authentication.Identity;
import akkord.protocol.security.listener.NodeSecurity;
import akkord.protocol.time.Stages;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The checks of a SASL listener without a node. The cluster stores one user, {@code admin}, whose password is {@code local}. */
final class ListenerChecks {
    private static final SecurityImage USERS =
            SecurityImage.of(SecurityChange.ofUsers(List.of(User.withPassword("admin", "local"))));

    private ListenerChecks() {}

    /** Takes {@code KEY=VALUE}, with Kafka's {@code sasl.*} or a key below {@code akkord.authentication}. Later ones win. */
    static Authenticator of(List<String> settings, String... more) {
        Map<String, String> broker =
                new HashMap<>(Map.of("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT"));
        Map<String, String> own = new HashMap<>(Map.of("directory.timeout", "1m", "jwks-timeout", "1m"));
        Stream.concat(settings.stream(), Stream.of(more))
                .map(line -> line.split("=", 2))
                .forEach(pair -> (pair[0].startsWith("sasl.") ? broker : own).put(pair[0], pair[1]));
        Config config = ConfigFactory.parseMap(own)
                .atPath("akkord.authentication")
                .withFallback(ConfigFactory.defaultReference());
        return NodeSecurity.of(BrokerSettings.of(broker), config, Optional.empty(), () -> USERS)
                .grpc()
                .authenticator();
    }

    static <T> T result(CompletionStage<T> check) {
        return check.toCompletableFuture().join();
    }

    /** Returns the user with its groups, or the error that its client gets. */
    static String outcome(CompletionStage<Identity> check) {
        return result(check.handle((identity, failure) -> failure != null
                ? Stages.cause(failure).getMessage()
                : identity.user() + " "
                        + (identity.groups().unknown()
                                ? "unknown"
                                : identity.groups().names())));
    }
}
