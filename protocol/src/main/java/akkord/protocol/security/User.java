package akkord.protocol.security;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A user who logs in with a password.
 *
 * @param credentials at most one per mechanism; in a {@link SecurityChange}, none means that the user is removed
 */
public record User(String name, List<ScramCredential> credentials) {
    /** For all mechanisms. Takes milliseconds: not for an event loop. */
    public static User withPassword(String name, String password) {
        return new User(
                name,
                Arrays.stream(ScramMechanism.values())
                        .map(mechanism -> ScramCredential.of(mechanism, ScramMechanism.ITERATIONS_MIN, password))
                        .toList());
    }

    public Optional<ScramCredential> credential(ScramMechanism mechanism) {
        return credentials.stream()
                .filter(credential -> credential.mechanism() == mechanism)
                .findFirst();
    }

    /** An upper estimate of the serialized size. */
    public long estimatedBytes() {
        return 40
                + 3L * name.length()
                + credentials.stream()
                        .mapToLong(credential -> 220 + credential.salt().length)
                        .sum();
    }
}
