package akkord.sharding.node;

import akkord.protocol.config.TextFile;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.security.Authorizer;
import akkord.protocol.security.ScramCredential;
import akkord.protocol.security.User;
import akkord.protocol.security.admin.SecurityAdmin;
import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The user created at a node's start if the cluster has none, so that an administrator can log in and create the
 * others.
 */
final class FirstUser {
    private static final String BLOCK = "akkord.security.first-user";
    private static final Logger LOG = LoggerFactory.getLogger(FirstUser.class);

    private final String name;
    private final String password;
    private final List<ScramCredential> hashes;

    private FirstUser(String name, String password, List<ScramCredential> hashes) {
        this.name = name;
        this.password = password;
        this.hashes = hashes;
    }

    /** @throws StartFailedException if only one of name and password is set */
    static FirstUser of(Config effective) {
        Config block = effective.getConfig(BLOCK);
        String name = block.getString("name");
        String file = block.getString("password-file");
        String password = file.isEmpty() ? block.getString("password") : firstLine(Path.of(file));
        List<ScramCredential> hashes = decode(block.getStringList("password-hashes"));
        if (name.isEmpty() != (password.isEmpty() && hashes.isEmpty()))
            throw new StartFailedException(BLOCK + " needs both a name and a password or password-file, or neither");
        return new FirstUser(name, password, hashes);
    }

    private static List<ScramCredential> decode(List<String> hashes) {
        try {
            return hashes.stream().map(ScramCredential::decode).toList();
        } catch (IllegalArgumentException malformed) {
            throw new StartFailedException(
                    BLOCK + ".password-hashes cannot be read: " + malformed.getMessage(), malformed);
        }
    }

    private static String firstLine(Path file) {
        try {
            return TextFile.read(file).lines().findFirst().orElse("");
        } catch (IOException unreadable) {
            throw new StartFailedException(BLOCK + ".password-file cannot be read: " + unreadable, unreadable);
        }
    }

    /**
     * Completes when this node's image has a user. A refusal does not fail the start: during a rolling upgrade, users
     * become available with the last node.
     */
    CompletionStage<?> create(ControllerAccess controller, MetadataCache metadata, Duration shownWithin) {
        if (name.isEmpty() || !metadata.image().security().users().isEmpty())
            return CompletableFuture.completedFuture(List.of());
        return new SecurityAdmin(controller, metadata, Authorizer.NONE, shownWithin)
                .createFirstUser(password.isEmpty() ? new User(name, hashes) : User.withPassword(name, password))
                .thenAccept(results -> {
                    Refusal why = results.get(0).why();
                    if (why != null) LOG.warn("the first user, {}, was not made: {}", name, why.message());
                });
    }
}
