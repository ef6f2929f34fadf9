package akkord.protocol.policy;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Options for the queues or exchanges of a virtual host whose names match a pattern.
 *
 * @param operator whether it is an operator policy, which applies on top of an ordinary one
 * @param applyTo one of {@link Target#APPLY_TO}
 * @param definition the values of {@link PolicyKey}s; in a change, none means that the policy is deleted
 * @param author the policymaker who has set it, whose policy leaves the queues of other users alone; null for an administrator
 */
public record HostPolicy(
        String host,
        String name,
        boolean operator,
        String pattern,
        String applyTo,
        int priority,
        Map<String, String> definition,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String author) {
    static final int NAME_BYTES_MAX = 255;

    /** An administrator's policy. */
    public HostPolicy(
            String host,
            String name,
            boolean operator,
            String pattern,
            String applyTo,
            int priority,
            Map<String, String> definition) {
        this(host, name, operator, pattern, applyTo, priority, definition, null);
    }

    public HostPolicy by(@Nullable String principal) {
        return new HostPolicy(host, name, operator, pattern, applyTo, priority, definition, principal);
    }

    /** Returns the change that deletes this policy. */
    public HostPolicy deletion() {
        return new HostPolicy(host, name, operator, "", "", 0, Map.of());
    }

    /** @throws RefusedException INVALID_CONFIG, if the policy is malformed */
    public void check() {
        if (name.isEmpty() || name.length() > 2 * NAME_BYTES_MAX)
            throw invalid("a policy's name has 1 to " + 2 * NAME_BYTES_MAX + " characters");
        NameRegex.check(pattern);
        if (!Target.APPLY_TO.contains(applyTo)) throw invalid("apply-to must be one of " + Target.APPLY_TO);
        if (definition.isEmpty()) throw invalid("a policy's definition needs at least one key");
        for (String key : values().keySet())
            if (operator && !PolicyKey.named(key).forOperators()) throw invalid("an operator policy cannot set " + key);
    }

    /** Returns the definition with its numbers as {@code Long}s, sorted by key. */
    public Map<String, Object> values() {
        Map<String, Object> values = new TreeMap<>();
        definition.forEach((key, text) -> values.put(key, PolicyKey.named(key).value(text)));
        return values;
    }

    /** An upper estimate of the serialized size. */
    public long estimatedBytes() {
        return 120
                + 3L
                        * (host.length()
                                + name.length()
                                + pattern.length()
                                + (author == null ? 0 : author.length())
                                + definition.toString().length());
    }

    public boolean appliesTo(Target target, String targetName) {
        return target.isCoveredBy(applyTo)
                && NameRegex.finds(pattern, targetName)
                && definition.keySet().stream()
                        .noneMatch(key -> PolicyKey.named(key).unfit().contains(target));
    }

    static RefusedException invalid(String why) {
        return new RefusedException(ErrorCode.INVALID_CONFIG, why);
    }
}
