package akkord.protocol.security.authentication;

import com.google.common.collect.ImmutableListMultimap;
import java.util.List;
import java.util.Map;

/**
 * The claims that a token must have, by which a cluster tells its own users from others of the same provider.
 *
 * @param accepted the values by claim; a token needs one value of each claim
 */
record RequiredClaims(ImmutableListMultimap<String, String> accepted) {
    static final String SETTING = "akkord.authentication.oidc.required-claims";
    static final RequiredClaims NONE = new RequiredClaims(ImmutableListMultimap.of());

    boolean has(String claim) {
        return accepted.containsKey(claim);
    }

    /** @throws AuthenticationException if a claim is missing or has no accepted value */
    void check(Map<String, Object> claims) {
        for (String name : accepted.keySet()) {
            Object claim = claims.getOrDefault(name, List.of());
            List<?> values = claim instanceof List<?> several ? several : List.of(String.valueOf(claim));
            if (values.stream().map(String::valueOf).noneMatch(accepted.get(name)::contains))
                throw new AuthenticationException(
                        "the token's claim " + name + " has no value that " + SETTING + " accepts");
        }
    }
}
