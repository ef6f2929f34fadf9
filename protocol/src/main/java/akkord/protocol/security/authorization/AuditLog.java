package akkord.protocol.security.authorization;

import akkord.protocol.security.Caller;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One line for each decision: refusals at INFO, what is allowed at DEBUG. The logger's level is the switch. */
public final class AuditLog {
    public static final String LOGGER = "akkord.audit";

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
    private static final int NAME_CHARS_MAX = 500;

    private AuditLog() {}

    static void write(Caller caller, String request, Operation operation, Resource resource, boolean allowed) {
        if (allowed && LOG.isDebugEnabled()) LOG.debug("allowed {}", line(caller, request, operation, resource));
        if (!allowed && LOG.isInfoEnabled()) LOG.info("refused {}", line(caller, request, operation, resource));
    }

    static String line(Caller caller, String request, Operation operation, Resource resource) {
        return "principal=" + quoted(caller.principal()) + " host=" + caller.host() + " request=" + request
                + " operation=" + operation + " resource=" + resource.type() + " name=" + quoted(resource.name());
    }

    /** Clients choose these names: none may end its field or begin a line. */
    private static String quoted(String name) {
        StringBuilder text = new StringBuilder("\"");
        name.chars().limit(NAME_CHARS_MAX).forEach(letter -> {
            if (letter == '"' || letter == '\\') text.append('\\');
            if (Character.isISOControl(letter)) text.append(String.format("\\x%02x", letter));
            else text.append((char) letter);
        });
        return text.append(name.length() > NAME_CHARS_MAX ? "...\"" : "\"").toString();
    }
}
