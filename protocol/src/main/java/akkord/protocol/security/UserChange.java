package akkord.protocol.security;

import java.util.List;

/** Sets and removes credentials of one user, all or none of them. A user exists as long as it has a credential. */
public record UserChange(String name, List<ScramCredential> set, List<ScramMechanism> remove) {}
